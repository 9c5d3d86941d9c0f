// Package reservation buys and renews a rate at one or more operators, and sends submissions within that rate
// (docs/rollups/reservations.md). Pass a Buyer to client.WithReservation.
//
// Sellers are not trusted with money. Whatever a seller reports, it is paid at most once for each second, at no more
// than the configured price, and all payments together stay within the configured limit.
package reservation

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ethereum/go-ethereum/common/lru"

	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/failover"
)

const (
	// A seller is polled every pollInterval. After a failure it is polled sooner, but not within retryInterval.
	pollInterval  = 5 * time.Second
	retryInterval = 250 * time.Millisecond
	// rememberedHashes is the number of recent submissions whose repetition is recognized.
	rememberedHashes = 1024
)

// Config holds the settings and dependencies of a Buyer.
type Config struct {
	Settings
	Account vouchers.Account // It pays, and signs the submissions.
	Domain  types.Domain     // The network. A seller of any other network is rejected.
	// Vouchers is the address of the Vouchers contract, and Dir is the directory in which payments are recorded. Both
	// are only needed if LimitGwei is positive.
	Vouchers types.Address
	Dir      string
	HTTP     *http.Client // It may be nil.
	// Notify is called if the rate at a seller changes, or if a problem begins or ends. It may be nil, and must be safe
	// for concurrent use.
	Notify func(Status)
}

// Buyer holds the reservations of one account. It is safe for concurrent use.
type Buyer struct {
	cfg     Config
	payer   *vouchers.Payer // nil if nothing may be spent
	sellers []*seller
	group   *failover.Group[*seller]
	sentTo  *lru.Cache[types.Hash, receipt]

	sent, unsent atomic.Uint64

	mu       sync.Mutex // Guards switched.
	switched time.Time  // When ReportOverdue last changed the order of the sellers.
}

// Open returns a Buyer, and makes no request. It fails if another Buyer uses cfg.Dir. Call Run or Refresh next.
func Open(cfg Config) (_ *Buyer, err error) {
	if err := cfg.validatePurchases(); err != nil {
		return nil, err
	}
	if cfg.Account == nil {
		return nil, errors.New("a reservation needs an account")
	}
	b := &Buyer{cfg: cfg, sentTo: lru.NewCache[types.Hash, receipt](rememberedHashes)}
	if b.payer, err = openPayer(&cfg); err != nil {
		return nil, err
	}
	for _, url := range cfg.Operators {
		s, err := newSeller(&b.cfg, b.payer, url)
		if err != nil {
			return nil, errors.Join(err, b.Close())
		}
		b.sellers = append(b.sellers, s)
	}
	b.group = failover.Of(failover.Options{}, b.sellers, nil)
	return b, nil
}

func openPayer(cfg *Config) (*vouchers.Payer, error) {
	switch {
	case cfg.LimitGwei == 0:
		return nil, nil
	case cfg.Vouchers == types.Address{}:
		return nil, errors.New("reservation.limit_gwei: paying needs a deployment file with a vouchers contract; " +
			"set the limit to 0 to use only free rates")
	case cfg.Dir == "":
		return nil, errors.New("reservation.limit_gwei: paying needs a directory in which to record the payments")
	}
	return vouchers.OpenPayer(cfg.Dir, vouchers.Contract{ChainID: cfg.Domain.ChainID, Address: cfg.Vouchers},
		cfg.Account)
}

// Close releases the directory. Call it after Run has returned. The reservations last until their terms end.
func (b *Buyer) Close() error {
	if b.payer == nil {
		return nil
	}
	return b.payer.Close()
}

// Refresh polls every seller once, buys the terms that are due, and returns Err.
func (b *Buyer) Refresh(ctx context.Context) error {
	b.forEach(func(s *seller) { s.refresh(ctx) })
	return b.Err()
}

// Run buys and renews the reservations until ctx ends, and then returns ctx's error. It retries after every failure.
func (b *Buyer) Run(ctx context.Context) error {
	interval := min(pollInterval, b.cfg.term()/8)
	b.forEach(func(s *seller) {
		for retry := backoff.New(retryInterval, interval); ; {
			wait := interval
			if s.refresh(ctx); s.refreshed() {
				retry.Reset()
			} else {
				wait = retry.Next()
			}
			if clock.Sleep(ctx, retryInterval) != nil {
				return
			}
			select {
			case <-ctx.Done():
				return
			case <-s.suspect:
			case <-time.After(wait - retryInterval):
			}
		}
	})
	return ctx.Err()
}

// forEach calls f for all sellers at the same time, so that one that hangs does not delay the others.
func (b *Buyer) forEach(f func(*seller)) {
	var running sync.WaitGroup
	for _, s := range b.sellers {
		running.Go(func() { f(s) })
	}
	running.Wait()
}

// Status describes the reservation at one seller.
type Status struct {
	URL         string // It has no credentials.
	KBPerSecond uint64 // The rate that can be used now.
	Active      bool   // Whether that is at least the configured rate, and the seller delivers data.
	Err         error  // Why the reservation is not active, or could not be renewed.
}

// Status returns the state at each seller, in the configured order. It makes no request.
func (b *Buyer) Status() []Status {
	out := make([]Status, len(b.sellers))
	for i, s := range b.sellers {
		out[i] = s.status()
	}
	return out
}

// Err returns nil if the reservation is active at any seller, and otherwise the problem with each.
func (b *Buyer) Err() error {
	var errs []error
	for _, s := range b.Status() {
		if s.Active {
			return nil
		}
		errs = append(errs, s.Err)
	}
	return fmt.Errorf("no operator reserves %d kB/s: %w", b.cfg.KBPerSecond, errors.Join(errs...))
}

// SpentGwei returns the amount that counts toward the limit. It includes vouchers that may not have arrived.
func (b *Buyer) SpentGwei() uint64 {
	if b.payer == nil {
		return 0
	}
	return b.payer.SignedGwei()
}

// Submissions returns how many submissions a seller has accepted, and how many were left to the free path.
func (b *Buyer) Submissions() (accepted, free uint64) { return b.sent.Load(), b.unsent.Load() }
