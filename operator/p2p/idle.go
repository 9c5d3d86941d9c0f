package p2p

import (
	"context"
	"io"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
)

// Opening and closing a stream takes more packets than a small request and its response. A server may therefore offer
// the stream for reuse, by sending one byte after the response. Older releases close the stream instead, and do not
// read that byte.
const (
	offerStream = 1
	// idleTimeout is how long a client may reuse an offered stream. The server waits longer, so that a request cannot
	// race with its close.
	idleTimeout = 5 * time.Second
	// maxIdle is the maximum number of idle streams in each direction. Each one reserves memory in the muxer.
	maxIdle = 64
)

// idleStreams holds the streams that peers have offered for reuse, at most one per link and protocol. The zero value is
// ready to use.
type idleStreams struct {
	mu      sync.Mutex
	streams map[idleKey]*idleStream
}

type idleKey struct {
	link     *link
	protocol string
}

type idleStream struct {
	network.Stream
	since  time.Time
	expiry *time.Timer
}

// take removes and returns an idle stream, or nil if there is none.
func (i *idleStreams) take(k idleKey) network.Stream {
	i.mu.Lock()
	defer i.mu.Unlock()
	s := i.streams[k]
	// Check the age as well as the timer, because timers fire late after the process was paused.
	if s == nil || time.Since(s.since) >= idleTimeout || !s.expiry.Stop() {
		return nil
	}
	delete(i.streams, k)
	return s.Stream
}

// keep stores a stream for reuse. It returns false if there is no capacity.
func (i *idleStreams) keep(k idleKey, s network.Stream) bool {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.streams[k] != nil || len(i.streams) >= maxIdle {
		return false
	}
	if i.streams == nil {
		i.streams = map[idleKey]*idleStream{}
	}
	i.streams[k] = &idleStream{s, time.Now(), time.AfterFunc(idleTimeout, func() {
		i.mu.Lock()
		delete(i.streams, k)
		i.mu.Unlock()
		reset(s)
	})}
	return true
}

// readOffer reports whether the server has offered the stream for reuse after its response.
func readOffer(s io.Reader) bool {
	var b [1]byte
	_, err := io.ReadFull(s, b[:])
	return err == nil && b[0] == offerStream
}

// servedStream is a stream on which this node serves requests.
type servedStream struct {
	network.Stream
	offers  chan struct{} // The network's semaphore, with one token for each stream that is offered for reuse.
	offered bool
	ahead   []byte // The start of the next request, which awaitRequest has already read.
}

func (s *servedStream) Read(b []byte) (int, error) {
	if len(s.ahead) == 0 {
		return s.Stream.Read(b)
	}
	n := copy(b, s.ahead)
	s.ahead = s.ahead[n:]
	return n, nil
}

// offer returns the byte that offers the stream for reuse, or nil if too many streams are idle.
func (s *servedStream) offer() []byte {
	if !s.offered {
		select {
		case s.offers <- struct{}{}:
			s.offered = true
		default:
			return nil
		}
	}
	return []byte{offerStream}
}

// withdraw stops counting the stream toward the limit on streams that are kept open for reuse.
func (s *servedStream) withdraw() {
	if s.offered {
		<-s.offers
	}
}

// awaitRequest waits for the start of another request, and reports whether one arrived. It allows an extra timeout,
// because the previous response may still be in transit.
func (s *servedStream) awaitRequest(ctx context.Context, timeout time.Duration) bool {
	defer context.AfterFunc(ctx, func() { reset(s) })()
	if s.SetDeadline(time.Now().Add(timeout+2*idleTimeout)) != nil {
		return false
	}
	s.ahead = make([]byte, frameHeader)
	_, err := io.ReadFull(s.Stream, s.ahead)
	return err == nil
}
