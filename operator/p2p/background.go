package p2p

import (
	"cmp"
	"context"
	"io"
	"time"

	"github.com/espresso-avs/espresso/operator/internal/capacity"
)

// Turn is a class of background data. Each class has its own share of the uplink, however many writers it has.
type Turn uint8

// The classes of background data.
const (
	TurnBlobs         = Turn(capacity.FreeBlobs)
	TurnReservedBlobs = Turn(capacity.ReservedBlobs)
	TurnBlobReads     = Turn(capacity.BlobReads)
)

const (
	// urgentBackground replaces urgentRequest for background protocols. It fits a query or a signature.
	urgentBackground = 128
	// Unless the speed of the uplink is configured, background data starts at firstBackgroundRate bytes per second. The
	// rate is multiplied by backgroundGrowth after each round of probes in which it was used up without causing a
	// queue. The factor is startGrowth instead until the first queue, but only up to usualBackgroundRate. That is about
	// what the chain's own traffic leaves of 50 Mbit/s. A faster start causes a queue, and then a long backoff.
	firstBackgroundRate = 4e6 / 8
	usualBackgroundRate = 28e6 / 8
	startGrowth         = 1.5
	backgroundGrowth    = 1.05
	// After a queue, the factor is backgroundBackoff, or down to a half if the queue was long.
	backgroundBackoff = 0.9
	// backgroundPart is the fraction of the estimated uplink below which the rate does not fall. A flood of ordinary
	// transactions also causes queues, and must not stop blobs.
	backgroundPart = 0.5
)

// background limits background data unless the speed of the uplink is configured. The estimate of that speed is
// not enough, because it only reacts to queues that are long enough to slow the chain.
type background struct {
	limit pacer
	// Only the goroutine that estimates the uplink uses these fields.
	rate     float64
	queued   bool // Set once background data has caused a queue.
	previous sentBefore
	used     float64 // The fraction of the rate that was used during the previous round.
}

func newBackground() *background {
	return &background{limit: pacer{rate: firstBackgroundRate}, rate: firstBackgroundRate}
}

// adapt updates the limit after a round of probes that measured the given queueing delay. The estimated speed of the
// uplink is 0 if it is unknown.
func (b *background) adapt(delay time.Duration, uplink float64) {
	history := b.limit.snapshot()
	now := history[len(history)-1]
	used := float64(now.bytes-b.previous.bytes) / (b.rate * now.at.Sub(b.previous.at).Seconds())
	// The probes measured the queue that the previous round's data had left.
	switch {
	case delay >= congestedDelay && b.used > 0.1:
		b.rate *= max(0.5, min(backgroundBackoff, 1-delay.Seconds()/(2*longDelay).Seconds()))
		b.queued = true
	case delay < congestedDelay/2 && used > 0.9 && !b.queued && b.rate < usualBackgroundRate:
		b.rate = min(usualBackgroundRate, b.rate*startGrowth)
	case delay < congestedDelay/4 && min(used, b.used) > 0.9:
		b.rate *= backgroundGrowth
	}
	b.rate = min(max(b.rate, backgroundPart*max(uplink, minUplink)), cmp.Or(uplink, capacity.MaxSpeed))
	b.limit.setRate(b.rate)
	b.previous, b.used = now, used
}

// awaitBackground is like pacer.await, for background data.
func (n *Network) awaitBackground(ctx context.Context, turn Turn, want int) (size int, err error) {
	if n.cfg.Uplink == 0 {
		if want, _, err = n.background.limit.await(ctx, capacity.Class(turn), want); err != nil {
			return 0, err
		}
	}
	size, _, err = n.pacer.await(ctx, capacity.Class(turn), want)
	return size, err
}

// backgroundWriter is like bulkWriter, for background data.
func (n *Network) backgroundWriter(ctx context.Context, turn Turn, w io.Writer) io.Writer {
	return writerFunc(func(b []byte) (done int, err error) {
		for size := 0; done < len(b) && err == nil; done += size {
			if size, err = n.awaitBackground(ctx, turn, len(b)-done); err == nil {
				size, err = w.Write(b[done : done+size])
			}
		}
		return done, err
	})
}

// readerFunc adapts a function to io.Reader.
type readerFunc func([]byte) (int, error)

// Read implements io.Reader.
func (f readerFunc) Read(b []byte) (int, error) { return f(b) }

// BackgroundReader returns a reader that yields the data of r no faster than TurnBlobs allows. Use it for
// the body of an upload that shares the uplink with this network.
func (n *Network) BackgroundReader(ctx context.Context, r io.Reader) io.Reader {
	if n.cfg.Uplink == 0 && allLocal(n.activeLinks()) {
		return r
	}
	return readerFunc(func(b []byte) (int, error) {
		size, err := n.awaitBackground(ctx, TurnBlobs, len(b))
		if err != nil {
			return 0, err
		}
		return r.Read(b[:size])
	})
}
