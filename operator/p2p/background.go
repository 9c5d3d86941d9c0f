package p2p

import (
	"context"
	"io"
	"time"
)

// Turn is a class of background data. All writers of one class share a single turn at the pacer, so each class delays
// other bulk data by at most one chunk.
type Turn uint8

// The classes of background data.
const (
	TurnBlobs Turn = iota + 1
	TurnReservedBlobs
	TurnBlobReads
	turns
)

const (
	// urgentBackground replaces urgentRequest for background protocols. It fits a query or a signature.
	urgentBackground = 128
	// While the speed of the uplink is unknown, background data starts at firstBackgroundRate bytes per second. The
	// rate is multiplied by backgroundBackoff after a round of probes that found a queue, and by backgroundGrowth if
	// it was used up without causing one.
	firstBackgroundRate = 40e6 / 8
	backgroundBackoff   = 0.9
	backgroundGrowth    = 1.05
)

// background holds the turns, and limits background data while the speed of the uplink is unknown. Bursts would
// otherwise delay votes, and could end too early for the speed to be estimated.
type background struct {
	turns [turns]chan struct{} // Each holds a token while a writer waits for the pacer.
	limit pacer
	// Only the goroutine that estimates the uplink uses these fields.
	rate     float64
	previous sentBefore
	used     float64 // The fraction of the rate that was used during the previous round.
}

func newBackground() *background {
	b := &background{limit: pacer{rate: firstBackgroundRate}, rate: firstBackgroundRate}
	for i := range b.turns {
		b.turns[i] = make(chan struct{}, 1)
	}
	return b
}

// adapt updates the limit after a round of probes that measured the given queueing delay.
func (b *background) adapt(delay time.Duration) {
	history := b.limit.snapshot()
	now := history[len(history)-1]
	used := float64(now.bytes-b.previous.bytes) / (b.rate * now.at.Sub(b.previous.at).Seconds())
	// The probes measured the queue that the previous round's data had left.
	if delay >= congestedDelay && b.used > 0.1 {
		b.rate = max(minUplink, b.rate*backgroundBackoff)
	} else if delay < congestedDelay/4 && min(used, b.used) > 0.9 {
		b.rate = min(maxUplink, b.rate*backgroundGrowth)
	}
	b.limit.setRate(b.rate)
	b.previous, b.used = now, used
}

// awaitBackground is like pacer.await, for background data.
func (n *Network) awaitBackground(ctx context.Context, turn Turn, want int) (size int, err error) {
	select {
	case n.background.turns[turn] <- struct{}{}:
		defer func() { <-n.background.turns[turn] }()
	case <-ctx.Done():
		return 0, ctx.Err()
	}
	if n.Uplink() == 0 {
		if want, _, err = n.background.limit.await(ctx, want); err != nil {
			return 0, err
		}
	}
	size, _, err = n.pacer.await(ctx, want)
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
