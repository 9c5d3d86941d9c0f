package p2p

import (
	"context"
	"io"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/internal/clock"
)

// Data that has been written to a socket cannot be overtaken, so a vote would wait behind all bulk data in the buffers
// of the kernel and the router. The pacer keeps those buffers nearly empty. It releases bulk data slightly slower than
// the uplink carries it, so that bulk data waits in the node's own queues instead.
const (
	// pacedFraction is the fraction of the uplink that the node uses.
	pacedFraction = 0.95
	// paceChunk is the uplink time that one write of bulk data takes. minChunk and maxChunk limit its size.
	paceChunk = 3 * time.Millisecond
	minChunk  = 4 << 10
	maxChunk  = 64 << 10
	// windowChunk replaces paceChunk while a window applies, so that about 100 peers each get a part of it.
	windowChunk = windowSpread / 128
	// paceBurst is how much unused uplink time later writes may use. It makes up for timers that fire late.
	paceBurst = 5 * time.Millisecond
	// maxUrgentDebt is the longest time for which a burst of urgent data delays bulk data.
	maxUrgentDebt = 250 * time.Millisecond
	// urgentRequest is the size up to which requests and responses do not wait for the pacer.
	urgentRequest = 4 << 10

	historyStep   = 10 * time.Millisecond // The resolution of the history of sent bytes.
	historyLength = 4 * time.Second
)

// pacer limits the node's total upload. Urgent data counts toward the limit, but never waits. Writers of bulk data are
// served in turn, one chunk at a time. The zero value does not limit anything.
type pacer struct {
	mu        sync.Mutex // Guards the fields below.
	rate      float64    // The limit in bytes per second, or 0.
	next      time.Time  // When the uplink is free for the next chunk.
	bulkUntil time.Time  // The end of the last chunk's turn.
	sent      int64
	history   []sentBefore    // Oldest first.
	held      <-chan struct{} // No bulk data is sent until this channel is closed. It may be nil.
	// Unless windowEnd is 0, bulk data stops when sent+booked reaches it. windowMoved is closed when it changes.
	windowEnd   int64
	windowMoved chan struct{}
	booked      int64 // The bytes of the chunks that are waiting for their turn.
}

// sentBefore is the total number of bytes that the node had sent before a point in time.
type sentBefore struct {
	at    time.Time
	bytes int64
}

// wireBytes estimates the size of a write after yamux, TLS, TCP, IP and Ethernet have added their headers.
func wireBytes(size int) int { return size + size/22 + 100 }

func (p *pacer) setRate(bytesPerSecond float64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.rate = bytesPerSecond
}

// holdUntil stops bulk data until the channel is closed.
func (p *pacer) holdUntil(released <-chan struct{}) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.held = released
}

// setLimits sets the rate, and stops bulk data once the node has sent windowEnd bytes in total. Zero means no limit.
func (p *pacer) setLimits(bytesPerSecond float64, windowEnd int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.windowMoved != nil {
		close(p.windowMoved)
	}
	p.rate, p.windowEnd, p.windowMoved = bytesPerSecond, windowEnd, make(chan struct{})
}

// stoppedUntil returns the channel for which bulk data must wait, or nil.
func (p *pacer) stoppedUntil() <-chan struct{} {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.windowEnd > 0 && p.sent+p.booked >= p.windowEnd {
		return p.windowMoved
	}
	select {
	case <-p.held:
		return nil
	default:
		return p.held
	}
}

// awaitRelease waits while bulk data is stopped, and returns how long that took.
func (p *pacer) awaitRelease(ctx context.Context) (waited time.Duration, err error) {
	for released := p.stoppedUntil(); released != nil; released = p.stoppedUntil() {
		began := time.Now()
		select {
		case <-released:
			waited += time.Since(began)
		case <-ctx.Done():
			return 0, ctx.Err()
		}
	}
	return waited, nil
}

// book moves next by the time that a write takes, and returns when that time begins. The caller must hold mu.
func (p *pacer) book(now time.Time, size int) (start time.Time) {
	start = later(p.next, now.Add(-paceBurst))
	p.next = start.Add(time.Duration(float64(wireBytes(size)) / p.rate * float64(time.Second)))
	return start
}

// record adds a write to the history. The caller must hold mu.
func (p *pacer) record(now time.Time, size int) {
	if n := len(p.history); n == 0 || now.Sub(p.history[n-1].at) >= historyStep {
		p.history = append(p.history, sentBefore{now, p.sent})
		for now.Sub(p.history[0].at) > historyLength {
			p.history = p.history[1:]
		}
	}
	p.sent += int64(wireBytes(size))
}

// countUrgent accounts for data that is sent without waiting.
func (p *pacer) countUrgent(size int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	now := time.Now()
	p.record(now, size)
	if p.rate > 0 {
		p.book(now, size)
		if limit := later(now, p.bulkUntil).Add(maxUrgentDebt); p.next.After(limit) {
			p.next = limit
		}
	}
}

// await waits until the next chunk of bulk data may be sent, and returns its size, which is at most want.
func (p *pacer) await(ctx context.Context, want int) (size int, waited time.Duration, err error) {
	held, err := p.awaitRelease(ctx)
	if err != nil {
		return 0, 0, err
	}
	p.mu.Lock()
	now := time.Now()
	if size = min(want, maxChunk); p.rate > 0 {
		turn := paceChunk
		if p.windowEnd > 0 {
			turn = windowChunk
		}
		size = min(size, max(minChunk, int(p.rate*turn.Seconds())))
		waited = max(0, p.book(now, size).Sub(now))
		p.bulkUntil = p.next
	}
	if waited > 0 {
		p.booked += int64(size)
		p.mu.Unlock()
		err := clock.Sleep(ctx, waited)
		p.mu.Lock()
		if p.booked -= int64(size); err != nil {
			p.mu.Unlock()
			return 0, 0, err
		}
		now = time.Now()
	}
	p.record(now, size)
	p.mu.Unlock()
	return size, held + waited, nil
}

// backlog returns how long it would take to send the chunks that are waiting, followed by this many bytes.
func (p *pacer) backlog(bytes int) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.rate == 0 || p.windowEnd > 0 { // The speed of the uplink is unknown.
		return 0
	}
	return max(0, time.Until(p.next)) + time.Duration(float64(bytes)/p.rate*float64(time.Second))
}

// snapshot returns the recent history. Its last element is the present.
func (p *pacer) snapshot() []sentBefore {
	p.mu.Lock()
	defer p.mu.Unlock()
	return append(p.history[:len(p.history):len(p.history)], sentBefore{time.Now(), p.sent})
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// writerFunc adapts a function to io.Writer.
type writerFunc func([]byte) (int, error)

// Write implements io.Writer.
func (f writerFunc) Write(b []byte) (int, error) { return f(b) }

// urgentWriter returns a writer to l's operator whose data never waits for the pacer.
func (n *Network) urgentWriter(l *link, w io.Writer) io.Writer {
	return writerFunc(func(b []byte) (int, error) {
		if n.usesUplink(l) {
			n.pacer.countUrgent(len(b))
		}
		return w.Write(b)
	})
}

// bulkWriter returns a writer to l's operator that waits for the pacer until ctx ends. If delayed is not nil, it is
// called with the duration of every wait.
func (n *Network) bulkWriter(ctx context.Context, l *link, w io.Writer, delayed func(time.Duration) error) io.Writer {
	return writerFunc(func(b []byte) (done int, err error) {
		if !n.usesUplink(l) {
			return w.Write(b)
		}
		for done < len(b) {
			size, waited, err := n.pacer.await(ctx, len(b)-done)
			if err == nil && waited > 0 && delayed != nil {
				err = delayed(waited)
			}
			if err != nil {
				return done, err
			}
			size, err = w.Write(b[done : done+size])
			if done += size; err != nil {
				return done, err
			}
		}
		return done, nil
	})
}

// requestWriter returns the writer for a request or a response of the given size. The link is nil for a peer that is
// not an operator.
func (n *Network) requestWriter(ctx context.Context, l *link, p *Protocol, w io.Writer, size int) io.Writer {
	if p.Turn != 0 && size > urgentBackground && n.usesUplink(l) {
		return n.backgroundWriter(ctx, p.Turn, w)
	}
	if size <= urgentRequest {
		return n.urgentWriter(l, w)
	}
	return n.bulkWriter(ctx, l, w, nil)
}

// usesUplink reports whether data for a peer counts toward the upload limit. Data for a peer on the same machine only
// counts if the limit was configured.
func (n *Network) usesUplink(l *link) bool { return n.cfg.Uplink > 0 || l == nil || !l.isLocal() }
