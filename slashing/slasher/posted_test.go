package slasher_test

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/app/offense"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/chaintest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// post sends the latest checkpoint of a branch to the light client, and waits until Ethereum has finalized it.
func (f *slasherFixture) post(b *branchSource, strict bool) {
	f.t.Helper()
	c, err := b.Latest(f.t.Context())
	f.must(err)
	table, err := f.Start.Committee(0)
	f.must(err)
	call, err := calldata.Checkpoint(f.Start.Domain, table, c)
	f.must(err)
	owner, err := f.L1.Signer(0)
	f.must(err)
	light, err := bindings.NewLightClient(f.Deployment.LightClient, f.L1.Client())
	f.must(err)
	f.must(f.L1.Fast(true))
	var tx *gethtypes.Transaction
	if strict {
		var chain []types.Words
		for _, x := range b.blocks {
			chain = append(chain, x.Words)
		}
		tx, err = chaintest.Extend(f.t, f.L1.Client(), owner, f.Deployment.LightClient, call, chain)
	} else {
		tx, err = light.Checkpoint(owner, call.Child, call.Parent, call.Certificate)
	}
	f.must(err)
	devl1test.Mined(f.t, f.L1, tx)
	f.must(f.L1.Fast(false))
	f.Mine(f.t, int(f.L1.Finality())+1)
}

// hiddenInput is an Ethereum node on which every transaction looks as if a contract had computed its call.
type hiddenInput struct {
	*ethclient.Client
	hides bool
}

func (h *hiddenInput) TransactionByHash(ctx context.Context, hash common.Hash) (*gethtypes.Transaction, bool, error) {
	if h.hides {
		return gethtypes.NewTx(&gethtypes.LegacyTx{}), false, nil
	}
	return h.Client.TransactionByHash(ctx, hash)
}

// All nodes follow the higher branch, and the light client returns to it after the offenders' checkpoint.
func TestSlasherSlashesBranchThatOnlyTheLightClientHas(t *testing.T) {
	testsize.Slow(t)
	w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: 4, Window: 120, PlainCheckpoints: true}))
	low, high := w.lowAndHigh()
	w.extend(high, 6, 2, 1, 2, 3)
	w.post(low, false)
	w.post(high, false)
	l1 := &hiddenInput{w.L1.Client(), true}
	w.l1 = l1
	w.open(withoutReward, high)
	defer w.kill()
	full := w.magnitude(0)
	scan, health := w.s.CheckpointScanner()
	w.must(scan(t.Context()))
	if err := health(); err == nil || !strings.Contains(err.Error(), "at height 2 conflicts") {
		t.Errorf("health without the certificate: %v", err)
	}
	l1.hides = false
	w.must(scan(t.Context()))
	w.must(health())
	w.until(20, func() bool { return w.magnitude(1)+w.magnitude(2) == 0 })
	w.wantLeft(full, 100, 0, 0, 100)
}

// The nodes' chain ends below the checkpoint, and only a voter has the TC of the hidden branch.
func TestSlasherSlashesCheckpointAboveStalledChain(t *testing.T) {
	testsize.Slow(t)
	w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: 4, Window: 120}))
	low, high := w.lowAndHigh()
	w.extend(high, 6, 2, 1, 2, 3)
	w.post(high, true)
	w.open(withoutReward, low, voterOf(t, high.blocks[2]))
	defer w.kill()
	full := w.magnitude(0)
	scan, _ := w.s.CheckpointScanner()
	w.must(scan(t.Context()))
	w.until(20, func() bool { return w.magnitude(1)+w.magnitude(2) == 0 })
	w.wantLeft(full, 100, 0, 0, 100)
}

func TestSlasherIgnoresInventedBlockAtHeightOfCheckpoint(t *testing.T) {
	testsize.Slow(t)
	w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: 4, Window: 120}))
	low, invented := w.lowAndHigh()
	invented.tip.Sig, invented.blocks[2].TC = low.tip.Sig, nil
	w.post(low, true)
	w.open(withoutReward, invented)
	defer w.kill()
	scan, health := w.s.CheckpointScanner()
	w.must(scan(t.Context()))
	w.must(health())
}

func TestSubmitSlashesForConflictingProofOfFinality(t *testing.T) {
	testsize.Slow(t)
	w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: 4, Window: 120}))
	low, high := w.lowAndHigh()
	submitProof(t, w, low, high)
}

// submitProof has operators 1 and 2 slashed for the latest checkpoint of low, which conflicts with a node's chain high.
func submitProof(t *testing.T, w *slasherFixture, low, high *branchSource, otherNodes ...string) {
	_, cfg := w.configure(w.laterTable())
	cfg.Operators = []string{restNode{chain: high}.serve(t).URL}
	ctx, stop := contextUntil(t)
	defer stop()
	eth, err := daemon.OpenEthereum(ctx, &cfg.Config, false, zerolog.Nop())
	w.must(err)
	defer eth.Close()
	proofOf := func(b *branchSource) offense.Proof {
		response, err := finality(b.Latest(ctx))
		w.must(err)
		text, err := json.Marshal(response)
		w.must(err)
		proof, err := offense.Decode(text)
		w.must(err)
		return proof.ForContract()
	}
	if c, err := offense.Verify(ctx, cfg, eth, proofOf(high)); err == nil {
		t.Errorf("a block of the chain is evidence: %+v", c)
	}
	cfg.Operators = append(otherNodes, cfg.Operators...)
	c, err := offense.Verify(ctx, cfg, eth, proofOf(low))
	if w.must(err); c.Offence != "fork" || len(c.Operators) != 2 {
		t.Fatalf("got %+v", c)
	}
	full, done, proof := w.magnitude(0), make(chan error, 1), proofOf(low)
	go func() { done <- offense.Submit(ctx, cfg, eth, proof, c) }()
	avstest.Until(t, func() bool {
		// Only mine for a transaction or for finality, so that the evidence cannot expire on a slow machine.
		pending, err := w.L1.Client().PendingNonceAt(ctx, w.L1.Account(w.payer).Address)
		if w.must(err); pending > w.Nonce(t, w.payer) || w.magnitude(1)+w.magnitude(2) < 2*full {
			w.Mine(t, 1)
		}
		return len(done) > 0
	})
	w.must(<-done)
	w.wantLeft(full, 100, 0, 0, 100)
}

func TestRunFailsHealthCheckForCheckpointWithoutEvidence(t *testing.T) {
	testsize.Slow(t)
	w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: 4, Window: 120}))
	low, high := w.lowAndHigh()
	w.post(low, true)
	w.l1 = &hiddenInput{w.L1.Client(), true}
	w.open(withoutReward, high)
	defer w.kill()
	ctx, stop := contextUntil(t)
	done := make(chan error, 1)
	go func() { done <- w.s.Run(ctx) }()
	avstest.Until(t, func() bool {
		err := w.s.Health()
		return err != nil && strings.Contains(err.Error(), "at height 2 conflicts")
	})
	stop()
	w.must(<-done)
}

// offlineSource is an operator that can be switched off.
type offlineSource struct {
	*branchSource
	offline bool
}

func (o *offlineSource) Latest(ctx context.Context) (*types.Checkpoint, error) {
	if o.offline {
		return nil, errors.New("503")
	}
	return o.branchSource.Latest(ctx)
}

// During the first scan, only a node that claims to have pruned the block responds.
func TestOneNodeCannotDismissCheckpointWhileAnotherIsOffline(t *testing.T) {
	testsize.Slow(t)
	w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: 4, Window: 120}))
	low, high := w.lowAndHigh()
	w.post(low, true)
	honest := &offlineSource{high, true}
	w.open(withoutReward, honest, &branchSource{name: "liar", blocks: high.blocks, tip: high.tip, first: 99})
	defer w.kill()
	full := w.magnitude(0)
	scan, _ := w.s.CheckpointScanner()
	w.must(scan(t.Context()))
	honest.offline = false
	w.must(scan(t.Context()))
	w.until(20, func() bool { return w.magnitude(1)+w.magnitude(2) == 0 })
	w.wantLeft(full, 100, 0, 0, 100)
}

// countedSource counts the requests for blocks.
type countedSource struct {
	*branchSource
	requests int
}

func (c *countedSource) Block(ctx context.Context, h types.Height) (*types.Block, error) {
	c.requests++
	return c.branchSource.Block(ctx, h)
}

func TestSlasherStopsComparingCheckpointWithNodeThatStaysBehind(t *testing.T) {
	testsize.Slow(t)
	w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: 4, Window: 120}))
	low, _ := w.lowAndHigh()
	w.post(low, true)
	current := &countedSource{branchSource: low}
	w.open(withoutReward, current, &branchSource{name: "stuck", blocks: low.blocks[:3], tip: low.blocks[3].Cert})
	defer w.kill()
	scan, health := w.s.CheckpointScanner()
	for range 30 {
		current.requests = 0
		w.must(scan(t.Context()))
	}
	if w.must(health()); current.requests > 0 {
		t.Errorf("%d requests in the last scan", current.requests)
	}
}

// narrowLogs is a provider that limits the range of a query for logs.
type narrowLogs struct{ *hiddenInput }

func (n narrowLogs) FilterLogs(ctx context.Context, q ethereum.FilterQuery) ([]gethtypes.Log, error) {
	if q.ToBlock.Uint64()-q.FromBlock.Uint64() >= 10 {
		return nil, errors.New("the range is limited to 10 blocks")
	}
	return n.Client.FilterLogs(ctx, q)
}

// More blocks are finalized between two scans than one scan can read.
func TestSlasherReadsCheckpointsAfterGapInLogs(t *testing.T) {
	testsize.Slow(t)
	w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: 4, Window: 120}))
	low, high := w.lowAndHigh()
	w.l1 = narrowLogs{&hiddenInput{w.L1.Client(), true}}
	w.open(withoutReward, high)
	defer w.kill()
	scan, health := w.s.CheckpointScanner()
	w.must(scan(t.Context()))
	w.post(low, true)
	w.Mine(t, 40)
	for range 8 {
		w.must(scan(t.Context()))
	}
	if err := health(); err == nil || !strings.Contains(err.Error(), "at height 2 conflicts") {
		t.Errorf("health: %v", err)
	}
}
