package proposer

import (
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

func TestSpaceComposerSellsNothingAfterItsViewHasBeenProposed(t *testing.T) {
	own, next := types.Slot{View: 5}, types.Slot{View: 6}
	for name, c := range map[string]struct {
		event func(*Proposer)
		sales int
	}{
		"entered the view":      {func(p *Proposer) { p.EnterView(hotshot.EnteredView{Rank: own.Rank()}) }, 1},
		"saw a later proposal":  {func(p *Proposer) { p.NoteProposal(next) }, 1},
		"proposed":              {func(p *Proposer) { p.NoteProposal(own) }, 0},
		"entered the next view": {func(p *Proposer) { p.EnterView(hotshot.EnteredView{Rank: next.Rank()}) }, 0},
		"voted and leads again": {func(p *Proposer) {
			p.ExpectSlot(hotshot.PreparePayload{Request: hotshot.BuildPayload{Slot: next}})
		}, 0},
	} {
		p := &Proposer{builder: new(payloadBuilder), forwarder: &forwarder{now: time.Now},
			forwarded: newForwardedTransactions()}
		builder := &greedyBuilder{txs: sized(nsPaid, 1, 100)}
		composer := testSpaceComposer(nil, builder, false)
		composer.past = &p.past
		c.event(p)
		if _, _, err := composer.Compose(t.Context(), &hotshot.BuildPayload{Slot: own}); err != nil ||
			builder.sales != c.sales {
			t.Errorf("the node %s: got %d sales and the error %v, want %d sales", name, builder.sales, err, c.sales)
		}
	}
}

func TestComposerBuysNothingAfterItsViewHasBeenProposed(t *testing.T) {
	c, request := composerWith(noBatches{}, &lyingBuyer{}), &hotshot.BuildPayload{Slot: types.Slot{View: 5}}
	if p, _, err := c.Compose(t.Context(), request); p == nil || p.bought == nil {
		t.Fatalf("nothing was bought for an open view: %v", err)
	}
	c.past.noteProposal(request.Slot)
	if p, _, err := c.Compose(t.Context(), request); p != nil || err != nil {
		t.Errorf("got %v and the error %v after the proposal, want no payload", p, err)
	}
}
