package proposer

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/builders"
)

// Seller sells space in this node's blocks to builders. It is implemented by *builders.Buyer.
type Seller interface {
	// SellSpace returns the bundles for which a builder has paid, or nil if there are none.
	SellSpace(context.Context, *builders.Space) []builders.SoldBundle
}

const (
	// One in freePart bytes of a payload is kept for pending transactions, which include all reserved data.
	freePart = 2
	// turnFreePart replaces freePart if only the builders' turn is for sale, because batches have all other views.
	turnFreePart = 4
	dutyPart     = 8 // Duty transactions use at most one in this many bytes.
	// congestedPart is the factor by which a payload with paid data shrinks while batches fill the links.
	congestedPart = 3
)

// sale is what a builder has paid for in one view. The view's payload may be built again, and must then still have
// space for the bundles.
type sale struct {
	slot    types.Slot
	limit   int                 // The size limit of the payload at the time of the sale.
	duties  map[types.Hash]bool // The duty transactions that the payload had at that time.
	bundles []builders.SoldBundle
}

// isPaid reports whether a builder has already paid for space in this view.
func (d *draft) isPaid() bool { return d.c.sale.slot == d.request.Slot && len(d.c.sale.bundles) > 0 }

// sellSpace shows builders the free part of the payload, and offers them the rest (docs/adr/0022-data-fees.md). If one
// pays, it adds the bundles and then the free part. Otherwise, it leaves the draft unchanged.
func (d *draft) sellSpace(ctx context.Context) (*Payload, error) {
	c, slot, paid := d.c, d.request.Slot, d.isPaid()
	if !paid && (c.seller == nil || !d.isForSale() || !d.mayUpload()) {
		return nil, nil
	}
	limit := d.saleLimit()
	if paid {
		limit = max(d.limit, c.sale.limit)
	}
	free, taken, err := d.fillFreePart(d.freeBytes(limit))
	if err != nil {
		return nil, err
	}
	if !paid {
		sold := c.seller.SellSpace(ctx, &builders.Space{Slot: slot, Height: d.request.Height, Room: limit - free.size,
			Pending: free.txs[d.duties:], Hashes: free.hashes[d.duties:], Excluded: d.excluded})
		c.sale = sale{slot: slot, limit: limit, duties: maps.Clone(d.seen), bundles: sold}
	}
	if !d.isPaid() {
		if len(taken) > 0 {
			c.pool.release(slot, taken)
		}
		return nil, nil
	}
	d.limit, d.binding = limit, true
	err = d.addBundles()
	d.addAll(free.txs, free.hashes, limit, 0)
	d.paid = max(0, d.size-free.size)
	return nil, err
}

// isForSale reports whether a builder may be charged for the view. It rejects the claim for a view that has been
// decided, and would be banned for that. Builders do not work with hubs.
func (d *draft) isForSale() bool {
	return !d.hubs && d.request.Slot.Era.Steady() && !d.c.past.has(d.request.Slot)
}

// saleLimit returns the size limit for a payload with paid data. Its shares go before the pieces of batches, which
// carry all reserved data. On full links, those pieces cannot catch up before the builders' next turn. The links count
// as full if the pending batches are 1.5 times what this node can upload in time.
func (d *draft) saleLimit() int {
	if d.limit < d.c.limit && 2*d.c.batches.Bytes() > 3*d.limit {
		return d.limit / congestedPart
	}
	return d.limit
}

// freeBytes returns how much of a payload of limit bytes is not for sale, including the duty transactions.
func (d *draft) freeBytes(limit int) int {
	followsBought := slices.ContainsFunc(d.request.Undecided, func(b hotshot.Store) bool {
		return b.Hash == d.request.Parent && b.Block.Header.FeeGwei != 0
	})
	switch {
	case d.batching:
		return limit / turnFreePart
	case followsBought: // That block had no free part, so this one makes up for it.
		return limit
	case d.priority == largeFirst:
		return min(limit, d.size+max(limit/freePart, d.c.largest))
	default:
		return d.size + limit/freePart
	}
}

// fillFreePart returns a copy of the draft with up to limit bytes of batches and pending transactions, and the hashes
// of the pending transactions that it considered.
func (d *draft) fillFreePart(limit int) (free packer, taken []types.Hash, err error) {
	free = d.clone()
	addBatches := func() error {
		b, _, err := d.c.batches.ProposeIn(d.request.Slot.View, d.ancestors, limit-free.size)
		if b != nil {
			free.addAll(slices.Collect(payload.All(b.Data, b.Table)), b.Txs, limit, builders.MaxSold)
		}
		return err
	}
	addPending := func() error {
		pending, err := d.takePending(d.c.forwarded.peek(d.request.Slot), limit-free.size)
		free.addAll(pending.txs, pending.hashes, limit, builders.MaxSold)
		taken = pending.hashes
		return err
	}
	if d.priority == forwardedFirst && d.c.forwarded.has(d.request.Slot) {
		err = errors.Join(addPending(), addBatches())
	} else {
		err = errors.Join(addBatches(), addPending())
	}
	return free, taken, err
}

// excluded reports for each transaction whether a bundle may not contain it, because it is already ordered or is in the
// draft, which only has duty transactions before the sale.
func (d *draft) excluded(hashes []types.Hash) ([]bool, error) {
	out, err := d.c.batches.Ordered(d.ancestors, hashes)
	for i := range out {
		out[i] = out[i] || d.seen[hashes[i]]
	}
	return out, err
}

// addBundles adds the sold bundles that fit completely. The parent block may have changed since the sale.
func (d *draft) addBundles() error {
	for _, b := range d.c.sale.bundles {
		excluded, err := d.excluded(b.Hashes)
		if err != nil {
			return err
		}
		if !slices.Contains(excluded, true) && d.size+totalSize(b.Transactions) <= d.limit {
			d.addAll(b.Transactions, b.Hashes, d.limit, 0)
		}
	}
	return nil
}
