package client

import (
	"context"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/failover"
)

// A node can send blocks more slowly than the chain grows, and can report any height. A stream therefore compares nodes
// by the blocks that they send. If another node has reported a height that the stream has not delivered, the stream
// reads from both nodes for a short time. It delivers each block from the node that sends it first, and only leaves the
// current node if that one is clearly behind. A false report thus costs one connection, and does not interrupt the
// current node.

const (
	// tickInterval is the time between two height queries, and the time that the current node has to reach the result.
	tickInterval = time.Second
	// A race lasts for at least minRace, and until a block has arrived, but at most for maxRace.
	minRace = 2 * time.Second
	maxRace = 10 * time.Second
	// raceBackoff, multiplied by the number of nodes, is the time between the starts of two races with the same node.
	// Every node is ahead of a stream that is catching up, so this limits the blocks that are downloaded twice.
	raceBackoff = 10 * time.Second
)

// candidate is a node that could replace a stream's current one.
type candidate struct {
	node     *failover.Member[nodeURL]
	reported atomic.Uint64 // the number of blocks that the node has reported since its last race; not verified
	raced    time.Time     // when its last race started
}

// race is the state of the comparison between a stream's current node and the others.
type race[T any] struct {
	candidates []*candidate
	queried    int          // the index of the candidate whose height was queried last
	lastTick   types.Height // the stream's next height at the previous tick

	rival *feed[T] // nil unless a race is in progress
	began time.Time
	from  types.Height // the stream's next height when the race began
}

func newRace[T any](nodes []*failover.Member[nodeURL]) (r race[T]) {
	for _, node := range nodes {
		r.candidates = append(r.candidates, &candidate{node: node})
	}
	return r
}

// messages returns the rival's messages, or nil if there is no race.
func (r *race[T]) messages() <-chan message[T] {
	if r.rival == nil {
		return nil
	}
	return r.rival.messages
}

// tick ends and starts races, and queries the height of one other node.
func (s *stream[T]) tick(ctx context.Context) {
	r := &s.race
	if len(r.candidates) < 2 {
		return
	}
	if age := time.Since(r.began); r.rival != nil && (age >= maxRace || age >= minRace && r.lastTick > r.from) {
		s.endRace()
	}
	if c := s.nextRival(); r.rival == nil && c != nil {
		c.raced = time.Now()
		c.reported.Store(0)
		r.rival, r.began, r.from = s.openFeed(ctx, c.node), c.raced, s.next
	}
	r.lastTick = s.next
	s.queryHeight(ctx)
}

// nextRival returns a node that has reported an undelivered block, or nil. It prefers the node whose last race is the
// oldest, so that faulty nodes cannot take every turn.
func (s *stream[T]) nextRival() (best *candidate) {
	backoff := raceBackoff * time.Duration(len(s.race.candidates))
	for _, c := range s.race.candidates {
		if c.node != s.current.node && c.reported.Load() > uint64(s.next) && time.Since(c.raced) >= backoff &&
			(best == nil || c.raced.Before(best.raced)) {
			best = c
		}
	}
	return best
}

// endRace continues with the rival if the current node has not sent a block that was delivered before the previous
// tick. A node therefore cannot attract the stream by being slightly faster.
func (s *stream[T]) endRace() {
	if r := &s.race; s.current.next.Load() < uint64(r.lastTick) {
		s.current, r.rival = r.rival, s.current
		s.client.group.Prefer(s.current.node)
		s.client.group.Failed(r.rival.node)
	}
	s.dropRival()
}

func (s *stream[T]) dropRival() {
	if r := &s.race; r.rival != nil {
		r.rival.stop()
		r.rival = nil
	}
}

// queryHeight requests the height of the next of the other nodes in the background.
func (s *stream[T]) queryHeight(ctx context.Context) {
	r := &s.race
	r.queried = (r.queried + 1) % len(r.candidates)
	if r.candidates[r.queried].node == s.current.node {
		r.queried = (r.queried + 1) % len(r.candidates)
	}
	c := r.candidates[r.queried]
	s.running.Go(func() {
		var height uint64
		if s.client.do(ctx, http.MethodGet, c.node.Endpoint, "/v0/status/block-height", nil, &height) == nil {
			c.reported.Store(height + 1)
		}
	})
}
