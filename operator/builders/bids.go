package builders

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/client/bundles"
	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

// These errors mean that a payer's credit is below its bid, and that the builder does not use vouchers.
var (
	ErrCredit     = errors.New("the credit does not cover the bid")
	ErrNoVouchers = errors.New("this builder does not use vouchers")
)

// priceLifetime is how long a builder reports the price of a leader that has made no further request.
const priceLifetime = time.Hour

// Payments holds what a builder needs to accept bids from submitters, and to pay leaders for space.
type Payments struct {
	Payer         *vouchers.Payer // It must use the builder's account.
	Payee         *vouchers.Payee
	MarginPercent uint64 // The part of each bid that the builder keeps. It must be below 100.
	Fetch         bool   // Whether the builder fetches the data of the transactions that leaders list.
	// Inspect, if set, is called with a leader's list before the builder makes its offer. It may add bundles that
	// contain listed transactions, and must return well within the leader's timeout.
	Inspect func(PendingList)
	// Limit must use Payer. If it is nil, a dishonest submitter can make the builder lose its whole deposit.
	Limit *LossLimit
}

// fee returns the part of a bid that the builder offers to a leader.
func (p *Payments) fee(bidGwei uint64) uint64 { return bidGwei - bidGwei*p.MarginPercent/100 }

// pay returns a voucher for a leader.
func (p *Payments) pay(leader types.Address, has vouchers.Received, gwei uint64) (*vouchers.Voucher, error) {
	if p.Limit == nil {
		return p.Payer.Pay(leader, has, gwei)
	}
	return p.Limit.pay(leader, has, gwei)
}

// bidState holds the bundles with bids, and the trades with leaders. The Builder's mutex guards it.
type bidState struct {
	count, bytes int // The number and the size of the open bundles with a bid.
	sequence     uint64
	reserved     map[types.Address]uint64 // The sum of each payer's open bids.
	offers       map[types.Slot]*spaceOffer
	leaders      map[types.Address]*leaderRecord
	pending      PendingList
	space        spaceRecords
	isOperator   bool // See NoteTable.
}

// leaderRecord is what a builder knows about an operator that requests offers.
type leaderRecord struct {
	gweiPerKiB uint64
	seen       time.Time
	losses     int // The number of consecutive sales for which the operator was paid, but omitted the bundles.
	// omittedAt is the operator's total before its last sale, if the bundles of that sale were omitted. The sale only
	// counts as a loss if the operator later reports a higher total, because the voucher may not have arrived.
	omittedAt    *uint64
	ignoredUntil time.Time // Until then, the operator gets no offers.
}

func newBidState() bidState {
	return bidState{reserved: map[types.Address]uint64{}, offers: map[types.Slot]*spaceOffer{},
		leaders: map[types.Address]*leaderRecord{}}
}

// AddBid stores the voucher of a submission, and adds its bundle. Repeating a submission has no further effect. The
// error wraps market.ErrBundle if the bundle is invalid, too large or expired, ErrCredit or an error of package
// vouchers if the bid is not paid, and ErrFull if there is no capacity.
func (b *Builder) AddBid(ctx context.Context, s *bundles.Submission) (bundles.Receipt, error) {
	pay := b.cfg.Payments
	if pay == nil {
		return bundles.Receipt{}, ErrNoVouchers
	}
	bundle := &market.Bundle{Until: s.Until}
	for _, tx := range s.Transactions {
		bundle.Transactions = append(bundle.Transactions,
			payload.Transaction{Namespace: tx.Namespace, Data: tx.Payload})
	}
	if err := b.checkBid(bundle, s); err != nil {
		return bundles.Receipt{}, err
	}
	if s.Voucher != nil {
		if err := pay.Payee.Accept(ctx, s.Payer, s.Voucher); err != nil {
			return bundles.Receipt{}, err
		}
	}
	record, err := pay.Payee.Record(ctx, s.Payer)
	if err != nil {
		return bundles.Receipt{}, err
	}
	if err := pay.Payee.Covers(ctx, s.Payer, record.TotalGwei); err != nil {
		return bundles.Receipt{}, err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if err := b.reserve(bundle, s); err != nil {
		return bundles.Receipt{}, err
	}
	return bundles.Receipt{Hash: bundle.ID(), Account: b.accountOf(s.Payer)}, nil
}

// checkBid validates a submission before its voucher is accepted.
func (b *Builder) checkBid(bundle *market.Bundle, s *bundles.Submission) error {
	if err := b.checkBundle(bundle); err != nil {
		return err
	}
	if s.BidGwei == 0 || s.BidGwei > vouchers.MaxGwei {
		return fmt.Errorf("%w: bid_gwei must be between 1 and %d", market.ErrBundle, uint64(vouchers.MaxGwei))
	}
	if pay := b.cfg.Payments; pay.Limit != nil && pay.fee(s.BidGwei) > pay.Limit.maxGwei {
		return fmt.Errorf("%w: the bid exceeds this builder's loss limit of %d gwei", market.ErrBundle,
			pay.Limit.maxGwei)
	}
	digest := bundles.BidDigest(b.cfg.Payments.Payer.Contract(), b.cfg.Account.Address(), bundle.ID(), s.BidGwei)
	if signer, err := market.Recover(digest, s.Signature); err != nil || signer != s.Payer {
		return fmt.Errorf("%w: the payer %s did not sign this bid", market.ErrBundle, s.Payer)
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if s.Voucher != nil && b.bids.isOperator {
		return fmt.Errorf("%w, because its account %s is also an operator; run the builder with a different account",
			ErrNoVouchers, b.cfg.Account.Address())
	}
	return cmp.Or(b.checkHeight(bundle), b.checkSpace(bundle))
}

// NoteTable stops accepting vouchers if the builder's account is in a stake table. That operator's node has its own
// record of the same running totals, so one voucher would pay both. Call it at startup. NoteDecided checks the later
// tables.
func (b *Builder) NoteTable(com *committee.Committee) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.noteTable(com)
}

func (b *Builder) noteTable(com *committee.Committee) {
	if b.cfg.Payments != nil && !b.bids.isOperator {
		_, b.bids.isOperator = com.Index(b.cfg.Account.Address())
	}
}

// checkHeight rejects a bundle with a bid that has expired, or is valid for too long. The limit ensures that a builder
// still knows the block that included a bundle if someone submits it again. The caller must hold mu.
func (b *Builder) checkHeight(bundle *market.Bundle) error {
	switch {
	case bundle.Until <= b.height:
		return fmt.Errorf("%w: it has expired: until is %d, but block %d is already final", market.ErrBundle,
			bundle.Until, b.height)
	case bundle.Until-b.height > bundles.MaxBlocks:
		return fmt.Errorf("%w: until is %d, which is more than %d blocks after the final block %d", market.ErrBundle,
			bundle.Until, bundles.MaxBlocks, b.height)
	}
	return nil
}

// reserve adds a bundle, and sets its bid aside from the payer's credit. The caller must hold mu.
func (b *Builder) reserve(bundle *market.Bundle, s *bundles.Submission) error {
	id := bundle.ID()
	if t := b.tracker.open[id]; t != nil {
		if t.payer == s.Payer && t.BidGwei == s.BidGwei {
			return nil
		}
		return fmt.Errorf("%w: it is already pending with a bid of %d gwei; change until to bid again",
			market.ErrBundle, t.BidGwei)
	}
	if err := b.checkHeight(bundle); err != nil {
		return err
	}
	if b.decided(bundle) {
		return fmt.Errorf("%w: one of its transactions is already final", market.ErrBundle)
	}
	if credit := b.accountOf(s.Payer).CreditGwei; credit < s.BidGwei {
		return fmt.Errorf("%w: the credit is %d gwei, and the bid is %d gwei", ErrCredit, credit, s.BidGwei)
	}
	if err := b.makeRoom(bundle.Size(), s.BidGwei); err != nil {
		return err
	}
	t := b.tracker.add(id, bundle)
	b.bids.sequence++
	t.BidGwei, t.payer, t.sequence = s.BidGwei, s.Payer, b.bids.sequence
	b.bids.count, b.bids.bytes = b.bids.count+1, b.bids.bytes+bundle.Size()
	b.bids.reserved[s.Payer] += s.BidGwei
	return nil
}

// makeRoom evicts pending bundles that bid less per byte than a new one, until the new one fits. Otherwise, bids that
// are too low for any leader could fill the pool at no cost. The caller must hold mu.
func (b *Builder) makeRoom(size int, gwei uint64) error {
	for b.bids.count >= b.cfg.Bundles || b.bids.bytes+size > b.cfg.Pool.Bytes {
		var lowest *trackedBundle
		for _, t := range b.tracker.open {
			if t.BidGwei > 0 && t.State == bundles.Pending && (lowest == nil || t.perByte() < lowest.perByte()) {
				lowest = t
			}
		}
		if lowest == nil || lowest.perByte() >= float64(gwei)/float64(size) {
			return fmt.Errorf("%w: %d bundles with at least this bid are pending", ErrFull, b.bids.count)
		}
		b.finishBundle(lowest, bundles.Outbid)
	}
	return nil
}

func (t *trackedBundle) perByte() float64 { return float64(t.BidGwei) / float64(t.bundle.Size()) }

// finishBundle records a bundle's final state, and releases its bid. The caller must hold mu.
func (b *Builder) finishBundle(t *trackedBundle, state bundles.State) {
	b.tracker.finish(t, state)
	if t.BidGwei == 0 {
		return
	}
	b.bids.count, b.bids.bytes = b.bids.count-1, b.bids.bytes-t.bundle.Size()
	if b.bids.reserved[t.payer] -= t.BidGwei; b.bids.reserved[t.payer] == 0 {
		delete(b.bids.reserved, t.payer)
	}
}

// charge deducts amounts from the payers' credit. The caller must hold mu, so that the credit is not used in between.
func (b *Builder) charge(amounts map[types.Address]uint64) (err error) {
	for payer, gwei := range amounts {
		err = errors.Join(err, b.cfg.Payments.Payee.Spend(payer, gwei))
	}
	return err
}

// Account returns what a payer has paid this builder, and its remaining credit.
func (b *Builder) Account(ctx context.Context, payer types.Address) (bundles.Account, error) {
	if b.cfg.Payments == nil {
		return bundles.Account{}, ErrNoVouchers
	}
	if _, err := b.cfg.Payments.Payee.Record(ctx, payer); err != nil { // This reads the contract, outside the lock.
		return bundles.Account{}, err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.accountOf(payer), nil
}

// accountOf returns a payer's account. The caller must hold mu.
func (b *Builder) accountOf(payer types.Address) bundles.Account {
	r := b.cfg.Payments.Payee.Cached(payer)
	return bundles.Account{Builder: r.Payee, Contract: r.Contract, Height: b.height, Received: r.Received,
		CreditGwei: r.TotalGwei - min(r.TotalGwei, r.SpentGwei+b.bids.reserved[payer])}
}

// Prices returns the prices of the leaders that have recently requested offers.
func (b *Builder) Prices() (bundles.Prices, error) {
	if b.cfg.Payments == nil {
		return bundles.Prices{}, ErrNoVouchers
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	now, passed := b.cfg.Now(), 100-b.cfg.Payments.MarginPercent
	maps.DeleteFunc(b.bids.leaders, func(_ types.Address, l *leaderRecord) bool {
		return now.Sub(l.seen) > priceLifetime
	})
	p := bundles.Prices{MarginPercent: b.cfg.Payments.MarginPercent, Leaders: []bundles.LeaderPrice{}}
	for operator, l := range b.bids.leaders {
		p.Leaders = append(p.Leaders, bundles.LeaderPrice{Operator: operator, GweiPerKiB: l.gweiPerKiB,
			BidGweiPerKiB: (100*l.gweiPerKiB + passed - 1) / passed, SpaceBytes: b.bids.space.usual(operator)})
	}
	slices.SortFunc(p.Leaders, func(x, y bundles.LeaderPrice) int {
		return cmp.Or(cmp.Compare(x.GweiPerKiB, y.GweiPerKiB), slices.Compare(x.Operator[:], y.Operator[:]))
	})
	return p, nil
}
