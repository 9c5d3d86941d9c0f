package proposer

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/builders"
	"github.com/espresso-avs/espresso/operator/store"
)

// Buyer gets a payload from outside builders; *builders.Buyer is one.
type Buyer interface {
	Buy(ctx context.Context, slot types.Slot, parent types.Hash, height types.Height, room int) (*builders.Purchase,
		error)
	// ReportMismatch says that a purchase is not what was offered; Buy asks its builder no more for a while.
	ReportMismatch(*builders.Purchase)
	// NoteProposed and Sold tell of a proposal and of a decided block that name a fee: its builder owes it.
	NoteProposed(*types.Header)
	NoteDecided(*types.Words)
	Run(ctx context.Context) error
}

// buyPayload takes the best offer, unless it holds what a block below has already. Nothing is bought while certified
// transactions wait: they have waited long enough (Rule R7(c)), and a builder could leave them out.
func (o *payloadComposer) buyPayload(ctx context.Context, r *hotshot.BuildPayload,
	above []types.Hash) *Payload {
	if o.market == nil || !r.Slot.Era.Steady() {
		return nil
	}
	for _, b := range r.Undecided {
		if h := &b.Block.Header; h.FeeGwei != 0 {
			o.market.NoteProposed(h)
		}
	}
	p, err := o.market.Buy(ctx, r.Slot, r.Parent, r.Height, o.limit)
	if err != nil {
		return nil // the buyer has told why; this node has a payload of its own
	}
	txs := payload.HashAll(p.Payload, p.Namespaces)
	if ordered, err := o.batches.Ordered(above, txs); err != nil || slices.Contains(ordered, true) {
		return nil
	}
	return &Payload{data: p.Payload, table: p.Namespaces, txs: txs, bought: p}
}

// NoteDecided implements composer.
func (o *payloadComposer) NoteDecided(w *types.Words) {
	if o.market != nil && w.Header.FeeGwei != 0 {
		o.market.NoteDecided(w)
	}
}

// feeLookBack is how far back a node looks at its start for fees that may not be settled yet.
const feeLookBack = time.Hour

// runMarket tells the buyer what blocks before this start named, and lets it run.
func (o *payloadComposer) runMarket(ctx context.Context, disk *store.Store, now time.Time) error {
	for h := disk.Tip().Height; h > 0; h-- {
		b, err := disk.BlockAt(h)
		if errors.Is(err, store.ErrNotFound) || err == nil && time.UnixMilli(int64(b.Header.TimestampMs)).
			Before(now.Add(-feeLookBack)) {
			break
		}
		if err != nil {
			return fmt.Errorf("read which payloads were sold: %w", err)
		}
		o.NoteDecided(&b.Words)
	}
	return o.market.Run(ctx)
}

// MatchesOffer implements composer: a payload that nobody pays for is not proposed, or whoever offers one and shows
// another has its block for nothing.
func (o *payloadComposer) MatchesOffer(d *Payload, commitment types.Hash) bool {
	if d.bought == nil || d.bought.Offer.Payload == commitment {
		return true
	}
	o.market.ReportMismatch(d.bought)
	return false
}

// fee is what the header says of a payload that was bought.
func (d *Payload) fee() hotshot.Fee {
	if d.bought == nil {
		return hotshot.Fee{}
	}
	o := &d.bought.Offer
	return hotshot.Fee{Account: o.Account, Gwei: o.FeeGwei, Signature: &o.Signature}
}
