package pod_test

import (
	"context"
	"errors"
	"math/big"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/params"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/pod"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

func TestRequestExitAppliesTheBeaconChainRules(t *testing.T) {
	t.Parallel()
	w, ctx := newWorld(t), t.Context()
	p := w.open()
	plain, compounding := w.restake(p, 1, 32e9, 1), w.restake(p, 2, 40e9, 2)
	inactive := []beaconchain.Pubkey{w.depositExternally(w.file(p, 1, 1e9, 3))}
	unverified := []beaconchain.Pubkey{w.depositExternally(w.file(p, 1, 32e9, 4))}
	w.rejects("active for fewer than 2 epochs")(p.RequestExit(ctx, w.node, plain, 0, true))
	w.mineEpochs(2)
	w.l1.RewardValidator(plain[0], 1e9)
	must(t, w.l1.Mine(1))
	w.rejects("0x01 credentials")(p.RequestExit(ctx, w.node, plain, 0.5e9, true))
	w.rejects("--beacon is missing")(p.RequestExit(ctx, nil, plain, 0.5e9, true))
	w.rejects("not active yet")(p.RequestExit(ctx, w.node, inactive, 0, true))
	w.rejects("not restaked")(p.RequestExit(ctx, w.node, unverified, 0, true))
	w.rejects("given twice")(p.RequestExit(ctx, w.node, append(plain, plain...), 0, true))
	w.rejects("at most 8 ETH")(p.RequestExit(ctx, w.node, compounding, 9e9, true))

	w.confirms("a withdrawal of 3 ETH is queued")(p.RequestExit(ctx, w.node, compounding, 3e9, true))
	w.skips("a withdrawal of 3 ETH is queued")(p.RequestExit(ctx, w.node, compounding, 3e9, true))
	w.rejects("pending partial withdrawal")(p.RequestExit(ctx, w.node, compounding, 0, true))
	if r, err := p.RequestExit(ctx, nil, compounding, 0, true); err != nil || len(r.Steps) != 1 || r.Confirmed {
		t.Errorf("an exit without a beacon node: %+v, %v", r, err)
	}
	w.confirms("it exits in epoch")(p.RequestExit(ctx, w.node, plain, 0, true))
	w.skips("already has an exit epoch")(p.RequestExit(ctx, w.node, plain, 0, true))
	w.mineEpochs(2)
	w.wantBalance(plain[0], 0)
	w.wantBalance(compounding[0], 37e9)

	// The validator is slashed between the check and the transaction, so the beacon chain ignores the request.
	w.cfg.Observe = func(pod.Event) {
		w.l1.SlashValidator(compounding[0], 1)
		must(t, w.l1.Mine(1))
	}
	if r, err := w.open().RequestExit(ctx, w.node, compounding, 1e9, true); !errors.Is(err, pod.ErrNoEffect) ||
		r.Confirmed {
		t.Errorf("an ignored request: %v", err)
	}
}

func TestRequestExitAllExitsEachRestakedValidatorOnce(t *testing.T) {
	t.Parallel()
	w, ctx := newWorld(t), t.Context()
	p := w.open()
	keys := w.restake(p, 1, 32e9, 1, 2, 3)
	w.rejects("--beacon is missing")(p.RequestExitAll(ctx, nil, true))
	w.rejects("active for fewer than 2 epochs")(p.RequestExitAll(ctx, w.node, true))
	unverified := w.agedValidator(p, 4)
	w.confirms("it exits in epoch")(p.RequestExit(ctx, w.node, keys[:1], 0, true))

	result, err := p.RequestExitAll(ctx, w.node, true)
	w.confirms("not restaked, so it keeps running")(result, err)
	if text := result.Steps[0].Text; text != "request the exit of 2 validators" {
		t.Errorf("the step is %q", text)
	}
	w.skips("already has an exit epoch")(p.RequestExitAll(ctx, w.node, true))
	w.mineEpochs(2)
	for _, key := range keys {
		w.wantBalance(key, 0)
	}
	w.wantBalance(unverified, 32e9)
	_, err = p.Checkpoint(ctx, pod.Source{Node: w.node}, true)
	must(t, err)
	w.skips("already has an exit epoch")(p.RequestExitAll(ctx, w.node, true))
}

func TestRequestExitLimitsTheFee(t *testing.T) {
	t.Parallel()
	w, ctx := newWorld(t), t.Context()
	p := w.open()
	keys := w.restake(p, 1, 32e9, 1)
	w.mineEpochs(2)
	// Many withdrawal requests (EIP-7002) in one block raise the request fee in the next. 60 of them raise it to about
	// 30 wei.
	must(t, w.l1.Fast(false))
	for i := range uint64(60) {
		w.submit(5, i, params.WithdrawalQueueAddress, big.NewInt(1), make([]byte, 56))
	}
	must(t, w.l1.Fast(true))
	w.cfg.MaxRequestFee = big.NewInt(10)
	w.rejects("raise --max-request-fee")(w.open().RequestExit(ctx, nil, keys, 0, true))

	// With a higher fee limit, the exit request is sent, and waits behind the other requests for several blocks.
	w.cfg.MaxRequestFee = big.NewInt(1e18)
	w.cfg.Notify = w.mineWhileQueued
	before, err := w.l1.Client().BalanceAt(ctx, w.cfg.Wallet.Address, nil)
	must(t, err)
	w.confirms("it exits in epoch")(w.open().RequestExit(ctx, w.node, keys, 0, true))
	after, err := w.l1.Client().BalanceAt(ctx, w.cfg.Wallet.Address, nil)
	if err != nil || before.Sub(before, after).Cmp(big.NewInt(1e16)) > 0 {
		t.Errorf("paid %s wei: %v", before, err)
	}
}

// mineWhileQueued is a Config.Notify function. It mines a block whenever an operation reports that its requests are
// waiting to be passed to the beacon chain.
func (w *world) mineWhileQueued(message string) {
	if strings.Contains(message, "in the queue") {
		must(w, w.l1.Mine(1))
	}
}

func TestConsolidateMovesBalancesWithoutChangingTheStake(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	w, ctx := newWorld(t), t.Context()
	w.cfg.Notify = w.mineWhileQueued
	p := w.open()
	keys, large := w.restake(p, 1, 32e9, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10), w.restake(p, 2, 1980e9, 11)[0]
	target, sources := keys[0], keys[1:]
	w.rejects("pod compound")(p.Consolidate(ctx, w.node, sources, target, true))
	w.confirms("now has compounding")(p.SwitchToCompounding(ctx, w.node, keys[:1], true))
	w.skips("already has compounding")(p.SwitchToCompounding(ctx, w.node, keys[:1], true))
	w.rejects("active for fewer than")(p.Consolidate(ctx, w.node, sources, target, true))
	w.rejects("both a source and the target")(p.Consolidate(ctx, w.node, keys, target, true))
	w.mineEpochs(2)
	w.rejects("would have 2076 ETH")(p.Consolidate(ctx, w.node, sources, large, true))

	// A block passes only two consolidation requests to the beacon chain, so some are still queued when the run is
	// interrupted.
	interrupted, cancel := context.WithCancel(ctx)
	defer cancel()
	first := *w
	first.cfg.Notify = func(message string) {
		if strings.Contains(message, "in the queue") {
			cancel()
		}
	}
	if _, err := first.open().Consolidate(interrupted, w.node, sources, target, true); !errors.Is(err,
		pod.ErrUnconfirmed) {
		t.Fatalf("got %v", err)
	}
	w.skips("its consolidation is queued")(p.Consolidate(ctx, w.node, sources, target, true))
	w.mineEpochs(2)
	w.wantBalance(target, 320e9)
	w.confirms("its consolidation is queued")(p.Consolidate(ctx, w.node, []beaconchain.Pubkey{w.agedValidator(p, 12)},
		target, true))
	w.mineEpochs(2)
	_, err := p.Checkpoint(ctx, pod.Source{Node: w.node}, true)
	must(t, err)
	w.counts("after the consolidations", (352+1980)*1000)
}

func TestCheckpointWarnsOfAnExcessInTheDepositQueue(t *testing.T) {
	t.Parallel()
	w, ctx := newWorld(t), t.Context()
	var messages string
	w.cfg.Notify = func(message string) { messages += message }
	p := w.open()
	keys := w.restake(p, 1, 32e9, 1)
	head, err := w.l1.Client().BlockNumber(ctx)
	must(t, err)
	// Mine into a new epoch, so that the beacon chain does not pay out the excess balance for almost 32 blocks.
	must(t, w.l1.Mine(int(33-head%32)))
	w.l1.RewardValidator(keys[0], 0.25e9)
	must(t, w.l1.Mine(1))
	w.confirms("now has compounding")(p.SwitchToCompounding(ctx, w.node, keys, true))
	w.wantBalance(keys[0], 32e9)
	if _, err := p.Checkpoint(ctx, pod.Source{Node: w.node}, false); err != nil ||
		!strings.Contains(messages, "0.25 ETH of validator") {
		t.Errorf("messages %q: %v", messages, err)
	}
	w.mineEpochs(1)
	w.wantBalance(keys[0], 32.25e9)
}

// agedValidator returns a validator of the pod that is old enough to exit, and that the pod has not verified.
func (w *world) agedValidator(p *pod.Pod, secret int64) beaconchain.Pubkey {
	key := w.depositExternally(w.file(p, 1, 32e9, secret))
	w.mineEpochs(2)
	return key
}
