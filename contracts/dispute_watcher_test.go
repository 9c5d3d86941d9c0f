package contracts_test

import (
	"context"
	"errors"
	"math/big"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/marketplace"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/internal/app/marketplace/dispute"
)

func position(key dispute.Key, number uint32) marketplace.Position {
	return marketplace.Position{Preconfer: key.Preconfer, Round: key.Round, Number: number}
}

// watching runs a dispute.Watcher for the third buyer. It acts as the transaction manager, and mines each job at once.
type watching struct {
	*promises
	settings dispute.Settings
	watcher  *dispute.Watcher
	calls    []string // The contract functions that were called.
}

func newWatching(t *testing.T, p *promises) *watching {
	w := &watching{promises: p, settings: dispute.Settings{
		File: filepath.Join(t.TempDir(), "disputes.json"), Broadcast: true, MaxStakeGwei: 1e9}}
	w.restart()
	w.addLag(w.Start(w.nextRound()))
	w.run()
	return w
}

func (w *watching) restart() {
	var err error
	w.watcher, err = dispute.NewWatcher(w.settings, w.prover, jobRunner{w}, zerolog.Nop())
	must(w.w.t, err)
}

// run lets the watcher read all blocks and send all transactions that are due, and returns their names.
func (w *watching) run() string {
	t := w.w.t
	t.Helper()
	w.calls = nil
	must(t, w.watcher.Step(t.Context()))
	if err := w.watcher.Follow(t.Context()); !errors.Is(err, errChainEnd) {
		t.Fatal(err)
	}
	for range 6 {
		must(t, w.watcher.Step(t.Context()))
	}
	must(t, w.watcher.Health())
	return strings.Join(slices.DeleteFunc(w.calls, func(name string) bool { return name == "withdraw" }), " ")
}

func (w *watching) want(calls string) {
	w.w.t.Helper()
	if got := w.run(); got != calls {
		w.w.t.Fatalf("the watcher called %q, want %q", got, calls)
	}
}

type jobRunner struct{ w *watching }

func (j jobRunner) Address() common.Address { return j.w.buyers[2].From }

func (j jobRunner) Submit(_ context.Context, job poster.Job) error {
	contract, err := bindings.MarketplaceMetaData.GetAbi()
	must(j.w.w.t, err)
	method, err := contract.MethodById(job.Data)
	j.w.send(j.w.buyers[2])(poster.Call{To: &job.To, Data: job.Data, Value: job.Value.ToInt()}, err)
	j.w.calls = append(j.w.calls, method.Name)
	return nil
}

func (jobRunner) Outcome(common.Hash) (poster.Outcome, bool) {
	return poster.Outcome{State: poster.Confirmed}, true
}

func testWatcherAnswersFalseChallenge(t *testing.T, p *promises) {
	w := newWatching(t, p)
	round := w.nextRound()
	zero := w.promise(round, nil, 0, []byte("zero"))
	one := w.promise(round, zero, 1, []byte("one"))
	w.addBlock(w.Start(round), w.published(zero)...)
	w.addBlock(w.Start(round)+5, w.published(one)...) // After the grace period, but within the following blocks.
	w.finish(round)
	w.addBlock(0, w.published(one, zero)...) // A replay is not a broken promise.
	w.want("")
	w.send(w.buyers[1])(w.prover.Challenge(t.Context(), one, 1))
	w.settings.Broadcast = false
	w.restart()
	w.want("")
	w.settings.Broadcast = true
	w.restart()
	w.want("answer")
	if w.owed(w.buyers[2].From) != 0 || w.owed(w.buyers[1].From) != 0 {
		t.Error("the stake was not withdrawn by the watcher")
	}
	w.wantBalanced()
}

func testWatcherClaimsCoverOfWithheldPromiseAcrossRestarts(t *testing.T, p *promises) {
	w := newWatching(t, p)
	round := w.nextRound()
	zero := w.promise(round, nil, 0, []byte("kept"))
	withheld := w.promise(round, zero, 0, []byte("withheld"))
	promised := w.promise(round, withheld, 0, []byte("promised"))
	w.addBlock(w.Start(round), w.published(zero)...)
	w.finish(round)
	for len(w.c.blocks)%256 != 0 { // The watcher then resumes exactly here, so it has read no earlier block.
		w.addBlock(0)
	}
	w.want("")
	w.addBlock(0, w.published(promised)...) // The user submits its promise after the round.
	w.addLag(0)                             // These blocks show the restarted watcher that the round is closed.
	w.restart()
	w.want("challenge")
	w.restart()
	w.want("")
	must(t, w.w.l1.Skip((disputeSeconds+1)*time.Second))
	w.restart()
	w.want("expire compensate")
	w.restart()
	w.want("")
	if got := w.owed(promisee); got != coverGwei*1e9 {
		t.Errorf("the user is owed %d", got)
	}
	w.wantBalanced(promisee)
}

func testWatcherLimitsSumOfItsStakes(t *testing.T, p *promises) {
	w := newWatching(t, p)
	round := w.nextRound()
	first, second := w.promise(round, nil, 0, nil), w.promise(round+1, nil, 0, nil)
	w.finish(round + 1)
	w.addBlock(0, w.published(first, second)...)
	// The stake follows the base fee, so the test fixes the base fee that the watcher sees.
	w.prover.L1 = fixedBaseFee{w.prover.L1, big.NewInt(2e9)}
	call, err := w.prover.Challenge(t.Context(), first, 0)
	must(t, err)
	w.settings.MaxStakeGwei = call.Value.Uint64() * 3 / 2 / 1e9
	for _, want := range []string{"challenge", ""} {
		w.restart()
		w.calls = nil
		_ = w.watcher.Step(t.Context()) // Health returns the error of the last step.
		if err := w.watcher.Follow(t.Context()); !errors.Is(err, errChainEnd) {
			t.Fatal(err)
		}
		for range 3 {
			_ = w.watcher.Step(t.Context())
		}
		if err := w.watcher.Health(); strings.Join(w.calls, " ") != want || err == nil ||
			!strings.Contains(err.Error(), "max_stake_gwei") {
			t.Fatalf("the watcher called %q and reports %v; want %q, and an error about the limit", w.calls, err, want)
		}
	}
}

type fixedBaseFee struct {
	dispute.L1
	fee *big.Int
}

func (f fixedBaseFee) HeaderByNumber(ctx context.Context, number *big.Int) (*types.Header, error) {
	head, err := f.L1.HeaderByNumber(ctx, number)
	if err == nil {
		head.BaseFee = f.fee
	}
	return head, err
}

// pinnedCaller reads contracts at an L1 block, or at the latest one if that is nil.
type pinnedCaller struct {
	bind.ContractCaller
	block *big.Int
}

func (c *pinnedCaller) CallContract(ctx context.Context, call ethereum.CallMsg, _ *big.Int) ([]byte, error) {
	return c.ContractCaller.CallContract(ctx, call, c.block)
}

// The challenge seems closed when its event is already too old to be read again.
func testWatcherAnswersChallengeThatSeemedClosed(t *testing.T, p *promises) {
	caller := &pinnedCaller{ContractCaller: p.w.client}
	var err error
	p.prover.Contract, err = p.With(caller)
	must(t, err)
	w := newWatching(t, p)
	round := w.nextRound()
	zero := w.promise(round, nil, 0, nil)
	w.addBlock(w.Start(round), w.published(zero)...)
	w.finish(round)
	before := w.w.latest().Number
	w.send(w.buyers[1])(w.prover.Challenge(t.Context(), zero, 0))
	must(t, w.w.l1.Mine(66))
	caller.block = before
	w.want("")
	caller.block = nil
	w.want("answer")
}

func testWatcherReportsContradictionAndPaysOnlyItsVictim(t *testing.T, p *promises) {
	w := newWatching(t, p)
	round := w.nextRound()
	zero := w.promise(round, nil, 0, nil)
	executed, victim := w.promise(round, zero, 0, []byte("executed")), w.promise(round, zero, 0, []byte("victim"))
	w.addBlock(w.Start(round), w.published(zero, executed, w.promise(round, executed, 0, nil), victim)...)
	var forged []*market.Preconfirmation
	for i := range 50 { // Each one has a different signer.
		m := *victim
		m.CoverGwei += uint64(1 + i)
		forged = append(forged, &m)
	}
	w.addBlock(0, w.published(forged...)...)
	w.finish(round)
	w.want("contradict compensate")
	if got := w.owed(promisee); got != coverGwei*1e9 {
		t.Errorf("the users are owed %d", got)
	}
	events, err := w.Disputes(t.Context(), w.w.client, 0, w.w.latest().Number.Uint64())
	if must(t, err); len(events) != 3 || events[0].Kind != marketplace.Broken ||
		events[1].Account != w.buyers[2].From ||
		events[2].Position != position(w.key(round), 1) || events[2].Amount.Int64() != coverGwei*1e9 {
		t.Errorf("events: %+v", events)
	}
	w.wantBalanced(promisee)
}
