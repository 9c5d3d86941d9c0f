package slasher_test

import (
	"math/big"
	"testing"
	"time"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/timelock"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/evidence"
	"github.com/espresso-avs/espresso/slashing/slasher"
)

// replaceContract deploys the replacement of a contract, and puts the new slasher in charge through the timelock. It
// returns the addresses after the change.
func (f *slasherFixture) replaceContract(name string) slasher.Contracts {
	f.t.Helper()
	ctx, d := f.t.Context(), f.Deployment
	must := func(err error) {
		f.t.Helper()
		if err != nil {
			f.t.Fatal(err)
		}
	}
	owner, err := f.L1.Signer(0)
	must(err)
	send := func(steps []deploy.Step, err error) {
		f.t.Helper()
		must(err)
		must(deploy.Send(ctx, f.L1.Client(), owner, steps))
	}
	must(f.L1.Fast(true))
	lock, err := timelock.Open(ctx, f.L1.Client(), d)
	must(err)
	r, steps, err := lock.Replace(ctx, owner.From, name, false)
	send(steps, err)
	changes := timelock.Changes{Slasher: r.Slasher}
	op, err := lock.Find(ctx, changes)
	must(err)
	send(lock.Propose(ctx, owner.From, changes, op))
	must(f.L1.Skip(10 * time.Minute))
	must(lock.Refresh(ctx, op))
	send(lock.Execute(op))
	must(f.L1.Fast(false))
	f.Mine(f.t, 2) // EigenLayer's delay
	return slasher.Contracts{Slasher: r.Slasher, Previous: d.Slasher, AllocationManager: d.AllocationManager,
		LightClient: d.LightClient, Since: d.DeployedAtBlock}
}

func TestSlasherFinishesOpenCasesAfterTheContractIsReplaced(t *testing.T) {
	testsize.Slow(t)
	w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: 4, Window: 120}))
	w.open(withReward)
	defer w.kill()
	full := w.magnitude(0)
	v := types.Vote{Slot: types.Slot{View: 70}, Block: types.Hash{1}, Justify: types.Rank{View: 69}}
	other := v
	other.Block = types.Hash{2}
	both := w.cases(&types.QCMsg{QC: w.certificate(v, 0, 1, 2)}, &types.QCMsg{QC: w.certificate(other, 1, 2, 3)})[0]
	joint := evidence.NewJoint(w.Start.Domain, both.A, both.B)
	if _, err := w.s.OfferJoint(t.Context(), joint); err != nil {
		t.Fatal(err)
	}
	single := w.offer(w.twoVotes(0, 5))
	w.until(4, func() bool { return w.state(single) == cases.Revealed })

	// The old contract still slashes operator 0 and accepts the certificates, but has no time to slash for them.
	contracts := w.replaceContract("slasher")
	if w.magnitude(0) != full-full/10 || w.magnitude(1) != full {
		t.Fatalf("allocations %d and %d of %d before the replacement", w.magnitude(0), w.magnitude(1), full)
	}
	outdated := w.s
	var err error
	if w.s, err = slasher.New(slasher.Settings{Broadcast: true, Reward: true, Poll: time.Millisecond,
		Timeout: time.Minute}, slasher.Deps{Domain: w.Start.Domain, Genesis: w.Start.Committee, Contracts: contracts,
		L1: w.L1.Client(), Docket: w.stored, Poster: w.poster, Log: zerolog.Nop()}); err != nil {
		t.Fatal(err)
	}
	// Until the service notices the replacement, it must not conclude that the offenders have nothing to slash.
	for range w.L1.Finality() + 2 {
		w.Mine(t, 1)
		if err := outdated.Step(t.Context()); err != nil {
			t.Fatal(err)
		}
	}

	previous, err := bindings.NewEquivocationSlasherCaller(contracts.Previous, w.L1.Client())
	if err != nil {
		t.Fatal(err)
	}
	w.until(20, func() bool {
		pot, err := previous.Pots(nil, single)
		return err == nil && pot.Reporter == w.poster.Address() && w.state(single) == cases.Final &&
			w.state(joint.ID(w.Start.Domain)) == cases.Final
	})
	for i, want := range []uint64{full - full/10, 0, 0, full} {
		if got := w.magnitude(types.OperatorIndex(i)); got != want {
			t.Errorf("operator %d has an allocation of %d, want %d", i, got, want)
		}
	}
}

func TestSlasherKeepsCertificatesWhileEigenLayerIsPaused(t *testing.T) {
	w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: 4, Window: 120}))
	w.open(withoutReward)
	defer w.kill()
	manager, err := AllocationManager.NewAllocationManager(w.Deployment.AllocationManager, w.L1.Client())
	w.must(err)
	owner, err := w.L1.Signer(0)
	w.must(err)
	_, err = manager.Pause(owner, big.NewInt(1<<1))
	w.must(err)
	full := w.magnitude(0)
	id := w.offerVotes(types.Slot{View: 5}, group{0, 1, 2}, group{1, 2, 3})
	w.steps(int(w.L1.Finality()) + 4)
	w.wantLeft(full, 100, 100, 100, 100)
	_, err = manager.Unpause(owner, new(big.Int))
	w.must(err)
	w.finish(id)
	w.wantLeft(full, 100, 0, 0, 100)
}

func TestSlasherKeepsExpiredCaseWhileReplacementIsPending(t *testing.T) {
	testsize.Slow(t)
	w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: 4, Window: 40}))
	w.Mine(t, 40)
	w.open(withoutReward)
	defer w.kill()
	expired := w.offer(w.twoVotes(0, 5))
	w.until(6, func() bool { return w.state(expired) == cases.Refused })

	// A new light client can give the epoch a different age. It takes over after its slasher is in charge.
	w.Deployment.Slasher = w.replaceContract("light-client").Slasher
	w.kill()
	w.open(withoutReward)
	id := w.offer(w.twoVotes(1, 5))
	w.steps(int(w.L1.Finality()) + 2)
	w.wantBlocked(id, "replacement is pending")
}
