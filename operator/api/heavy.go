package api

import (
	"context"
	"net/netip"
)

// buildHeavy calls build with inHeavySlot, which limits how many responses with payloads or proofs are built at once.
// It charges the size that build returns to the client's memory budget for unread responses. If there is no error, the
// caller must release the charged bytes.
//
// If the budget is exhausted, buildHeavy discards the result, waits for the budget, and calls build again. Waiting with
// the result would leave its memory unbounded, and waiting in the slot would let a client that does not read its
// responses block all other clients.
func buildHeavy[T any](ctx context.Context, s *Server, client netip.Prefix,
	build func() (T, int64, error)) (result T, charged int64, err error) {
	fits := false
	err = s.inHeavySlot(ctx, func() error {
		first, size, err := build()
		if charged, fits = size, err == nil && s.unread.TryAcquire(client, size); fits {
			result = first
		}
		return err
	})
	if err != nil || fits {
		return result, charged, err
	}
	if err := s.unread.Acquire(ctx, client, charged); err != nil {
		return result, 0, err
	}
	defer func() { // this cleanup is deferred so that it also runs if build panics
		if !fits {
			s.unread.Release(client, charged)
		}
	}()
	err = s.inHeavySlot(ctx, func() (err error) {
		result, _, err = build()
		return err
	})
	fits = err == nil
	return result, charged, err
}

// inHeavySlot calls run as soon as fewer than Limits.Heavy other calls are running.
func (s *Server) inHeavySlot(ctx context.Context, run func() error) error {
	select {
	case s.heavy <- struct{}{}:
		defer func() { <-s.heavy }()
		return run()
	case <-ctx.Done():
		return ctx.Err()
	}
}
