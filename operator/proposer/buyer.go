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

// buildersTurn is the interval, in views, at which leaders ask builders even though certified batches are pending.
const buildersTurn = 4

// isBuildersTurn reports whether a builder may have a view although certified batches are pending. The batches then
// wait for one more view, which is far less than counts as censorship (Rule R7(c)).
func isBuildersTurn(s types.Slot) bool { return s.View%buildersTurn == 0 }

// congestedPart is the factor by which a payload with paid data shrinks while batches fill the links.
const congestedPart = 3

// saleLimit returns the size limit for a payload with paid data, given the size that this node can upload in time. Its
// shares go before the pieces of batches, which carry all reserved data. On full links, those pieces cannot catch up
// before the builders' next turn. The links count as full if the pending batches are 1.5 times that size.
func (c *payloadComposer) saleLimit(upload int) int {
	if upload < c.limit && 2*c.batches.Bytes() > 3*upload {
		return upload / congestedPart
	}
	return upload
}

// buyPayload buys the best payload that external builders offer. It returns nil if there is none, or if the payload
// repeats a transaction from an ancestor.
func (c *payloadComposer) buyPayload(ctx context.Context, r *hotshot.BuildPayload,
	ancestorHashes []types.Hash) *Payload {
	// A builder rejects the claim for a view that has been decided, and would be banned for that.
	if c.buyer == nil || !r.Slot.Era.Steady() || c.past.has(r.Slot) {
		return nil
	}
	for _, b := range r.Undecided {
		if h := &b.Block.Header; h.FeeGwei != 0 {
			c.buyer.NoteProposed(h)
		}
	}
	limit := c.limit
	if c.shareLimit != nil && c.batches.Bytes() > 0 { // The batches wait for as long as the upload takes.
		limit, _ = c.shareLimit()
		limit = c.saleLimit(limit)
	}
	p, err := c.buyer.Buy(ctx, r.Slot, r.Parent, r.Height, limit)
	if err != nil {
		return nil // The buyer has logged the cause. This node builds its own payload instead.
	}
	txs := payload.HashAll(p.Payload, p.Namespaces)
	if ordered, err := c.batches.Ordered(ancestorHashes, txs); err != nil || slices.Contains(ordered, true) {
		return nil
	}
	return &Payload{data: p.Payload, table: p.Namespaces, txs: txs, bought: p}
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
