package p2p

import (
	"slices"
	"sync"
	"time"
)

// requestSlots limits the concurrent requests of one protocol across all peers. A slow peer can hold a slot until the
// request times out. If all slots are taken, a peer with fewer slots therefore displaces the oldest request of a peer
// with more, so that a few peers cannot block the rest. The mutex guards held and its elements.
type requestSlots struct {
	limit int

	mu   sync.Mutex
	held []*requestSlot // Ordered from oldest to newest.
}

// requestSlot is a request in progress.
type requestSlot struct {
	by      *client
	since   time.Time
	working bool   // Set while the handler runs. The request cannot be displaced then.
	end     func() // Cancels the request without blocking.
}

// fairShare is the time for which a peer's only open request cannot be canceled to make room for another peer.
const fairShare = time.Second

// acquire reserves capacity for one request, or returns nil if none is available.
func (s *requestSlots) acquire(by *client, end func()) *requestSlot {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.held) >= s.limit && !s.displace(by) {
		return nil
	}
	taken := &requestSlot{by: by, since: time.Now(), end: end}
	s.held = append(s.held, taken)
	return taken
}

// displace makes room for the peer by. It cancels the oldest request of a peer that has at least two more open requests
// than by. One more is enough if the request is older than fairShare. The caller must hold mu.
func (s *requestSlots) displace(by *client) bool {
	has := map[*client]int{}
	for _, h := range s.held {
		has[h.by]++
	}
	for i, h := range s.held {
		if more := has[h.by] - has[by]; !h.working && (more > 1 || more == 1 && time.Since(h.since) >= fairShare) {
			s.held = slices.Delete(s.held, i, i+1)
			h.end()
			return true
		}
	}
	return false
}

// setWorking records whether the handler is running, rather than waiting for the peer.
func (s *requestSlots) setWorking(on *requestSlot, works bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	on.working = works
}

func (s *requestSlots) release(left *requestSlot) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.held = slices.DeleteFunc(s.held, func(h *requestSlot) bool { return h == left })
}
