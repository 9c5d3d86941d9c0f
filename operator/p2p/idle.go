package p2p

import (
	"context"
	"io"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
)

// Opening and closing a stream takes more packets than a small request with its answer. So an operator that has
// answered may offer the stream for another request, with one byte behind the answer. Releases that know nothing of it
// close the stream there, and do not read that byte.
const (
	offerStream = 1
	// idleFor is how long the offer is taken up. Who made it waits longer: the two must not cross.
	idleFor = 5 * time.Second
	// maxIdle bounds such streams in each direction; each holds on to its window's share of the muxer's memory.
	maxIdle = 64
)

// idleStreams are those that were offered to this node: at most one for each link and protocol. The zero value is
// ready.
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

// take is nil when there is none.
func (i *idleStreams) take(k idleKey) network.Stream {
	i.mu.Lock()
	defer i.mu.Unlock()
	s := i.streams[k]
	if s == nil || time.Since(s.since) >= idleFor || !s.expiry.Stop() { // a paused process has late timers
		return nil
	}
	delete(i.streams, k)
	return s.Stream
}

// keep is false when there is no place.
func (i *idleStreams) keep(k idleKey, s network.Stream) bool {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.streams[k] != nil || len(i.streams) >= maxIdle {
		return false
	}
	if i.streams == nil {
		i.streams = map[idleKey]*idleStream{}
	}
	i.streams[k] = &idleStream{s, time.Now(), time.AfterFunc(idleFor, func() {
		i.mu.Lock()
		delete(i.streams, k)
		i.mu.Unlock()
		reset(s)
	})}
	return true
}

// readOffer reads behind an answer.
func readOffer(s io.Reader) bool {
	var b [1]byte
	_, err := io.ReadFull(s, b[:])
	return err == nil && b[0] == offerStream
}

// servedStream is a stream on which this node answers.
type servedStream struct {
	network.Stream
	offers  chan struct{} // the network's: a token for each stream that was offered
	offered bool
	ahead   []byte // of the request, read while waiting for it
}

func (s *servedStream) Read(b []byte) (int, error) {
	if len(s.ahead) == 0 {
		return s.Stream.Read(b)
	}
	n := copy(b, s.ahead)
	s.ahead = s.ahead[n:]
	return n, nil
}

// offer is what goes behind an answer: nothing when there is no place.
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

// withdraw gives the stream's place back.
func (s *servedStream) withdraw() {
	if s.offered {
		<-s.offers
	}
}

// awaitRequest reports whether another request has begun. The last answer may be on its way for all of timeout.
func (s *servedStream) awaitRequest(ctx context.Context, timeout time.Duration) bool {
	defer context.AfterFunc(ctx, func() { reset(s) })()
	if s.SetDeadline(time.Now().Add(timeout+2*idleFor)) != nil {
		return false
	}
	s.ahead = make([]byte, frameHeader)
	_, err := io.ReadFull(s.Stream, s.ahead)
	return err == nil
}
