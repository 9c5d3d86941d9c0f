package p2p

import (
	"context"
	"io"
	"sync"
	"time"
)

const (
	// timePerByte is the time that a request gains for each transferred byte. It corresponds to 4 kB/s, because an
	// honest peer may share a slow uplink among all operators.
	timePerByte = 250 * time.Microsecond
	// silentTimeouts limits the time that a request can save up, in multiples of Protocol.Timeout. It is more than one,
	// because written data may still be in the buffers of the connection.
	silentTimeouts = 2
	// totalTimeouts limits the whole request in the same unit, so that a slow peer cannot hold a slot for long.
	totalTimeouts = 8
)

// transfer is the deadline of one request, which moves while data is transferred. A fixed deadline would discard a
// partial upload on a congested link, and the retry would add to the congestion.
type transfer struct {
	timeout time.Duration
	timer   *time.Timer

	mu       sync.Mutex // Guards deadline.
	deadline time.Time
}

// startTransfer returns a context that ends at the transfer's deadline, with the cause context.DeadlineExceeded.
func startTransfer(ctx context.Context, timeout time.Duration) (context.Context, *transfer, context.CancelFunc) {
	ctx, cancel := context.WithTimeout(ctx, totalTimeouts*timeout)
	ctx, expire := context.WithCancelCause(ctx)
	t := &transfer{timeout: timeout, deadline: time.Now().Add(timeout),
		timer: time.AfterFunc(timeout, func() { expire(context.DeadlineExceeded) })}
	return ctx, t, func() {
		t.timer.Stop()
		cancel()
	}
}

func (t *transfer) extend(bytes int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.timer.Stop() {
		now := time.Now()
		left := min(t.deadline.Sub(now)+time.Duration(bytes)*timePerByte, silentTimeouts*t.timeout)
		t.deadline = now.Add(left)
		t.timer.Reset(left)
	}
}

// transferStream is a stream whose reads and writes extend the deadline of a transfer.
type transferStream struct {
	stream   io.ReadWriter
	transfer *transfer
}

// Read implements io.Reader.
func (s transferStream) Read(b []byte) (int, error) {
	n, err := s.stream.Read(b)
	s.transfer.extend(n)
	return n, err
}

// Write implements io.Writer.
func (s transferStream) Write(b []byte) (int, error) {
	n, err := s.stream.Write(b)
	s.transfer.extend(n)
	return n, err
}
