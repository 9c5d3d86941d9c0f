package pod_test

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/pod"
)

// mineWhileDeferred is a Config.Notify function that mines the blocks that an operation waits for under Gloas.
func (w *world) mineWhileDeferred(message string) {
	if strings.Contains(message, "waiting for block") {
		must(w, w.l1.Mine(2))
	}
}

// steppedChain mines exactly one block for each transaction. Fast mode may add an empty one, which would apply a
// deferred request.
type steppedChain struct {
	*ethclient.Client
	w      *world
	polled func() // called whenever the block number is read
}

func (c steppedChain) SendTransaction(ctx context.Context, tx *types.Transaction) error {
	if err := c.Client.SendTransaction(ctx, tx); err != nil {
		return err
	}
	return c.w.l1.Mine(1)
}

func (c steppedChain) BlockNumber(ctx context.Context) (uint64, error) {
	c.polled()
	return c.Client.BlockNumber(ctx)
}

// openStepped turns fast mode off, and opens the pod on a steppedChain.
func (w *world) openStepped() *pod.Pod {
	w.Helper()
	must(w, w.l1.Fast(false))
	p, err := pod.Open(w.Context(), steppedChain{w.l1.Client(), w, func() {}}, w.cfg)
	must(w, err)
	return p
}

func TestRequestsActOnceUnderGloas(t *testing.T) {
	t.Parallel()
	w, ctx := newWorld(t), t.Context()
	w.cfg.Notify = w.mineWhileDeferred
	p := w.open()
	large, small := w.restake(p, 2, 100e9, 1), w.restake(p, 1, 32e9, 2, 3)
	w.mineEpochs(2)
	must(t, w.l1.ForkToGloas())
	p = w.openStepped()
	w.confirms("3 ETH is queued")(p.RequestExit(ctx, w.node, large, 3e9, true))

	// The newest block has a request that no journal records.
	planned, err := p.RequestExit(ctx, w.node, large, 5e9, false)
	must(t, err)
	step := planned.Steps[0]
	w.submit(owner, 0, step.To, step.Value.Int(), step.Data)
	must(t, w.l1.Mine(1))
	w.skips("5 ETH is queued")(w.openStepped().RequestExit(ctx, w.node, large, 5e9, true))

	// The request's payload is orphaned, and the transaction is mined again in the last block that the run waits for.
	waits := 0
	w.cfg.Notify = func(message string) {
		if !strings.Contains(message, "waiting for block") {
			return
		}
		if waits++; waits == 2 {
			must(t, errors.Join(w.l1.Mine(1), w.l1.Reorg(2)))
		} else {
			w.mineWhileDeferred(message)
		}
	}
	w.confirms("7 ETH is queued")(w.openStepped().RequestExit(ctx, w.node, large, 7e9, true))

	w.confirms("now has compounding")(p.SwitchToCompounding(ctx, w.node, small[:1], true))
	w.confirms("it exits in epoch")(p.RequestExit(ctx, w.node, small[:1], 0, true))
	w.confirms("consolidation is queued")(p.Consolidate(ctx, w.node, small[1:], large[0], true))
	w.mineEpochs(2)
	w.wantBalance(large[0], (100-3-5-7+32)*1e9)
}

// The beacon head advances, but no execution block follows the request, so nothing shows that it was applied.
func TestRequestStaysUnconfirmedWhilePayloadsAreWithheld(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	keys := w.restake(w.open(), 2, 40e9, 1)
	w.mineEpochs(2)
	must(t, w.l1.ForkToGloas())
	var slot atomic.Uint64 // The beacon head, once the request is mined.
	node := w.proxy("/eth/v1/beacon/", func(rw http.ResponseWriter, r *http.Request) {
		if slot.Load() != 0 && strings.HasSuffix(r.URL.Path, "/headers/head") {
			fmt.Fprintf(rw, `{"data":{"canonical":true,"header":{"message":{"slot":"%d","parent_root":%[2]q,`+
				`"state_root":%[2]q,"body_root":%[2]q}}}}`, slot.Load(), common.Hash{}.Hex())
			return
		}
		r.URL.Path = strings.Replace(r.URL.Path, fmt.Sprintf("/%d/", slot.Load()), "/head/", 1)
		w.forward().ServeHTTP(rw, r)
	})
	cfg := w.cfg
	cfg.Observe = func(e pod.Event) { slot.Store(e.Step.Block) }
	cfg.Notify = func(message string) {
		if slot.Load() == 0 {
			w.mineWhileDeferred(message)
		}
	}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	withheld := 0
	must(t, w.l1.Fast(false))
	p, err := pod.Open(ctx, steppedChain{w.l1.Client(), w, func() {
		if slot.Load() != 0 {
			slot.Add(2) // One slot is missed, and the next one has no payload.
			if withheld++; withheld == 6 {
				stop()
			}
		}
	}}, cfg)
	must(t, err)
	if _, err := p.RequestExit(ctx, node, keys, 3e9, true); !errors.Is(err, pod.ErrUnconfirmed) {
		t.Fatalf("got %v", err)
	}
	w.cfg.Notify = w.mineWhileDeferred
	w.skips("3 ETH is queued")(w.openStepped().RequestExit(t.Context(), w.node, keys, 3e9, true))
}

func TestGloasOnlyRestrictsWhatNeedsANewProof(t *testing.T) {
	t.Parallel()
	w, ctx, ether := newWorld(t), t.Context(), big.NewInt(1e18)
	w.cfg.Notify = w.mineWhileDeferred
	w.cfg.ConfirmLock = func(warning string) error { return fmt.Errorf("%w: %s", pod.ErrRefused, warning) }
	w.cfg.Node = w.proxy("/spec", respond(`{"data":{"SHARD_COMMITTEE_PERIOD":"0","GLOAS_FORK_EPOCH":"900"}}`))
	p, from := w.open(), pod.Source{Node: w.node}
	keys := w.restake(p, 2, 40e9, 1)
	w.mineEpochs(2)
	w.rejects("scheduled for epoch 900")(p.RequestExit(ctx, w.cfg.Node, keys, 0, true))
	_, err := p.Withdraw(ctx, ether, true)
	w.refuses(err, "scheduled for epoch 900")
	_, err = p.Checkpoint(ctx, pod.Source{Node: w.cfg.Node}, false)
	w.refuses(err, "neither completed nor canceled")

	// A checkpoint that starts before the fork can be completed after it, and its ETH can be withdrawn.
	w.transact(5, p.Address, ether, nil)
	w.startCheckpoint()
	must(t, errors.Join(w.l1.ForkToGloas(), w.l1.Mine(1)))
	w.cfg.Node = w.node
	p = w.open()
	steps, err := p.Checkpoint(ctx, from, true)
	w.did(steps, err, pod.ProveBalances)
	steps, err = p.Withdraw(ctx, ether, true)
	w.did(steps, err, pod.Queue)
	if s, err := p.Status(ctx, w.node); err != nil || len(s.OnBeacon) != 1 || s.Warning == "" {
		t.Errorf("status %+v: %v", s, err)
	}

	_, err = p.Withdraw(ctx, ether, true)
	w.refuses(err, "total 2 ETH, but the pod can only pay 1 ETH")
	w.rejects("fork is active")(p.RequestExit(ctx, w.node, keys, 1e9, true))
	_, deposit := p.Deposit(ctx, w.file(p, 1, 32e9, 2), true)
	_, _, verify := p.Verify(ctx, from, true)
	_, checkpoint := p.Checkpoint(ctx, from, true)
	_, report := pod.Report(ctx, w.l1.Client(), w.cfg, w.node, &pod.Stale{Owner: w.cfg.Wallet.Address}, true)
	for _, err := range []error{deposit, verify, checkpoint, report} {
		w.refuses(err, "published no EigenPod")
	}

	// A pod without restaked validators needs no proofs.
	w.cfg.Wallet = enroll.FromKey(w.l1.Account(owner + 1).Key)
	p = w.open()
	_, err = p.Create(ctx, true)
	must(t, err)
	w.transact(5, p.Address, ether, nil)
	steps, err = p.Checkpoint(ctx, from, true)
	w.did(steps, err, pod.StartCheckpoint)
	w.counts("after a checkpoint without validators", 1000)
}

// amsterdamChain adds the slot number of the Amsterdam rules to every header.
type amsterdamChain struct{ *ethclient.Client }

func (c amsterdamChain) HeaderByNumber(ctx context.Context, number *big.Int) (*types.Header, error) {
	h, err := c.Client.HeaderByNumber(ctx, number)
	if err == nil {
		h.SlotNumber = new(uint64)
	}
	return h, err
}

func TestGloasIsDetectedWithoutABeaconNode(t *testing.T) {
	t.Parallel()
	w, ctx, declined := newWorld(t), t.Context(), errors.New("declined")
	keys := w.restake(w.open(), 1, 32e9, 1)
	w.cfg.ConfirmLock = func(string) error { return declined }
	p, err := pod.Open(ctx, amsterdamChain{w.l1.Client()}, w.cfg)
	must(t, err)
	_, exit := p.RequestExit(ctx, nil, keys, 0, true)
	if _, withdraw := p.Withdraw(ctx, big.NewInt(1e18), true); !errors.Is(exit, declined) ||
		!errors.Is(withdraw, declined) {
		t.Errorf("exit: %v; withdraw: %v", exit, withdraw)
	}
}

func TestVerifyWarnsThatGloasLocksRestakedETH(t *testing.T) {
	t.Parallel()
	w, ctx, messages := newWorld(t), t.Context(), ""
	w.cfg.Notify = func(message string) { messages += message }
	p, file := w.open(), t.TempDir()+"/proofs.json"
	_, err := p.Create(ctx, true)
	must(t, err)
	_, err = p.Deposit(ctx, w.file(p, 1, 32e9, 1), true)
	must(t, errors.Join(err, w.l1.Mine(1)))
	warns := func(p *pod.Pod, node *beaconchain.Node, fork string) {
		t.Helper()
		messages = ""
		_, _, err := p.Verify(ctx, pod.Source{Node: node, File: file}, false)
		if err != nil || !strings.Contains(messages, fork) || !strings.Contains(messages, "is locked") {
			t.Fatalf("got %q, want a warning with %q: %v", messages, fork, err)
		}
	}
	warns(p, w.proxy("/spec", respond(`{"data":{"SHARD_COMMITTEE_PERIOD":"0","GLOAS_FORK_EPOCH":"900"}}`)),
		"scheduled for epoch 900")
	forked, err := pod.Open(ctx, amsterdamChain{w.l1.Client()}, w.cfg)
	must(t, err)
	warns(forked, nil, "fork is active") // It uses the proofs that the first run has saved.
}
