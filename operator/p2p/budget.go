package p2p

import (
	"context"
	"slices"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/espresso-avs/espresso/internal/clock"
)

// budget rate-limits one class of messages (consensus, bulk or gossip) from one peer, across all of its streams. A peer
// above the limit is read more slowly, so TCP applies backpressure. A peer that stays above it for too long is
// disconnected.
type budget struct {
	frames, bytes *rate.Limiter
	timeLimit     time.Duration

	mu      sync.Mutex
	since   time.Time        // When throttling began, or zero if the peer is well below the limit.
	streams []*inboundStream // The streams that are being read, oldest first.
}

// inboundStream is a stream that is being read. Calling end resets it.
type inboundStream struct{ end func() }

// maxInboundStreams allows one stream for the current connection, and one for a connection that replaces it. Each can
// hold a partial frame of the maximum size in memory.
const maxInboundStreams = 2

// enter registers a stream until leave is called. If there are too many, it resets the oldest.
func (b *budget) enter(end func()) (leave func()) {
	in := &inboundStream{end}
	b.mu.Lock()
	b.streams = append(b.streams, in)
	var old *inboundStream
	if len(b.streams) > maxInboundStreams {
		old = b.streams[0]
		b.streams = slices.Delete(b.streams, 0, 1)
	}
	b.mu.Unlock()
	if old != nil {
		old.end()
	}
	return func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		b.streams = slices.DeleteFunc(b.streams, func(i *inboundStream) bool { return i == in })
	}
}

func newBudget(frames, bytes, largest int, timeLimit time.Duration) *budget {
	return &budget{
		frames:    rate.NewLimiter(rate.Limit(frames), frames),
		bytes:     rate.NewLimiter(rate.Limit(bytes), max(bytes, largest+frameHeader)),
		timeLimit: timeLimit,
	}
}

// spend counts a frame against the peer's rate limit, and waits while the peer is above it. It returns a protocol
// violation if the peer has been throttled for longer than timeLimit.
func (b *budget) spend(ctx context.Context, size int) error {
	now := time.Now()
	delay := max(b.frames.ReserveN(now, 1).DelayFrom(now), b.bytes.ReserveN(now, size).DelayFrom(now))
	since := b.throttled(now, delay > 0)
	if delay == 0 {
		return nil
	}
	if now.Sub(since) >= b.timeLimit {
		return offense(ReasonFlood, "above %v frames or %v bytes per second for %s", b.frames.Limit(), b.bytes.Limit(),
			b.timeLimit)
	}
	return clock.Sleep(ctx, delay)
}

// throttled records whether the peer had to wait, and returns when the throttling began. Throttling only ends once half
// of the burst is unused. A single frame without a wait is not enough, because this node may simply have been slow to
// read.
func (b *budget) throttled(now time.Time, waits bool) time.Time {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch {
	case waits && b.since.IsZero():
		b.since = now
	case !waits && 2*b.frames.TokensAt(now) >= float64(b.frames.Burst()) &&
		2*b.bytes.TokensAt(now) >= float64(b.bytes.Burst()):
		b.since = time.Time{}
	}
	return b.since
}
