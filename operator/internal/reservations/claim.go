package reservations

import (
	"context"

	"github.com/espresso-avs/espresso/core/mempool"
)

// Claim is the right of one request to use a reservation. A nil Claim stands for a free request, and supports all
// methods. A Claim is safe for concurrent use.
type Claim struct {
	ticket *Ticket
	// The Book's mutex guards these fields.
	charged int
	lane    mempool.Lane
}

type claimKey struct{}

// WithClaim returns a context that carries the claim of a request.
func WithClaim(ctx context.Context, c *Claim) context.Context {
	return context.WithValue(ctx, claimKey{}, c)
}

// ClaimOf returns the claim of a request, or nil if the request is free.
func ClaimOf(ctx context.Context) *Claim {
	c, _ := ctx.Value(claimKey{}).(*Claim)
	return c
}

// Charge deducts bytes from the reservation and returns true, if they are within its rate. Otherwise, the caller must
// treat the data as free data.
func (c *Claim) Charge(bytes int) bool {
	if c == nil {
		return false
	}
	b, a := c.ticket.book, c.ticket.account
	b.mu.Lock()
	defer b.mu.Unlock()
	now := b.cfg.Now()
	rate := b.bytesPerSecond(a, now)
	// The rest of the term must pay for a burst. A term of one second would otherwise buy a transaction of any size.
	if !a.bytes.add(float64(bytes), float64(rate), a.remainingBytes(now), now) {
		b.metrics.bytes.WithLabelValues("excess").Add(float64(bytes))
		return false
	}
	b.metrics.bytes.WithLabelValues("charged").Add(float64(bytes))
	c.charged, c.lane = c.charged+bytes, mempool.Lane{Account: c.ticket.header.Account, Rate: rate}
	return true
}

// Refund undoes the claim's charges. Call it if the data is rejected or is a duplicate.
func (c *Claim) Refund() {
	if c == nil {
		return
	}
	b, a := c.ticket.book, c.ticket.account
	b.mu.Lock()
	defer b.mu.Unlock()
	a.bytes.level = max(0, a.bytes.level-float64(c.charged))
	b.metrics.bytes.WithLabelValues("refunded").Add(float64(c.charged))
	c.charged, c.lane = 0, mempool.Lane{}
}

// Lane returns the reservation's queue in the mempool, or the zero Lane if the claim has not been charged.
func (c *Claim) Lane() mempool.Lane {
	if c == nil {
		return mempool.Lane{}
	}
	c.ticket.book.mu.Lock()
	defer c.ticket.book.mu.Unlock()
	return c.lane
}
