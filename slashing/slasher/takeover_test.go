package slasher_test

import (
	"testing"
	"time"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/timelock"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// The light client is replaced between the proof and the escalation.
func TestSlasherAdmitsTableAgainAfterTakeover(t *testing.T) {
	testsize.Slow(t)
	w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: 4, EpochBlocks: 16, Window: 300}))
	used := w.reweighed(10, 10, 10, 11)
	w.tables = []operatorapi.TableSource{fixedTable{used}}
	honest := w.roots("honest", group{0, 1, 2}, used)
	w.open(withoutReward, honest)
	full := w.magnitude(0)
	w.offerVotes(types.Slot{Epoch: 2, View: 9}, group{0, 1, 2}, group{1, 2, 3})
	w.until(8, func() bool { return w.Nonce(t, w.payer) >= 2 }) // The third transaction is the proof.
	w.kill()
	w.Mine(t, 1)

	ctx := t.Context()
	owner, err := w.L1.Signer(0)
	w.must(err)
	send := func(steps []deploy.Step, err error) {
		t.Helper()
		w.must(err)
		w.must(deploy.Send(ctx, w.L1.Client(), owner, steps))
	}
	w.must(w.L1.Fast(true))
	lock, err := timelock.Open(ctx, w.L1.Client(), w.Deployment)
	w.must(err)
	r, steps, err := lock.Replace(ctx, owner.From, "light-client", false)
	send(steps, err)
	changes := timelock.Changes{LightClient: r.LightClient, Implementation: r.Implementation, MinTotal: 1,
		Slasher: r.Slasher}
	op, err := lock.Find(ctx, changes)
	w.must(err)
	send(lock.Propose(ctx, owner.From, changes, op))
	w.must(w.L1.Skip(10 * time.Minute))
	w.must(lock.Refresh(ctx, op))
	send(lock.Execute(op))
	w.must(w.L1.Fast(false))
	w.Deployment.LightClient = r.LightClient

	w.open(withoutReward, honest)
	defer w.kill()
	w.steps(int(w.L1.Finality()) + 4) // The old slasher contract stays in charge for EigenLayer's delay.
	w.kill()
	w.previous, w.Deployment.Slasher = w.Deployment.Slasher, r.Slasher
	w.open(withoutReward, honest)
	w.until(20, func() bool { return w.magnitude(1)+w.magnitude(2) == 0 })
	w.wantLeft(full, 100, 0, 0, 100)
}
