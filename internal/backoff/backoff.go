// Package backoff computes the delays between the attempts of a retry loop.
package backoff

import (
	"context"
	"time"

	"github.com/espresso-avs/espresso/internal/clock"
)

// Backoff is a delay that doubles after every attempt, up to a limit. It is not safe for concurrent use.
type Backoff struct {
	first, limit time.Duration
	attempts     int
}

// New returns a Backoff whose delays start at first and never exceed limit.
func New(first, limit time.Duration) *Backoff { return &Backoff{first: first, limit: limit} }

// Next returns the delay before the next attempt, and doubles the following one.
func (b *Backoff) Next() time.Duration {
	b.attempts++
	return Delay(b.first, b.limit, b.attempts-1)
}

// Wait sleeps for the next delay. If ctx ends first, it returns the context's error.
func (b *Backoff) Wait(ctx context.Context) error { return clock.Sleep(ctx, b.Next()) }

// Reset returns to the first delay. Call it after a success.
func (b *Backoff) Reset() { b.attempts = 0 }

// Delay returns first doubled n times, but at most limit. It is for callers that count their own attempts.
func Delay(first, limit time.Duration, n int) time.Duration {
	if n > 0 && first > limit>>n {
		return limit
	}
	return min(first<<max(n, 0), limit)
}
