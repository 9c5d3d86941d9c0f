package p2p

import (
	"context"
	"fmt"
	"sync"
	"time"

	"golang.org/x/sync/singleflight"
)

// maxUnconfirmedStreams limits the new streams that a peer may not have accepted yet. A request that has timed out is
// still in the connection's buffers, so retries on a congested link would otherwise arrive by the hundreds. At 256
// streams, the peer runs out of muxer memory for this node, and closes the connection.
const maxUnconfirmedStreams = 64

// protoConfirm is a probe that can wait behind a long queue.
var protoConfirm = Protocol{Name: protoProbe.Name, MaxResponse: protoProbe.MaxResponse, Timeout: 30 * time.Second}

// newStreams counts the request streams of one connection. Any response confirms the streams that were opened before
// its request, because a connection delivers its data in order.
type newStreams struct {
	probe singleflight.Group

	mu                sync.Mutex // Guards the fields below.
	opened, confirmed int64
}

// tryOpen counts a new stream, or returns false if too many are unconfirmed.
func (s *newStreams) tryOpen() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.opened-s.confirmed >= maxUnconfirmedStreams {
		return false
	}
	s.opened++
	return true
}

func (s *newStreams) counts() (opened, confirmed int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.opened, s.confirmed
}

func (s *newStreams) confirm(opened int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.confirmed = max(s.confirmed, opened)
}

// awaitNewStream waits until a request may open a stream on l. It sends a probe if necessary, because the callers of
// all earlier requests may have stopped waiting for their responses.
func (n *Network) awaitNewStream(ctx context.Context, l *link, p *Protocol) error {
	for p.Name != protoProbe.Name && !l.streams.tryOpen() {
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case result := <-l.streams.probe.DoChan("", func() (any, error) { return nil, n.confirmStreams(l) }):
			if result.Err != nil {
				return result.Err
			}
		}
	}
	return nil
}

// confirmStreams waits until the peer has received all streams so far. A rejected probe shows that too.
func (n *Network) confirmStreams(l *link) error {
	opened, _ := l.streams.counts()
	_, err := n.roundTrip(l.ctx, l, &protoConfirm, nil)
	if _, confirmed := l.streams.counts(); confirmed < opened {
		return fmt.Errorf("no response to earlier requests: %w", err)
	}
	return nil
}
