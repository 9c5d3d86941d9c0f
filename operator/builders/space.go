package builders

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/client/bundles"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

const (
	// maxLosses is the number of consecutive paid sales that a leader may fail to include. The builder then makes it no
	// offers for ignoreTime. This limits what a leader can gain by taking vouchers without including the bundles.
	maxLosses  = 2
	ignoreTime = 10 * time.Minute
	// offersPerRank is the number of unsuccessful offers after which a bundle is offered after newer ones. Leaders
	// never accept a bundle with an old transaction, and such a bundle must not fill every offer.
	offersPerRank = 4
)

// errRequest means that a leader's request is malformed.
var errRequest = errors.New("invalid request")

// spaceOffer is the offer that a builder has made to the leader of a view.
type spaceOffer struct {
	leader  types.Address
	bundles map[types.Hash]*trackedBundle
	fees    map[types.Hash]uint64 // The fee of each offered bundle.
	listed  map[types.Hash]bool
	before  uint64           // The total that the leader had received before the sale.
	sold    []*trackedBundle // The bundles for which the builder has paid.
}

// OfferSpace returns the bundles for which the builder would pay the leader of a slot. The error wraps ErrProof if the
// caller is not that leader.
func (b *Builder) OfferSpace(r *SpaceRequest) (SpaceOffer, error) {
	pay := b.cfg.Payments
	if pay == nil {
		return SpaceOffer{}, ErrNoVouchers
	}
	if len(r.Pending) > maxListed || r.GweiPerKiB > bundles.MaxGweiPerKiB {
		return SpaceOffer{}, fmt.Errorf("%w: the list or the price exceeds its limit", errRequest)
	}
	_, leader, err := b.authenticate(r.Slot.slot(), r.Proof, r.challenge())
	if err != nil {
		return SpaceOffer{}, err
	}
	if own := pay.Payer.Contract(); r.Contract != own {
		return SpaceOffer{}, fmt.Errorf("%w: the builder pays with vouchers of the contract %s, not %s", errRequest,
			own.Address, r.Contract.Address)
	}
	var fetch []int
	for i, l := range r.Pending {
		if l.Payload != nil && (payload.Transaction{Namespace: l.Namespace, Data: l.Payload}).Hash() != l.Hash {
			return SpaceOffer{}, fmt.Errorf("%w: the data of %s does not match its hash", errRequest, l.Hash)
		}
		if pay.Fetch && !r.Fetched {
			fetch = append(fetch, i)
		}
	}
	if len(fetch) > 0 {
		return SpaceOffer{Fetch: fetch, Account: b.cfg.Account.Address()}, nil
	}
	list := PendingList{Height: r.Height, Transactions: r.Pending}
	if pay.Inspect != nil {
		pay.Inspect(list)
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.bids.pending = list
	b.bids.space.note(leader, min(r.Room, b.cfg.MaxBytes), b.cfg.Now())
	return b.makeSpaceOffer(r, leader), nil
}

// Pending returns the last list of pending transactions that a leader has sent.
func (b *Builder) Pending() PendingList {
	b.mu.Lock()
	defer b.mu.Unlock()
	return PendingList{b.bids.pending.Height, append([]Listed{}, b.bids.pending.Transactions...)}
}

// makeSpaceOffer selects the bundles whose bids cover the leader's price, highest bid per byte first. The caller must
// hold mu.
func (b *Builder) makeSpaceOffer(r *SpaceRequest, leader types.Address) SpaceOffer {
	out := SpaceOffer{Account: b.cfg.Account.Address(), Bundles: []OfferedBundle{},
		Payload: b.pool.Ready() > 0 || len(b.bundles) > 0 || len(b.offered) > 0}
	record := cmp.Or(b.bids.leaders[leader], &leaderRecord{})
	record.gweiPerKiB, record.seen, b.bids.leaders[leader] = r.GweiPerKiB, b.cfg.Now(), record
	slot := r.Slot.slot()
	before := b.bids.offers[slot]
	if b.cfg.Now().Before(record.ignoredUntil) || before != nil && len(before.sold) > 0 {
		return out
	}
	offer := &spaceOffer{leader: leader, bundles: map[types.Hash]*trackedBundle{},
		fees: map[types.Hash]uint64{}, listed: map[types.Hash]bool{}}
	for _, l := range r.Pending {
		offer.listed[l.Hash] = true
	}
	room, used := min(r.Room, b.cfg.MaxBytes), map[types.Hash]bool{}
	budget := b.cfg.Payments.Limit.left()
	for _, t := range b.candidates(r.Height) {
		hashes := t.bundle.Hashes()
		size, fee := totalSize(offer.unlisted(t)), b.cfg.Payments.fee(t.BidGwei)
		if size > room || fee > budget || fee < bundles.Cost(r.GweiPerKiB, size) || len(used)+len(hashes) > MaxSold ||
			slices.ContainsFunc(hashes, func(h types.Hash) bool { return used[h] }) {
			continue
		}
		for _, h := range hashes {
			used[h] = true
		}
		if before == nil {
			t.offers++
		}
		room, budget, offer.bundles[t.id], offer.fees[t.id] = room-size, budget-fee, t, fee
		out.Bundles = append(out.Bundles, OfferedBundle{ID: t.id, Transactions: hashes, Size: size, FeeGwei: fee})
	}
	if len(out.Bundles) > 0 {
		b.bids.offers[slot] = offer
	}
	return out
}

// candidates returns the pending bundles with a bid that a block may include, best first. The caller must hold mu.
func (b *Builder) candidates(height types.Height) (list []*trackedBundle) {
	for _, t := range b.tracker.open {
		if t.BidGwei > 0 && t.State == bundles.Pending && t.Until >= height {
			list = append(list, t)
		}
	}
	slices.SortFunc(list, func(x, y *trackedBundle) int {
		return cmp.Or(cmp.Compare(x.offers/offersPerRank, y.offers/offersPerRank),
			cmp.Compare(y.perByte(), x.perByte()),
			cmp.Compare(x.sequence, y.sequence))
	})
	return list
}

// unlisted returns the transactions of a bundle that the leader has not listed, and that must therefore be paid for.
func (o *spaceOffer) unlisted(t *trackedBundle) (txs []payload.Transaction) {
	for i, h := range t.bundle.Hashes() {
		if !o.listed[h] {
			txs = append(txs, t.bundle.Transactions[i])
		}
	}
	return txs
}

func totalSize(txs []payload.Transaction) (sum int) {
	for _, tx := range txs {
		sum += tx.Size()
	}
	return sum
}

// ClaimSpace returns the data of offered bundles to the slot's leader, with a voucher for their fees. It does so once
// for each slot. The error wraps ErrProof if the caller is not the leader, and ErrUnknown if there is no such offer.
func (b *Builder) ClaimSpace(c *SpaceClaim) (d SpaceDelivery, err error) {
	if b.cfg.Payments == nil {
		return d, ErrNoVouchers
	}
	slot := c.Slot.slot()
	_, leader, err := b.authenticate(slot, c.Proof, c.challenge())
	if err != nil {
		return d, err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	offer := b.bids.offers[slot]
	if offer == nil || offer.leader != leader || len(offer.sold) > 0 || len(c.Bundles) == 0 {
		return d, fmt.Errorf("%w: no unclaimed bundles for %s", ErrUnknown, slot)
	}
	if b.bids.leaders[leader].noteTotal(c.Received.TotalGwei, b.cfg.Now()) {
		return d, fmt.Errorf("%w: this operator has repeatedly omitted bundles that it was paid for", ErrUnknown)
	}
	var sold []*trackedBundle
	var total uint64
	for _, id := range c.Bundles {
		// A bundle that was sold to another leader or has ended since the offer is still delivered. The leader would
		// otherwise ban this builder.
		t := offer.bundles[id]
		if t == nil || slices.Contains(sold, t) {
			return SpaceDelivery{}, fmt.Errorf("%w: the bundle %s was not offered for %s", ErrUnknown, id, slot)
		}
		sold, total = append(sold, t), total+offer.fees[id]
		for _, tx := range offer.unlisted(t) {
			d.Transactions = append(d.Transactions, Transaction{tx.Namespace, tx.Data})
		}
	}
	if d.Voucher, err = b.cfg.Payments.pay(leader, c.Received, total); err != nil {
		return SpaceDelivery{}, err
	}
	offer.sold, offer.before = sold, c.Received.TotalGwei
	for _, t := range sold {
		if t.State == bundles.Pending {
			t.State, t.paidFor, t.offers = bundles.Sold, true, 0
		}
	}
	return d, nil
}

// settleSales forgets the offers up to a finalized slot. Bundles that were paid for but not included become pending
// again. The caller must hold mu.
func (b *Builder) settleSales(final types.Slot) {
	for slot, offer := range b.bids.offers {
		if slot.Rank().Compare(final.Rank()) > 0 {
			continue
		}
		delete(b.bids.offers, slot)
		lost := false
		for _, t := range offer.sold {
			if t.State == bundles.Sold {
				t.State, lost = bundles.Pending, true
			}
		}
		if record := b.bids.leaders[offer.leader]; record != nil && lost {
			record.omittedAt = &offer.before
		} else if record != nil && len(offer.sold) > 0 {
			record.losses = 0
		}
	}
}

// noteTotal processes the total that an operator reports in a claim, and returns true if the operator is now ignored.
// The record may be nil.
func (l *leaderRecord) noteTotal(totalGwei uint64, now time.Time) bool {
	if l == nil || l.omittedAt == nil {
		return false
	}
	if totalGwei > *l.omittedAt {
		l.losses++
	}
	if l.omittedAt = nil; l.losses < maxLosses {
		return false
	}
	l.losses, l.ignoredUntil = 0, now.Add(ignoreTime)
	return true
}
