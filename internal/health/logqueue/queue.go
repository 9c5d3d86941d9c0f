// Package logqueue decouples a service from its standard output and standard error. A paused terminal, a full pipe or a
// log file on a stalled disk then costs log lines, but never blocks the service.
package logqueue

import (
	"bytes"
	"context"
	"io"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// maxBytes limits the memory of one queue. New lines are dropped while it is full.
	maxBytes = 4 << 20
	// fastWrite is the time within which a working output accepts a line.
	fastWrite = time.Millisecond
	// maxWait limits how long Write waits for an output whose previous write was fast.
	maxWait = 5 * time.Millisecond
)

var dropped atomic.Uint64

// Dropped returns the number of lines that the queues of this process have not been able to write.
func Dropped() uint64 { return dropped.Load() }

// Queue is a writer that passes its input on in the background, in order. It is safe for concurrent use.
type Queue struct {
	out     io.Writer
	resumed func(lines uint64)

	mu      sync.Mutex // mu guards the fields below. It is never held during a write to out.
	pending [][]byte
	size    int           // The bytes in pending, and in the write that is in progress.
	idle    chan struct{} // This is closed when the queue becomes empty, and is nil while it is empty.
	began   time.Time     // When the write that is in progress began.
	slow    bool          // The last write took longer than fastWrite.
	lost    uint64        // The dropped lines that resumed has not been called for.
}

// New returns a queue for out. After lines have been dropped, it calls resumed once out works again.
func New(out io.Writer, resumed func(lines uint64)) *Queue { return &Queue{out: out, resumed: resumed} }

// Write queues a copy of p, or drops it if the queue is full. It never returns an error. While the output is fast, it
// returns after p has been written, so that a crash does not lose the lines that precede it.
func (q *Queue) Write(p []byte) (int, error) {
	if written := q.add(p); written != nil {
		timer := time.NewTimer(maxWait)
		defer timer.Stop()
		select {
		case <-written:
		case <-timer.C:
		}
	}
	return len(p), nil
}

// add returns a channel to wait for, or nil if the output is busy or slow.
func (q *Queue) add(p []byte) (written <-chan struct{}) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.size > 0 && q.size+len(p) > maxBytes {
		q.drop(p)
		return nil
	}
	q.pending, q.size = append(q.pending, bytes.Clone(p)), q.size+len(p)
	if q.idle != nil {
		return nil
	}
	q.idle, q.began = make(chan struct{}), time.Now()
	go q.drain()
	if q.slow {
		return nil
	}
	return q.idle
}

// drop counts the lines of p. The caller must hold mu.
func (q *Queue) drop(p []byte) {
	lines := uint64(max(1, bytes.Count(p, []byte{'\n'})))
	q.lost += lines
	dropped.Add(lines)
}

// drain writes until the queue is empty.
func (q *Queue) drain() {
	for p, ok := q.next(); ok; p, ok = q.next() {
		_, err := q.out.Write(p)
		if lost := q.finish(p, err); lost > 0 {
			q.resumed(lost)
		}
	}
}

// next removes the oldest entry. If there is none, it marks the queue as idle.
func (q *Queue) next() (p []byte, ok bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.pending) == 0 {
		close(q.idle)
		q.idle, q.pending = nil, nil
		return nil, false
	}
	p, q.pending[0] = q.pending[0], nil
	q.pending, q.began = q.pending[1:], time.Now()
	return p, true
}

// finish records the result of a write. It returns the number of dropped lines once the output has caught up.
func (q *Queue) finish(p []byte, err error) (lost uint64) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.size, q.slow = q.size-len(p), time.Since(q.began) > fastWrite
	if err != nil {
		q.drop(p)
	} else if q.size <= maxBytes/2 {
		lost, q.lost = q.lost, 0
	}
	return lost
}

// Trim drops the oldest lines until the queue has at most limit bytes, or only the write that is in progress.
func (q *Queue) Trim(limit int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for ; q.size > limit && len(q.pending) > 0; q.pending = q.pending[1:] {
		q.size -= len(q.pending[0])
		q.drop(q.pending[0])
	}
}

// Flush waits until the queue is empty, ctx ends, or one write has been blocked for the given time.
func (q *Queue) Flush(ctx context.Context, blocked time.Duration) {
	for ctx.Err() == nil {
		q.mu.Lock()
		idle, left := q.idle, blocked-time.Since(q.began)
		q.mu.Unlock()
		if idle == nil || left <= 0 {
			return
		}
		select {
		case <-idle:
		case <-time.After(left):
		case <-ctx.Done():
		}
	}
}
