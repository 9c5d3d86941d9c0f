package aggregator_test

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/ethrpc/rpctest"
	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/tablecheck"
)

// newChecker returns a checker whose endpoint retains the state of this many blocks, or of all if it is 0.
func (tc *testChain) newChecker(t *testing.T, dir string, states uint64, n ...*operatorapi.Node) *tablecheck.Checker {
	t.Helper()
	rpc := rpctest.New(t, tc.L1.HTTP(), rpctest.Behaviour{StateKept: states})
	l1, err := chain.New(chain.Config{URLs: []string{rpc.URL}, ChainID: tc.L1.ChainID(), Timeout: time.Minute})
	must(t, err)
	t.Cleanup(l1.Close)
	checker, err := tablecheck.New(tablecheck.Config{
		Chain: l1, Deployment: tc.Deployment, Start: tc.Start, Nodes: n, File: filepath.Join(dir, "tables.json"),
		MaxWait: time.Minute, Now: func() time.Time { return time.UnixMilli(int64(tc.blocks[0].Header.TimestampMs)) },
	})
	must(t, err)
	return checker
}

// serveRoots serves the chain as it is now, with certificates that lack the given operators.
func (tc *testChain) serveRoots(t *testing.T, without ...types.OperatorIndex) *operatorapi.Node {
	t.Helper()
	table, err := tc.Start.Committee(0)
	must(t, err)
	responses := map[string]any{}
	for e := types.Epoch(0); params.Root(e) <= tc.height(); e++ {
		c, _ := tc.checkpoint(t, params.Root(e), without...)
		responses["/v0/checkpoint/"+strconv.Itoa(int(c.Parent.Height))] = &schema.Finality{
			Height: uint64(c.Parent.Height), Hash: schema.BlockHash(c.Parent.Hash()),
			Header: schema.NewHeader(&c.Parent), Checkpoint: schema.NewCheckpoint(c),
		}
		responses["/v0/node/stake-table/"+strconv.Itoa(int(e))] = schema.NewStakeTable(tc.Start.Domain,
			tc.Start.Params, table.WithEpoch(e, table.Seed()))
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if responses[r.URL.Path] == nil {
			w.WriteHeader(http.StatusNotFound)
		}
		json.NewEncoder(w).Encode(responses[r.URL.Path])
	}))
	t.Cleanup(server.Close)
	return &operatorapi.Node{URL: server.URL, Client: server.Client()}
}

func TestAggregatorDoesNotPostAFalseTable(t *testing.T) {
	w := newTestChain(t)
	w.growTo(t, params.Root(0))
	w.next = types.Hash{1}
	w.growTo(t, params.Root(1)+1)
	p := w.newProcess(t)
	for range 2 { // The state is pruned before the second start.
		p.checker = w.newChecker(t, p.dir, 8)
		p.start()
		p.steps(4)
		w.wantFinal(t, params.Root(0))
		p.wantServed("/healthz", "false stake table")
		p.wantServed("/metrics", "\nespresso_stake_tables_false 1")
		p.kill()
		w.Mine(t, 8)
	}

	// A new aggregator cannot compare the table any more, and must not stop checkpoints.
	q := w.newProcess(t)
	q.checker = w.newChecker(t, q.dir, 8)
	q.start()
	defer q.kill()
	q.steps(2)
	w.wantFinal(t, w.height())
	q.wantServed("/metrics", "\nespresso_stake_tables_unchecked 1")
	q.wantServed("/metrics", "\nespresso_stake_tables_false 0")

	// A service that has the state, but no node, finds the table in the light client.
	archive := w.newChecker(t, t.TempDir(), 0)
	must(t, archive.Poll(t.Context()))
	if err := archive.Health(); !errors.Is(err, tablecheck.ErrFalse) || !strings.Contains(err.Error(), "of epoch 3 ") {
		t.Errorf("the light client's table: %v", err)
	}
}

func TestTableCheckFindsAFalseRootThatIsNeverPosted(t *testing.T) {
	w := newTestChain(t)
	w.growTo(t, params.Root(0))
	w.next = types.Hash{} // Epoch 3 keeps the table.
	w.growTo(t, params.Root(2))
	honest := w.serveRoots(t)
	w.next = types.Hash{1}
	w.growTo(t, params.Root(3))

	checker := w.newChecker(t, t.TempDir(), 0, w.serveRoots(t, 0, 1), honest)
	must(t, checker.Poll(t.Context()))
	must(t, checker.Health()) // Half of the stake is not a quorum.

	checker = w.newChecker(t, t.TempDir(), 0, honest, w.serveRoots(t))
	must(t, checker.Poll(t.Context()))
	if err := checker.Health(); !errors.Is(err, tablecheck.ErrFalse) || !strings.Contains(err.Error(), "of epoch 5 ") {
		t.Errorf("the certified root: %v", err)
	}
}

func (tc *testChain) recoverWithAFalseTable(t *testing.T, p *process, r *aggregator.Recovery) {
	t.Helper()
	r.TableCheck = tc.newChecker(t, t.TempDir(), 0)
	_, err := r.Look(t.Context())
	must(t, err)
	paid, honest := p.nonce(), tc.next
	tc.next = types.Hash{1}
	defer func() { tc.next = honest }()
	if _, err := r.Look(t.Context()); !errors.Is(err, tablecheck.ErrFalse) {
		t.Fatalf("the dry run of a resume with a false table: %v", err)
	}
	if _, err := r.Run(t.Context()); !errors.Is(err, tablecheck.ErrFalse) || p.nonce() != paid {
		t.Fatalf("a resume with a false table: %v, after %d transactions", err, p.nonce()-paid)
	}
}

func TestAggregatorRestartsAndPostsWithoutFinalizedState(t *testing.T) {
	w := newTestChain(t)
	p := w.newProcess(t)
	w.Mine(t, 10)
	pruned, err := ethclient.Dial(rpctest.New(t, w.L1.HTTP(), rpctest.Behaviour{Finality: 8, StateKept: 4}).URL)
	must(t, err)
	for epoch, client := range []*ethclient.Client{w.L1.Client(), pruned} {
		root := params.Root(types.Epoch(epoch))
		w.growTo(t, root)
		p.wire.Client = client
		p.start()
		p.steps(4)
		w.wantFinal(t, root)
		p.kill()
	}
}
