package proposer

import (
	"context"
	"fmt"
	"slices"
	"time"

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
	// largeTurn is the interval, in views, at which the free part is enlarged to hold a transaction of the largest
	// size.
	largeTurn = 8
	// shareBytes is about how many bytes a leader uploads for each byte of a payload that it sends in shares.
	shareBytes = 3
)

// spaceComposer builds the payloads that contain duty transactions or paid bundles, and leaves all others to the
// embedded composer (docs/adr/0022-data-fees.md). It fills a payload in this order:
//
//  1. The free part: duty transactions, then certified batches, then other pending transactions.
//  2. The bundles for which a builder pays. The builder is shown the free part, but cannot change what it contains.
//  3. More free transactions, in the space that was not sold.
//
// Because of step 3, a payload only omits a certified transaction if it is full, as Rule R7(c) requires. On slow links
// the payload is smaller than that, so it is only built in the builders' turn while batches are pending.
type spaceComposer struct {
	*payloadComposer
	seller  Seller // Nil if this node sells no space.
	duties  *dutyQueues
	largest int // The size of the largest transaction that the chain allows.
	// links reports whether the links to other operators are slow, and the uplink's bytes per second, or 0 if unknown.
	links       func() (slow bool, uplink int)
	viewTimeout time.Duration

	// The last sale. A payload can be built more than once for a view, and the builder has already paid.
	soldSlot types.Slot
	sold     []builders.SoldBundle
}

// Compose implements Composer.
func (c *spaceComposer) Compose(ctx context.Context, r *hotshot.BuildPayload) (*Payload, bool, error) {
	duties, selling := c.duties.pending(), c.seller != nil && r.Slot.Era.Steady() && !c.past.has(r.Slot)
	if len(duties) == 0 && !selling {
		return c.payloadComposer.Compose(ctx, r)
	}
	limit, slow := c.uploadLimit()
	byReference := slow && c.batches.Bytes() > 0
	if byReference && !isBuildersTurn(r.Slot) {
		return c.payloadComposer.Compose(ctx, r)
	}
	ancestors, known, err := c.ancestors(ctx, r.Undecided)
	if err != nil || !known {
		return nil, false, err
	}
	d := newDraft(c.payloadComposer, r.Slot, ancestors, limit)
	overdue, err := c.addDuties(d, duties)
	if err != nil {
		return nil, false, err
	}
	var sold []builders.SoldBundle
	if selling {
		if sold, err = c.sell(ctx, r, d, byReference); err != nil {
			return nil, false, err
		}
	}
	if len(sold) == 0 && !overdue {
		// On slow links, a duty transaction that is not overdue is ordered at less cost with its batch.
		if d.duties == 0 || byReference {
			d.release()
			return c.payloadComposer.Compose(ctx, r)
		}
		if isBuildersTurn(r.Slot) {
			if bought := c.buyPayload(ctx, r, ancestors); bought != nil {
				d.release()
				return bought, true, nil
			}
		}
	}
	p, err := d.finish(sold, byReference)
	return p, true, err
}

// uploadLimit returns the size limit for a payload that this node sends in shares. On slow links, the upload may take
// an eighth of the view timeout, because it shares the uplink with the pieces of batches.
func (c *spaceComposer) uploadLimit() (limit int, slow bool) {
	slow, uplink := c.links()
	if !slow || uplink == 0 {
		return c.limit, slow
	}
	return min(c.limit, int(float64(uplink)*c.viewTimeout.Seconds()/8/shareBytes)), true
}

// addDuties adds the duty transactions that are not ordered yet, up to their part of the payload. It reports whether
// one of them has been pending for half a view timeout.
func (c *spaceComposer) addDuties(d *draft, duties []*duty) (overdue bool, err error) {
	hashes := make([]types.Hash, len(duties))
	for i, duty := range duties {
		hashes[i] = duty.hash
	}
	decided, err := c.batches.Ordered(nil, hashes)
	if err != nil {
		return false, err
	}
	ordered, err := c.batches.Ordered(d.ancestors, hashes)
	if err != nil {
		return false, err
	}
	final := map[types.Hash]bool{}
	for i, duty := range duties {
		final[duty.hash] = decided[i]
		if !ordered[i] && d.size()+duty.tx.Size() <= d.limit/dutyPart && d.addFree(duty.tx, duty.hash) {
			overdue = overdue || c.duties.now().Sub(duty.at) >= c.viewTimeout/2
		}
	}
	c.duties.drop(final)
	d.duties = len(d.txs)
	return overdue, nil
}

// sell fills the free part, and offers the rest of the payload to builders.
func (c *spaceComposer) sell(ctx context.Context, r *hotshot.BuildPayload, d *draft,
	byReference bool) ([]builders.SoldBundle, error) {
	unsold := c.soldSlot != r.Slot || len(c.sold) == 0
	if byReference && unsold {
		limit := c.saleLimit(d.limit) // The duty transactions still fit.
		d.limit, d.capacity = limit, limit-d.size()
	}
	free := d.size() + d.limit/freePart
	switch {
	case byReference:
		free = d.limit / turnFreePart
	case followsBoughtPayload(r): // That block had no free part, so this one makes up for it.
		free = d.limit
	}
	if r.Slot.View%largeTurn == 1 { // Otherwise, paid data could keep a large transaction out forever.
		free = min(d.limit, max(free, d.size()+c.largest))
	}
	if err := d.fillFreePart(free); err != nil {
		return nil, err
	}
	if unsold {
		c.soldSlot = r.Slot
		c.sold = c.seller.SellSpace(ctx, &builders.Space{Slot: r.Slot, Height: r.Height, Room: d.capacity,
			Pending: d.txs[d.duties:], Hashes: d.hashes[d.duties:], Excluded: d.excluded})
	}
	return c.sold, nil
}

// followsBoughtPayload reports whether a builder has supplied the whole payload of the parent block.
func followsBoughtPayload(r *hotshot.BuildPayload) bool {
	return slices.ContainsFunc(r.Undecided, func(b hotshot.Store) bool {
		return b.Hash == r.Parent && b.Block.Header.FeeGwei != 0
	})
}

// draft is a payload that spaceComposer is building.
type draft struct {
	payloadPacker
	sources   *payloadComposer
	slot      types.Slot
	ancestors []types.Hash
	limit     int
	duties    int          // The number of duty transactions, which are the first in txs.
	taken     []types.Hash // The transactions that were taken from the pool.
	reserved  int          // The number of namespaces and transactions that is kept for paid bundles.
	certified bool         // Set if the payload has transactions from certified batches.
}

func newDraft(sources *payloadComposer, slot types.Slot, ancestors []types.Hash, limit int) *draft {
	return &draft{sources: sources, slot: slot, ancestors: ancestors, limit: limit, reserved: builders.MaxSold,
		payloadPacker: payloadPacker{capacity: limit, rows: map[types.NamespaceID]bool{}, seen: map[types.Hash]bool{}}}
}

func (d *draft) size() int { return d.limit - d.capacity }

// addFree adds an unpaid transaction if it fits, and reports whether the payload now contains it.
func (d *draft) addFree(tx payload.Transaction, hash types.Hash) bool {
	if len(d.txs) < payload.MaxTransactions-d.reserved &&
		(d.rows[tx.Namespace] || len(d.rows) < types.MaxNamespaces-d.reserved) {
		d.add(tx, hash)
	}
	return d.seen[hash]
}

// addAll adds transactions until the payload has limit bytes. If one does not fit, it skips the later ones of the same
// namespace, so that they stay in order.
func (d *draft) addAll(txs []payload.Transaction, hashes []types.Hash, limit int) {
	stopped := map[types.NamespaceID]bool{}
	for i, tx := range txs {
		if !d.seen[hashes[i]] && !stopped[tx.Namespace] {
			stopped[tx.Namespace] = d.size()+tx.Size() > limit || !d.addFree(tx, hashes[i])
		}
	}
}

// addCertified selects up to budget bytes from certified batches, and adds them until the payload has limit bytes.
func (d *draft) addCertified(budget, limit int) error {
	certified, _, err := d.sources.batches.Propose(d.ancestors, budget)
	if certified != nil && err == nil {
		d.certified = true
		d.addAll(slices.Collect(payload.All(certified.Data, certified.Table)), certified.Txs, limit)
	}
	return err
}

// addPending adds transactions from the pool, and then the forwarded ones, until the payload has limit bytes.
func (d *draft) addPending(forwarded []payload.Transaction, forwardedHashes []types.Hash, limit int) error {
	left := limit - d.size()
	txs, hashes := d.sources.pool.take(d.slot, max(left-totalSize(forwarded), left/2))
	d.taken = append(d.taken, hashes...)
	txs, hashes = append(txs, forwarded...), append(hashes, forwardedHashes...)
	ordered, err := d.sources.batches.Ordered(d.ancestors, hashes)
	if err != nil {
		return err
	}
	kept := 0
	for i := range txs {
		if !ordered[i] {
			txs[kept], hashes[kept] = txs[i], hashes[i]
			kept++
		}
	}
	d.addAll(txs[:kept], hashes[:kept], limit)
	return nil
}

// fillFreePart adds unpaid transactions until the payload has free bytes.
func (d *draft) fillFreePart(free int) error {
	if err := d.addCertified(free-d.size(), free); err != nil {
		return err
	}
	txs, hashes := d.sources.forwarded.peek(d.slot)
	return d.addPending(txs, hashes, free)
}

// release returns the draft's transactions to the pool.
func (d *draft) release() {
	if len(d.taken) > 0 {
		d.sources.pool.release(d.slot, d.taken)
	}
}

// excluded reports for each transaction whether a bundle may not contain it, because it is already ordered or is a duty
// transaction.
func (d *draft) excluded(hashes []types.Hash) ([]bool, error) {
	out, err := d.sources.batches.Ordered(d.ancestors, hashes)
	if err != nil {
		return nil, err
	}
	duties := make(map[types.Hash]bool, d.duties)
	for _, h := range d.hashes[:d.duties] {
		duties[h] = true
	}
	for i, h := range hashes {
		out[i] = out[i] || duties[h]
	}
	return out, nil
}

// addBundles adds the bundles that fit completely, and returns the hashes of their transactions in order.
func (d *draft) addBundles(sold []builders.SoldBundle) (order []types.Hash, err error) {
	for _, b := range sold {
		order = append(order, b.Hashes...)
	}
	excluded, err := d.excluded(order) // The parent block may have changed since the sale.
	if err != nil {
		return nil, err
	}
	order = order[:0]
	for _, b := range sold {
		size, usable := 0, !slices.Contains(excluded[:len(b.Hashes)], true)
		excluded = excluded[len(b.Hashes):]
		for i, tx := range b.Transactions {
			if !d.seen[b.Hashes[i]] {
				size += tx.Size()
			}
		}
		if usable && size <= d.capacity {
			for i, tx := range b.Transactions {
				d.add(tx, b.Hashes[i])
			}
			order = append(order, b.Hashes...)
		}
	}
	return order, nil
}

// finish adds the sold bundles, fills the remaining space with unpaid transactions, and returns the payload. Within
// each namespace, duty transactions come first, and then the bundles. It returns nil if the payload is empty. If
// byReference is set, it adds no further batches, because the next leader can order them without uploading them.
func (d *draft) finish(sold []builders.SoldBundle, byReference bool) (*Payload, error) {
	free := d.size()
	bundled, err := d.addBundles(sold)
	if err != nil {
		return nil, err
	}
	d.reserved = 0
	if d.capacity > 0 && !byReference { // The selection repeats the certified transactions of the free part.
		if err := d.addCertified(d.capacity+free, d.limit); err != nil {
			return nil, err
		}
	}
	forwarded, forwardedHashes := d.sources.forwarded.take(d.slot)
	if err := d.addPending(forwarded, forwardedHashes, d.limit); err != nil {
		return nil, err
	}
	if len(d.txs) == 0 {
		d.sources.forwarded.reopenSlot(d.slot)
		return nil, nil //nolint:nilnil // There is nothing to order.
	}
	txs, hashes := d.inOrder(slices.Concat(d.hashes[:d.duties], bundled, d.hashes))
	data, table, hashes, err := payload.BuildHashed(txs, hashes, d.limit)
	if err != nil {
		return nil, fmt.Errorf("build payload: %w", err)
	}
	return &Payload{data: data, table: table, txs: hashes, moreBatches: d.certified}, nil
}

// inOrder returns the draft's transactions, sorted by the first occurrence of their hashes in order.
func (d *draft) inOrder(order []types.Hash) (txs []payload.Transaction, hashes []types.Hash) {
	left := make(map[types.Hash]payload.Transaction, len(d.txs))
	for i, h := range d.hashes {
		left[h] = d.txs[i]
	}
	for _, h := range order {
		if tx, ok := left[h]; ok {
			txs, hashes = append(txs, tx), append(hashes, h)
			delete(left, h)
		}
	}
	return txs, hashes
}

// peek returns the transactions that have been forwarded for a view so far. The caller must not modify them.
func (f *forwardedTransactions) peek(slot types.Slot) ([]payload.Transaction, []types.Hash) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if list := f.bySlot[slot]; list != nil {
		return list.txs, list.hashes
	}
	return nil, nil
}

// newSpaceComposer returns the composer that adds duty transactions and paid bundles to the payloads of p.own.
func (p *Proposer) newSpaceComposer() *spaceComposer {
	exchange := p.cfg.Batches
	return &spaceComposer{payloadComposer: p.own, seller: p.cfg.Seller, duties: p.duties,
		viewTimeout: p.cfg.ViewTimeout,
		largest:     int(p.cfg.Params.MaxPayload / hotshot.FullPart),
		links: func() (bool, int) {
			if !exchange.TwoHops() {
				return false, 0
			}
			return true, exchange.Peers().Uplink()
		}}
}
