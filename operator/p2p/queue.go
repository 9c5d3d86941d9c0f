package p2p

import (
	"bytes"
	"slices"
	"sync"
)

// queue holds the frames that are waiting to be sent to one peer. It never blocks the sender, and drops the oldest
// frame if it is full. Frame bodies are shared between queues, and are never modified.
type queue struct {
	maxFrames, maxBytes int
	wake                chan struct{} // Holds a token if the queue may be non-empty.

	mu     sync.Mutex // Guards frames and bytes.
	frames [][]byte
	bytes  int
}

func newQueue(frames, size int) *queue {
	return &queue{maxFrames: frames, maxBytes: size, wake: make(chan struct{}, 1)}
}

// push adds a frame, and returns the number of older frames that it dropped.
func (q *queue) push(body []byte) (dropped int) {
	q.mu.Lock()
	for len(q.frames) > 0 && (len(q.frames) >= q.maxFrames || q.bytes+len(body) > q.maxBytes) {
		q.bytes -= len(q.frames[0])
		q.frames[0] = nil
		q.frames = q.frames[1:]
		dropped++
	}
	q.frames = append(q.frames, body)
	q.bytes += len(body)
	q.mu.Unlock()
	q.signal()
	return dropped
}

// contains reports whether an identical frame is queued.
func (q *queue) contains(body []byte) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return slices.ContainsFunc(q.frames, func(frame []byte) bool { return bytes.Equal(frame, body) })
}

// signal wakes the queue's writer.
func (q *queue) signal() {
	select {
	case q.wake <- struct{}{}:
	default:
	}
}

// take removes and returns the oldest frames that fit into size bytes, including their headers. It returns at least one
// frame unless the queue is empty.
func (q *queue) take(into [][]byte, size int) [][]byte {
	q.mu.Lock()
	defer q.mu.Unlock()
	into = into[:0]
	for len(q.frames) > 0 {
		body := q.frames[0]
		size -= frameHeader + len(body)
		if size < 0 && len(into) > 0 {
			break
		}
		into = append(into, body)
		q.frames[0] = nil
		q.frames = q.frames[1:]
		q.bytes -= len(body)
	}
	if len(q.frames) == 0 {
		q.frames = nil
	}
	return into
}

// size returns the number of queued bytes.
func (q *queue) size() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.bytes
}

func (q *queue) len() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.frames)
}
