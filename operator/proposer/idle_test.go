package proposer

import (
	"context"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/epochs/epochstest"
)

func TestIdleBuilderProposesForwardedTransaction(t *testing.T) {
	slot, p, g := types.Slot{View: 5}, testPool(), newForwardedTransactions()
	b := newPayloadBuilder(p, nil, g, plainComposer(1<<20, p, g), &recordingDisperser{}, 0, time.Now)
	b.requestPayload(hotshot.BuildPayload{Slot: slot})
	answer := func(context.Context, hotshot.Event) error { return nil }
	if err := b.fulfillRequest(t.Context(), b.request.Load(), true, answer); err != nil {
		t.Fatal(err)
	}
	if b.request.Load() == nil {
		t.Fatal("the request is answered with nothing")
	}
	if !g.add(slot, numbered(0, 1, 4, false)) {
		t.Error("the idle leader refused a transaction")
	}
}

// Just after a view begins, a busy leader has already proposed, so transactions go to the next one. An idle leader has
// not, and skipping it would delay them.
func TestForwarderSendsToIdleLeaderImmediately(t *testing.T) {
	com, err := committee.New(0, types.Hash{7}, epochstest.Members(t, 4))
	if err != nil {
		t.Fatal(err)
	}
	com = com.WithTerms(committee.Terms{Expires: com.Expires(), Protocol: types.ProtocolLatest})
	now := time.Unix(1, 0)
	for _, leaderIsIdle := range []bool{false, true} {
		tables := epochs.NewTables(types.Address{99}, types.DefaultParams(), com)
		o := newForwarder(types.Address{99}, tables, testPool(), nil, maxForwardBytes, 0,
			func() time.Time { return now })
		e := entered(com, types.Rank{View: 10})
		e.Patient = leaderIsIdle
		o.enterView(e)
		if slot, _, ok := o.nextLeader(); !ok || slot.View == 10 != leaderIsIdle {
			t.Errorf("patient %t: asked for %s, %t", leaderIsIdle, slot, ok)
		}
		now = now.Add(time.Second)
		o.closeSlot(types.Slot{View: 10}) // The leader has not entered the view yet, or has already proposed.
		if slot, _, ok := o.nextLeader(); !ok || slot.View == 10 != leaderIsIdle {
			t.Errorf("patient %t, and refused: asked for %s, %t", leaderIsIdle, slot, ok)
		}
	}
}
