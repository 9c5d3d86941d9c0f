package httpx

import (
	"context"
	"net/netip"
)

// Slots limits how many expensive operations run at once. One client gets at most half of the slots, and its further
// requests wait outside the common queue, so they do not delay other clients.
type Slots struct {
	all  chan struct{}
	each *Unread // counts slots instead of bytes
}

// NewSlots returns n slots.
func NewSlots(n int) *Slots {
	return &Slots{all: make(chan struct{}, n), each: NewUnread(int64(n/2), 1<<62)}
}

// Acquire waits for a slot, or returns the error of ctx. Call Release after each successful call.
func (s *Slots) Acquire(ctx context.Context, client netip.Prefix) error {
	if err := s.each.Acquire(ctx, client, 1); err != nil {
		return err
	}
	select {
	case s.all <- struct{}{}:
		return nil
	case <-ctx.Done():
		s.each.Release(client, 1)
		return ctx.Err()
	}
}

// Release frees the client's slot.
func (s *Slots) Release(client netip.Prefix) {
	<-s.all
	s.each.Release(client, 1)
}
