package rollup

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"math/big"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/ethrpc/rpctest"
	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

func TestNodeRestartsOnAProviderWithoutOldLogs(t *testing.T) {
	testsize.Slow(t)
	for name, c := range map[string]struct {
		rpctest.Behaviour
		deposit bool
	}{
		"empty list":              {rpctest.Behaviour{LogsKept: 10, Forgets: true}, false},
		"empty list, one deposit": {rpctest.Behaviour{LogsKept: 10, Forgets: true}, true},
		"error, one deposit":      {rpctest.Behaviour{LogsKept: 10}, true},
	} {
		t.Run(name, func(t *testing.T) {
			w, dir := newWorld(t), t.TempDir()
			if c.deposit {
				w.deposit()
			}
			n := w.run(dir, w.L1.HTTP())
			for i := range 20 {
				w.named = w.head().Number.Uint64() - w.L1.Finality()
				w.tick(i%2 == 0)
			}
			w.awaitTip(n)
			final := n.chain.BlockChain().CurrentFinalBlock()
			n.stop()

			n = w.run(dir, rpctest.New(t, w.L1.HTTP(), c.Behaviour).URL)
			w.deposit()
			for range w.L1.Finality() + 1 {
				w.named = w.head().Number.Uint64() - w.L1.Finality()
				w.tick(true)
			}
			w.awaitTip(n)
			if now := n.chain.BlockChain().GetCanonicalHash(final.Number.Uint64()); now != final.Hash() {
				t.Errorf("finalized block %d changed from %s to %s", final.Number, final.Hash(), now)
			}
			if entries := n.cursor().Entry; entries != map[bool]uint64{false: 1, true: 2}[c.deposit] {
				t.Errorf("the rollup has included %d deposits", entries)
			}
		})
	}
}

// Ethereum finalizes a short sequencer outage (a period without checkpoints) and the checkpoint that ends it at once,
// while the node waits for the L1 block that a sequencer header refers to. The rollup blocks that the outage rolls back
// must not be marked as finalized first.
func TestNodeDoesNotFinalizeBlocksThatAnOutageRollsBack(t *testing.T) {
	w := newWorld(t)
	endpoint := rpctest.New(t, w.L1.HTTP(), rpctest.Behaviour{Finality: 14})
	n := w.run(t.TempDir(), endpoint.URL)
	for i := 1; i <= 12; i++ {
		w.tick(i == 2 || i == 10)
	}
	w.named = w.head().Number.Uint64() - 2
	w.sequence()
	avstest.Until(t, func() bool { return n.passed.Load() >= uint64(w.seq.Tip())-1 })
	blocks := n.chain.BlockChain()
	before := blocks.CurrentBlock()
	endpoint.SetBehaviour(rpctest.Behaviour{Finality: 2})
	avstest.Until(t, func() bool { // a node that had to roll back a finalized block would stop instead
		return blocks.GetCanonicalHash(before.Number.Uint64()) != before.Hash() && n.cursor().Height == w.seq.Tip()
	})

	final, head := number(blocks.CurrentFinalBlock()), blocks.CurrentBlock().Hash()
	if err := n.rewindTo(final - 1); final == 0 || !errors.Is(err, errFinalized) {
		t.Errorf("rolling back the finalized block %d: %v", final, err)
	}
	if blocks.CurrentBlock().Hash() != head {
		t.Error("the rejected rollback changed the chain")
	}
}

func TestEthereumRejectsIncompleteCheckpointLogs(t *testing.T) {
	w := newWorld(t)
	var blocks []uint64 // the L1 block of each checkpoint
	for range 5 {
		w.tick(true)
		blocks = append(blocks, w.head().Number.Uint64())
	}
	w.Mine(t, 20)
	var omitted atomic.Uint64
	omitting := omitLogs(t, w.L1.HTTP(), func(l gethtypes.Log) bool { return l.BlockNumber == omitted.Load() })
	read := func(e *Ethereum, to uint64) error {
		ref, err := e.chain.Number(t.Context(), to)
		ok(t, err)
		return e.read(t.Context(), ref)
	}
	// Omit one checkpoint's log at a time: the first of the range that is read, two in the middle, and the last.
	for _, block := range blocks[1:] {
		e := w.ethereum(omitting)
		omitted.Store(block)
		ok(t, read(e, blocks[0]))
		if err := read(e, blocks[4]); !errors.Is(err, ethlogs.ErrUnreadable) || e.Final().Number != blocks[0] {
			t.Errorf("without the log of block %d, the node read up to %d: %v", block, e.Final().Number, err)
		}
		omitted.Store(0)
		if err := read(e, blocks[4]); err != nil || e.Checkpoint() != w.seq.Tip() {
			t.Errorf("with all logs, the last checkpoint is %d: %v", e.Checkpoint(), err)
		}
	}
	pruned := rpctest.New(t, w.L1.HTTP(), rpctest.Behaviour{LogsKept: 10, Forgets: true}).URL
	if err := read(w.ethereum(pruned), blocks[4]+10); !errors.Is(err, ethlogs.ErrUnreadable) {
		t.Errorf("a new node on a pruned provider: %v", err)
	}
}

func TestBridgeReportsPrunedStateRootsInsteadOfWaiting(t *testing.T) {
	w := newWorld(t)
	n := w.run(t.TempDir(), w.L1.HTTP())
	attester, err := w.L1.Signer(1)
	ok(t, err)
	attest := func(block uint64) {
		sender := w.signer
		w.signer = attester
		w.mine(w.contract.Attest(attester, attester.From, block, common.Hash{1}))
		w.signer = sender
	}
	// Attest to a block that the node never reaches. If the node built that block after the attestation, Accepted would
	// start searching the logs at an L1 block that is too late.
	const first = 1_000_000
	attest(first)
	w.Mine(t, 20)
	node, err := ethclient.Dial(n.url)
	ok(t, err)
	defer node.Close()
	l1, err := ethclient.Dial(rpctest.New(t, w.L1.HTTP(), rpctest.Behaviour{LogsKept: 10, Forgets: true}).URL)
	ok(t, err)
	defer l1.Close()
	bridge, err := OpenBridge(t.Context(), node, l1)
	ok(t, err)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	if _, _, err := bridge.Accepted(ctx, first); !errors.Is(err, ethlogs.ErrPruned) {
		t.Errorf("with only a pruned root: %v", err)
	}
	attest(first + 1)
	if block, _, err := bridge.Accepted(ctx, first); err != nil || block != first+1 {
		t.Errorf("with a recent root: block %d, %v", block, err)
	}
	if _, err := bridge.LeftIn(t.Context(), big.NewInt(7)); err == nil {
		t.Error("an exit that does not exist was found")
	}
}

func (w *world) ethereum(url string) *Ethereum {
	l1, err := chain.New(chain.Config{URLs: []string{url}, ChainID: w.L1.ChainID()})
	ok(w.t, err)
	w.t.Cleanup(l1.Close)
	_, err = l1.Finalized(w.t.Context())
	ok(w.t, err)
	e, err := NewEthereum(l1, w.Deployment, w.genesis, zerolog.Nop())
	ok(w.t, err)
	return e
}

// omitLogs returns the URL of a proxy that removes logs from the responses to queries that name a contract.
func omitLogs(t *testing.T, url string, omit func(gethtypes.Log) bool) string {
	server := httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
		request, _ := io.ReadAll(r.Body)
		response, err := http.Post(url, "application/json", bytes.NewReader(request))
		if err != nil {
			http.Error(out, err.Error(), http.StatusBadGateway)
			return
		}
		defer response.Body.Close()
		body, _ := io.ReadAll(response.Body)
		var reply struct {
			Version string          `json:"jsonrpc"`
			ID      json.RawMessage `json:"id"`
			Result  []gethtypes.Log `json:"result"`
		}
		if bytes.Contains(request, []byte("eth_getLogs")) && bytes.Contains(request, []byte(`"address"`)) &&
			json.Unmarshal(body, &reply) == nil {
			reply.Result = slices.DeleteFunc(reply.Result, omit)
			body, _ = json.Marshal(reply)
		}
		out.Header().Set("Content-Type", "application/json")
		out.Write(body)
	}))
	t.Cleanup(server.Close)
	return server.URL
}
