package p2p

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/operator/internal/capacity"
)

// Data that has been written to a socket cannot be overtaken, so a vote would wait behind all bulk data in the buffers
// of the kernel and the router. The pacer keeps those buffers nearly empty. It releases bulk data slightly slower than
// the uplink carries it, so that bulk data waits in the node's own queues instead.
const (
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

	historyStep   = 10 * time.Millisecond // The resolution of the history of sent bytes.
	historyLength = 4 * time.Second
)

// pacer limits the node's total upload. Urgent data counts toward the limit, but never waits. Bulk data is sent one
// chunk at a time. The classes get their capacity.Class.Share of the chunks, and the writers of a class take turns. The
// zero value does not limit anything.
type pacer struct {
	mu         sync.Mutex // Guards the fields below.
	rate       float64    // The limit in bytes per second, or 0.
	next       time.Time  // When the uplink is free for the next chunk.
	bulkUntil  time.Time  // The end of the last chunk's turn.
	sent       int64
	history    []sentBefore // Oldest first.
	held       bool         // Whether all bulk data is stopped.
	windowEnd  int64        // Unless it is 0, bulk data stops when sent reaches it.
	guess      float64      // Unless it is 0, it also limits the rate while background data waits. See speedGuess.
	background time.Time    // When background data was last sent.

	waiting [capacity.Classes][]*chunk // Oldest first.
	// served is the bytes that each class has sent, divided by its share. The waiting class with the lowest value goes
	// next. A class that was idle resumes at current, which is the value of the last class that went.
	served  [capacity.Classes]float64
	current float64
	armed   bool // Set while a timer is going to call release.
}

// chunk is bulk data that waits for its turn.
type chunk struct {
	size     int
	released chan struct{}
}

// sentBefore is the total number of bytes that the node had sent before a point in time.
type sentBefore struct {
	at    time.Time
	bytes int64
}

// wireBytes estimates the size of a write after yamux, TLS, TCP, IP and Ethernet have added their headers.
func wireBytes(size int) int { return size + size/22 + 100 }

func (p *pacer) setRate(bytesPerSecond float64) { p.setLimits(bytesPerSecond, 0) }

// setLimits sets the rate, and stops bulk data once the node has sent windowEnd bytes in total. Zero means no limit.
func (p *pacer) setLimits(bytesPerSecond float64, windowEnd int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.rate, p.windowEnd = bytesPerSecond, windowEnd
	p.release()
}

// setGuess sets the rate that applies while background data waits, or none if it is 0.
func (p *pacer) setGuess(bytesPerSecond float64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.guess = bytesPerSecond
}

// sentBackgroundSince reports whether background data was sent at or after the given time.
func (p *pacer) sentBackgroundSince(t time.Time) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return !p.background.IsZero() && !p.background.Before(t)
}

// currentRate returns the limit in bytes per second, or 0. The caller must hold mu.
func (p *pacer) currentRate() float64 {
	for class := capacity.FreeBlobs; class < capacity.Classes && p.guess > 0; class++ {
		if len(p.waiting[class]) > 0 {
			return min(p.guess, cmp.Or(p.rate, p.guess))
		}
	}
	return p.rate
}

// hold stops or resumes all bulk data.
func (p *pacer) hold(held bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.held = held
	p.release()
}

// book moves next by the time that a write takes. The caller must hold mu.
func (p *pacer) book(now time.Time, size int) {
	p.next = later(p.next, now.Add(-paceBurst)).Add(time.Duration(float64(wireBytes(size)) / p.currentRate() * 1e9))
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
	if p.currentRate() > 0 {
		p.book(now, size)
		if limit := later(now, p.bulkUntil).Add(maxUrgentDebt); p.next.After(limit) {
			p.next = limit
		}
	}
}

// await waits until the next chunk of a class may be sent, and returns its size, which is at most want.
func (p *pacer) await(ctx context.Context, class capacity.Class, want int) (size int, waited time.Duration, err error) {
	began, c := time.Now(), &chunk{size: min(want, maxChunk), released: make(chan struct{})}
	p.mu.Lock()
	p.waiting[class] = append(p.waiting[class], c)
	if rate := p.currentRate(); p.windowEnd > 0 && rate == p.rate {
		c.size = min(c.size, max(minChunk, int(rate*windowChunk.Seconds())))
	} else if rate > 0 {
		c.size = min(c.size, max(minChunk, int(rate*paceChunk.Seconds())))
	}
	p.served[class] = max(p.served[class], p.current)
	p.release()
	immediate := len(p.waiting[class]) == 0
	p.mu.Unlock()
	if immediate {
		return c.size, 0, nil
	}
	select {
	case <-c.released:
		return c.size, time.Since(began), nil
	case <-ctx.Done():
		p.mu.Lock()
		defer p.mu.Unlock()
		p.waiting[class] = slices.DeleteFunc(p.waiting[class], func(other *chunk) bool { return other == c })
		return 0, 0, ctx.Err()
	}
}

// release lets the chunks go whose turn has come, and sets the timer for the next one. The caller must hold mu.
func (p *pacer) release() {
	for !p.held && (p.windowEnd == 0 || p.sent < p.windowEnd) {
		class, found := p.nextClass()
		if !found {
			return
		}
		now, c := time.Now(), p.waiting[class][0]
		if p.currentRate() > 0 {
			if p.next.After(now) {
				p.releaseAfter(p.next.Sub(now))
				return
			}
			p.book(now, c.size)
			p.bulkUntil = p.next
		}
		if p.record(now, c.size); class != capacity.Chain {
			p.background = now
		}
		p.waiting[class], p.current = p.waiting[class][1:], p.served[class]
		p.served[class] += float64(wireBytes(c.size)) / class.Share()
		close(c.released)
	}
}

func (p *pacer) nextClass() (next capacity.Class, found bool) {
	for class := range capacity.Classes {
		if len(p.waiting[class]) > 0 && (!found || p.served[class] < p.served[next]) {
			next, found = class, true
		}
	}
	return next, found
}

// releaseAfter starts the timer unless it is running. It is never too late then, because next does not move back.
// Resetting a running timer for every chunk would make the runtime scan all timers of the process each time.
func (p *pacer) releaseAfter(d time.Duration) {
	if p.armed {
		return
	}
	p.armed = true
	time.AfterFunc(d, func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.armed = false
		p.release()
	})
}

// backlog returns how long it would take to send the waiting chunks of class Chain, followed by this many bytes.
func (p *pacer) backlog(bytes int) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.rate == 0 || p.windowEnd > 0 { // The speed of the uplink is unknown.
		return 0
	}
	for _, c := range p.waiting[capacity.Chain] {
		bytes += wireBytes(c.size)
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
