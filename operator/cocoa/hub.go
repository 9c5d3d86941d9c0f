package cocoa

import (
	"sync"
	"sync/atomic"

	"github.com/espresso-avs/espresso/core/types"
)

const (
	maxStreams = 2  // per operator, because an old connection may be dead without being closed
	maxFrames  = 64 // queued frames per subscriber
	maxPushed  = 64 // payloads that are remembered as already pushed
)

// hub tracks the subscribers and their queued frames, which together use at most limit bytes. If a subscriber does not
// keep up, its oldest frames are dropped. Those are the most likely to be stale, and the operator can get them from its
// peers.
type hub struct {
	limit   int64
	waiting atomic.Int64 // bytes

	mu    sync.Mutex // guards the fields below
	subs  map[types.Address][]*subscriber
	count int
	done  map[pushKey]struct{}
	order []pushKey
}

type pushKey struct {
	epoch      types.Epoch
	commitment types.Hash
}

// subscriber is one push stream. Its mutex guards frames and left.
type subscriber struct {
	hub  *hub
	wake chan struct{} // signals that a frame is queued
	gone chan struct{} // closed when a newer stream of the operator replaces this one

	mu     sync.Mutex
	frames [][]byte
	left   bool
}

func newHub(limit int64) *hub {
	return &hub{limit: limit, subs: map[types.Address][]*subscriber{}, done: map[pushKey]struct{}{}}
}

// subscribe opens a stream for an operator, and closes its oldest one if it has too many.
func (h *hub) subscribe(operator types.Address) *subscriber {
	s := &subscriber{hub: h, wake: make(chan struct{}, 1), gone: make(chan struct{})}
	h.mu.Lock()
	defer h.mu.Unlock()
	list := append(h.subs[operator], s)
	h.count++
	if len(list) > maxStreams {
		close(list[0].gone)
		list = append([]*subscriber(nil), list[1:]...)
		h.count--
	}
	h.subs[operator] = list
	return s
}

// unsubscribe removes a stream and drops its queued frames.
func (h *hub) unsubscribe(operator types.Address, s *subscriber) {
	h.mu.Lock()
	for i, other := range h.subs[operator] {
		if other == s {
			h.subs[operator] = append(append([]*subscriber(nil), h.subs[operator][:i]...), h.subs[operator][i+1:]...)
			h.count--
			break
		}
	}
	if len(h.subs[operator]) == 0 {
		delete(h.subs, operator)
	}
	h.mu.Unlock()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.left = true
	for len(s.frames) > 0 {
		s.pop()
	}
}

// operators returns the subscribed operators.
func (h *hub) operators() []types.Address {
	h.mu.Lock()
	defer h.mu.Unlock()
	out := make([]types.Address, 0, len(h.subs))
	for a := range h.subs {
		out = append(out, a)
	}
	return out
}

func (h *hub) size() (subscribers int, bytes int64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.count, h.waiting.Load()
}

// send queues a frame for an operator's streams without blocking. The caller must not modify the frame afterward.
func (h *hub) send(operator types.Address, frame []byte) (sent, dropped int) {
	h.mu.Lock()
	list := h.subs[operator]
	h.mu.Unlock()
	for _, s := range list {
		sent++
		dropped += s.add(frame)
	}
	return sent, dropped
}

func (s *subscriber) add(frame []byte) (dropped int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	n := int64(len(frame))
	if s.left {
		return 0
	}
	for len(s.frames) > 0 && (len(s.frames) >= maxFrames || s.hub.waiting.Load()+n > s.hub.limit) {
		s.pop()
		dropped++
	}
	if s.hub.waiting.Add(n) > s.hub.limit { // Drop the new frame if other subscribers' queues use up the limit.
		s.hub.waiting.Add(-n)
		return dropped + 1
	}
	s.frames = append(s.frames, frame)
	select {
	case s.wake <- struct{}{}:
	default:
	}
	return dropped
}

// pop removes and returns the oldest frame. The caller must hold mu.
func (s *subscriber) pop() []byte {
	f := s.frames[0]
	s.frames[0] = nil
	s.frames = s.frames[1:]
	s.hub.waiting.Add(-int64(len(f)))
	return f
}

// next removes and returns the oldest frame, or returns nil if the queue is empty.
func (s *subscriber) next() []byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.frames) == 0 {
		return nil
	}
	return s.pop()
}

// notePushed remembers that a payload was pushed in an epoch.
func (h *hub) notePushed(e types.Epoch, commitment types.Hash) {
	k := pushKey{e, commitment}
	h.mu.Lock()
	defer h.mu.Unlock()
	if _, twice := h.done[k]; twice {
		return
	}
	h.done[k] = struct{}{}
	h.order = append(h.order, k)
	if len(h.order) > maxPushed {
		delete(h.done, h.order[0])
		h.order = h.order[1:]
	}
}

func (h *hub) pushed(e types.Epoch, commitment types.Hash) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	_, ok := h.done[pushKey{e, commitment}]
	return ok
}
