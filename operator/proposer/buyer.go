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

// Buyer buys payloads from external block builders. It is implemented by *builders.Buyer.
type Buyer interface {
	Buy(ctx context.Context, slot types.Slot, parent types.Hash, height types.Height, capacity int) (*builders.Purchase,
		error)
	// ReportMismatch reports that a purchased payload does not match its offer. Buy then skips that builder for a
	// while.
	ReportMismatch(*builders.Purchase)
	// NoteProposed and NoteDecided report a proposed and a decided block with a fee, which its builder owes.
	NoteProposed(*types.Header)
	NoteDecided(*types.Words)
	Run(ctx context.Context) error
}

// buyPayload returns the best payload that external builders offer, if it is their turn or if the view has no batches
// and no duty transactions. It returns nil if there is no offer, or if the payload repeats an ordered transaction.
func (d *draft) buyPayload(ctx context.Context) (*Payload, error) {
	c, r := d.c, d.request
	if c.buyer == nil || !d.isForSale() || d.binding ||
		d.priority != buildersFirst && (d.certified != nil || d.duties > 0) {
		return nil, nil
	}
	for _, b := range r.Undecided {
		if h := &b.Block.Header; h.FeeGwei != 0 {
			c.buyer.NoteProposed(h)
		}
	}
	limit := c.limit
	if d.batching { // The batches wait for as long as the upload takes.
		limit = d.saleLimit()
	}
	p, err := c.buyer.Buy(ctx, r.Slot, r.Parent, r.Height, limit)
	if err != nil {
		return nil, nil // The buyer has logged the cause. This node builds its own payload instead.
	}
	txs := payload.HashAll(p.Payload, p.Namespaces)
	if ordered, err := c.batches.Ordered(d.ancestors, txs); err != nil || slices.Contains(ordered, true) {
		return nil, err
	}
	return &Payload{data: p.Payload, table: p.Namespaces, txs: txs, bought: p}, nil
}

// NoteDecided implements Composer.
func (c *payloadComposer) NoteDecided(w *types.Words) {
	if c.buyer != nil && w.Header.FeeGwei != 0 {
		c.buyer.NoteDecided(w)
	}
}

// feeLookBack is how far back a starting node searches for builder fees that may be unsettled.
const feeLookBack = time.Hour

// runBuyer tells the client for external block builders which fees recently decided blocks carry, and then runs that
// client.
func (c *payloadComposer) runBuyer(ctx context.Context, disk *store.Store, now time.Time) error {
	for h := disk.Tip().Height; h > 0; h-- {
		b, err := disk.BlockAt(h)
		if errors.Is(err, store.ErrNotFound) || err == nil && time.UnixMilli(int64(b.Header.TimestampMs)).
			Before(now.Add(-feeLookBack)) {
			break
		}
		if err != nil {
			return fmt.Errorf("read recent builder fees: %w", err)
		}
		c.NoteDecided(&b.Words)
	}
	return c.buyer.Run(ctx)
}

// MatchesOffer implements Composer. The escrow contract only charges a builder for the payload commitment that it
// offered, so a builder that delivers a different payload would get its block for free.
func (c *payloadComposer) MatchesOffer(d *Payload, commitment types.Hash) bool {
	if d.bought == nil || d.bought.Offer.Payload == commitment {
		return true
	}
	c.buyer.ReportMismatch(d.bought)
	return false
}

// fee returns the header's fee information, which is empty unless the payload was bought.
func (p *Payload) fee() hotshot.Fee {
	if p.bought == nil {
		return hotshot.Fee{}
	}
	o := &p.bought.Offer
	return hotshot.Fee{Account: o.Account, Gwei: o.FeeGwei, Signature: &o.Signature}
}
