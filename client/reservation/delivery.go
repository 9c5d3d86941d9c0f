package reservation

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/backoff"
)

const (
	// A transaction must be final within deliveryTime, plus the time that it takes at the reserved rate. It is looked
	// up lookupDelay later, and is forgotten if no node can report on it for lookupWindow.
	deliveryTime = 10 * time.Second
	lookupDelay  = 3 * time.Second
	lookupWindow = 2 * time.Minute
	// The backoff doubles with each failure in a row. After maxFailures, the seller is not paid during its backoff.
	firstBackoff = 15 * time.Second
	maxBackoff   = 4 * time.Hour
	maxFailures  = 3
)

// ErrNotDelivering means that a seller has repeatedly rejected or dropped data within the rate.
var ErrNotDelivering = errors.New("it does not deliver data within the rate, so payments are paused")

var (
	errDropped = errors.New("a transaction that it accepted did not become final in time")
	errNoRate  = errors.New("it did not provide the rate that it was paid for")
)

var _ client.DeliveryWatcher = (*Buyer)(nil)

// delivery tracks whether a seller orders the data that it is paid for. It is safe for concurrent use.
type delivery struct {
	mu       sync.Mutex // Guards the fields below.
	failures int        // At most one is counted per backoff, so a short outage counts once.
	cause    error      // The last failure.
	dropped  bool       // Whether accepted data was lost. Only a final transaction then ends the failures.
	retryAt  time.Time
	sample   *sample // nil unless a transaction waits for its lookup
}

type sample struct {
	hash    types.Hash
	due     time.Time
	sellers []string
	check   client.DeliveryCheck
}

// standing is a snapshot of a seller's delivery.
type standing struct {
	failing  bool  // Other sellers are preferred.
	trialDue bool  // The next submission should test whether it has recovered.
	unusable bool  // Free data has a better chance.
	unpaid   bool  // No term is bought.
	err      error // It wraps ErrNotDelivering, or is nil.
}

func (d *delivery) standing() standing {
	d.mu.Lock()
	defer d.mu.Unlock()
	waiting := time.Now().Before(d.retryAt)
	s := standing{failing: d.failures > 0, trialDue: d.failures > 0 && !waiting && d.sample == nil}
	if d.failures >= maxFailures {
		s.unusable, s.unpaid, s.err = d.dropped, waiting, fmt.Errorf("%w: %w", ErrNotDelivering, d.cause)
	}
	return s
}

func (d *delivery) failed(cause error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.cause, d.dropped = cause, d.dropped || errors.Is(cause, errDropped)
	if now := time.Now(); !now.Before(d.retryAt) {
		d.retryAt = now.Add(backoff.Delay(firstBackoff, maxBackoff, d.failures))
		d.failures++
	}
}

// succeeded records that the seller has accepted data, or that its data is final.
func (d *delivery) succeeded(final bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if final || !d.dropped {
		d.failures, d.dropped, d.retryAt = 0, false, time.Time{}
	}
}

// forgetSample cancels the lookup of a transaction.
func (d *delivery) forgetSample(hash types.Hash) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.sample != nil && d.sample.hash == hash {
		d.sample = nil
	}
}

// lookUp checks the sample if it is due. Only one goroutine may call it at a time.
func (d *delivery) lookUp(ctx context.Context, timeout time.Duration) {
	d.mu.Lock()
	s := d.sample
	d.mu.Unlock()
	if s == nil || time.Since(s.due) < lookupDelay {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	switch missing, known := s.check(ctx, s.sellers, s.due); {
	case missing:
		d.failed(errDropped)
	case known:
		d.succeeded(true)
	case time.Since(s.due) < lookupWindow:
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.sample = nil
}

// Watch implements client.DeliveryWatcher. It follows one transaction per seller at a time.
func (b *Buyer) Watch(hash types.Hash, check client.DeliveryCheck) {
	sent, _ := b.sentTo.Peek(hash)
	if sent.due.IsZero() {
		return
	}
	d := &sent.seller.delivery
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.sample == nil {
		d.sample = &sample{hash: hash, due: sent.due, sellers: []string{sent.seller.url}, check: check}
		for _, s := range b.sellers {
			d.sample.sellers = append(d.sample.sellers, s.url)
		}
	}
}

// ReportOverdue implements client.DeliveryWatcher. It does not affect payments, because the caller may just be behind.
func (b *Buyer) ReportOverdue(submitted time.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, m := range b.group.Ordered() {
		if submitted.After(b.switched) && m.Endpoint.rate() > 0 {
			b.group.Failed(m)
			b.switched = time.Now()
			return
		}
	}
}
