package ethrpc

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/internal/clock"
)

// Bounds of the backoff after a rate limit response that has no retry time. The backoff doubles with each consecutive
// one.
const (
	firstBackoff = 100 * time.Millisecond
	maxBackoff   = 30 * time.Second
)

// serialPeriod is how long an endpoint is sent only one request at a time after it has rate limited a request.
const serialPeriod = time.Minute

// RateLimited is the error for a request that a provider has rate limited. It does not mean that the endpoint is
// faulty. The caller can use a different endpoint, or retry after Until.
type RateLimited struct {
	Said string // The provider's error message, with secrets removed.
	// The earliest time to retry.
	Until time.Time
}

// Error describes the rate limit and when to retry.
func (r *RateLimited) Error() string {
	wait := max(time.Until(r.Until), 0).Round(time.Second)
	return fmt.Sprintf("rate limited by the RPC provider (%s): retry in %v or add another endpoint", r.Said, wait)
}

// limiter delays requests to comply with a provider's rate limit.
type limiter struct {
	single chan struct{} // Semaphore that admits one request at a time for a while after a rate limit.

	mu          sync.Mutex // Guards the fields below.
	until       time.Time  // No request is sent before this time.
	attempts    int        // Number of consecutive rate limit responses, which determines the backoff.
	lastLimited time.Time  // Time of the last rate limit response.
	message     string
}

func newLimiter() *limiter { return &limiter{single: make(chan struct{}, 1)} }

// wait blocks until a request may be sent, and subtracts the time that it waited from budget. It returns a RateLimited
// error if the budget or the context would expire first. Otherwise, the caller must call leave once the response has
// arrived.
func (l *limiter) wait(ctx context.Context, budget *time.Duration) (leave func(), err error) {
	leave = func() {}
	if l.isSerial() {
		select {
		case l.single <- struct{}{}:
			leave = func() { <-l.single }
		case <-ctx.Done():
			return nil, l.waitError(ctx)
		}
	}
	for {
		wait := l.remaining()
		if wait <= 0 {
			return leave, nil
		}
		if end, ok := ctx.Deadline(); wait > *budget || ok && time.Until(end) <= wait {
			leave()
			return nil, l.rateLimited()
		}
		*budget -= wait
		if err := clock.Sleep(ctx, wait); err != nil {
			leave()
			return nil, l.waitError(ctx)
		}
	}
}

// recordRateLimit starts a backoff after a request was rate limited. Requests that were in flight at the same time only
// double the backoff once.
func (l *limiter) recordRateLimit(sent time.Time, message string, after time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := time.Now()
	if sent.After(l.lastLimited) || l.attempts == 0 {
		l.attempts++
	}
	if until := now.Add(max(after, backoff.Delay(firstBackoff, maxBackoff, l.attempts-1))); until.After(l.until) {
		l.until = until
	}
	l.lastLimited, l.message = now, message
}

// recordSuccess resets the backoff after a request that was not rate limited.
func (l *limiter) recordSuccess() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.attempts = 0
}

func (l *limiter) isSerial() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return !l.lastLimited.IsZero() && time.Since(l.lastLimited) < serialPeriod
}

func (l *limiter) remaining() time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	return time.Until(l.until)
}

func (l *limiter) rateLimited() *RateLimited {
	l.mu.Lock()
	defer l.mu.Unlock()
	return &RateLimited{Said: l.message, Until: l.until}
}

// waitError returns context.Canceled if the caller canceled the wait, and a RateLimited error if the deadline passed.
func (l *limiter) waitError(ctx context.Context) error {
	if errors.Is(ctx.Err(), context.Canceled) {
		return context.Canceled
	}
	return l.rateLimited()
}
