// Package reservations sells, stores and meters the rates that accounts reserve at this operator
// (docs/operators/reservations.md). Package client/reserved defines the messages.
package reservations

import (
	"context"
	"fmt"
	"maps"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/client/reserved"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile/disklock"
)

// MaxAccounts is the number of accounts that can hold a reservation at one operator.
const MaxAccounts = 256

// Payee accepts vouchers. It is implemented by *vouchers.Payee.
type Payee interface {
	Contract() vouchers.Contract
	Record(ctx context.Context, payer types.Address) (vouchers.Record, error)
	Cached(payer types.Address) vouchers.Record
	Covers(ctx context.Context, payer types.Address, totalGwei uint64) error
	Collect(ctx context.Context, payer types.Address, v *vouchers.Voucher, gwei uint64, prepare func() error) error
}

// Config holds the settings and dependencies of a Book. All rates are in kB/s.
type Config struct {
	File           string
	Seller         reserved.Seller
	Limit          uint64 // The most that is granted and sold. Lowering it does not affect terms that are paid.
	PricePerMBGwei uint64 // If it is 0, nothing is sold.
	Grants         map[types.Address]uint64
	Payee          Payee // It may be nil if nothing is sold.
	// Deliverable returns the total rate that the operator can deliver now. It is called for every submission.
	Deliverable func() uint64
	// Sellable returns the total rate that the operator can promise for a renewal, or for a new sale.
	Sellable func(renewal bool) uint64
	Now      func() time.Time
}

// Book holds an operator's reservations. It is safe for concurrent use.
type Book struct {
	cfg     Config
	key     types.Hash // The accounts' secrets are derived from it.
	metrics metrics
	lookups *lookups

	selling disklock.Mutex // Serializes purchases, and guards the file. It is locked before mu.

	mu       sync.Mutex // Guards the fields below, and the accounts' fields.
	accounts map[types.Address]*account
	opened   time.Time
	used     usedHeaders
}

// Error is the rejection of a purchase or a header. Reason is one of the reasons of package schema.
type Error struct{ Reason, Detail string }

// Error implements error.
func (e *Error) Error() string { return e.Detail }

func (b *Book) reject(reason, format string, args ...any) error {
	b.metrics.rejected.WithLabelValues(reason).Inc()
	return &Error{reason, fmt.Sprintf(format, args...)}
}

// Open returns the Book in cfg.File, which it creates if necessary. It completes a purchase that a crash interrupted
// after the payment.
func Open(cfg Config) (*Book, error) {
	b := &Book{cfg: cfg, metrics: newMetrics(), lookups: newLookups(), accounts: map[types.Address]*account{},
		opened: cfg.Now()}
	for address, rate := range cfg.Grants {
		b.accounts[address] = &account{granted: rate}
	}
	if err := b.load(); err != nil {
		return nil, err
	}
	return b, nil
}

// Offer returns the price and the unsold rate.
func (b *Book) Offer() schema.ReservationOffer {
	o := schema.ReservationOffer{
		ChainID:          b.cfg.Seller.Domain.ChainID,
		AVS:              b.cfg.Seller.Domain.AVS,
		Operator:         b.cfg.Seller.Operator,
		NowMillis:        uint64(b.cfg.Now().UnixMilli()),
		PricePerMBGwei:   b.cfg.PricePerMBGwei,
		TotalKBPerSecond: min(b.cfg.Limit, b.cfg.Deliverable()),
	}
	if b.cfg.Payee != nil {
		o.Vouchers = b.cfg.Payee.Contract().Address
	}
	limit := b.salesLimit(false)
	o.UnsoldKBPerSecond = limit - min(limit, b.promised())
	return o
}

// Reservation returns the state of an account, which need not hold a reservation.
func (b *Book) Reservation(ctx context.Context, address types.Address) *schema.Reservation {
	if b.cfg.Payee != nil && (b.hasPaid(address) || b.lookups.queries.AllowN(b.cfg.Now(), 1)) {
		ctx, cancel := context.WithTimeout(ctx, depositTimeout)
		defer cancel()
		// This refreshes the redeemed total, which only matters if vouchers were lost. A purchase checks it again.
		_, _ = b.cfg.Payee.Record(ctx, address)
	}
	b.selling.Lock() // A payment without its term would make the buyer pay for that term again.
	defer b.selling.Unlock()
	return b.describe(address)
}

func (b *Book) describe(address types.Address) *schema.Reservation {
	r := &schema.Reservation{Offer: b.Offer(), Account: address, Terms: []schema.ReservationTerm{}}
	if b.cfg.Payee != nil {
		record := b.cfg.Payee.Cached(address)
		r.ReceivedGwei, r.Voucher = record.TotalGwei, (*schema.Voucher)(record.Voucher)
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if a, now := b.accounts[address], b.cfg.Now(); a != nil {
		r.KBPerSecond, r.GrantedKBPerSecond = uint64(b.bytesPerSecond(a, now)/1000), a.granted
		r.Terms = append(r.Terms, a.currentTerms(now)...)
	}
	return r
}

func (b *Book) salesLimit(renewal bool) uint64 {
	if b.cfg.PricePerMBGwei == 0 {
		return 0
	}
	return min(b.cfg.Limit, b.cfg.Sellable(renewal))
}

// promised returns the sum of the rates that are granted or sold. It also removes the accounts that have lapsed.
func (b *Book) promised() uint64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	now := b.cfg.Now()
	maps.DeleteFunc(b.accounts, func(_ types.Address, a *account) bool { return a.held(now) == 0 })
	return b.sumHeld(now)
}

// sumHeld returns the sum of all accounts' rates. The caller must hold mu.
func (b *Book) sumHeld(now time.Time) (sum uint64) {
	for _, a := range b.accounts {
		sum += a.held(now)
	}
	return sum
}

// bytesPerSecond returns the rate that an account gets. If the operator cannot deliver all that it has promised, all
// rates shrink by the same factor. The caller must hold mu.
func (b *Book) bytesPerSecond(a *account, now time.Time) int {
	rate := 1000 * a.held(now)
	if sum, deliverable := b.sumHeld(now), b.cfg.Deliverable(); sum > deliverable {
		rate = rate * deliverable / sum
	}
	return int(rate)
}

func (b *Book) secretOf(address types.Address) types.Hash { return types.Keccak(b.key[:], address[:]) }

// checkTime returns an error unless a message with the given time of signing is valid now.
func (b *Book) checkTime(what string, signedMillis uint64, now time.Time) error {
	if signedMillis < uint64(now.Add(-reserved.Lifetime).UnixMilli()) ||
		signedMillis > uint64(now.Add(reserved.MaxClockLead).UnixMilli()) {
		return b.reject(schema.ReasonReservationExpired,
			"the %s was signed at %d ms and is valid for %v, but this operator's time is %d ms", what, signedMillis,
			reserved.Lifetime, now.UnixMilli())
	}
	return nil
}
