package api

import (
	"context"
	"errors"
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
	err = s.inHeavySlot(ctx, client, func() error {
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
	err = s.inHeavySlot(ctx, client, func() (err error) {
		result, _, err = build()
		return err
	})
	fits = err == nil
	return result, charged, err
}

// inHeavySlot calls run as soon as the client gets one of the Limits.Heavy slots. If run returns soundnessPending, it
// waits without a slot, so that other clients are not blocked, and then calls run again.
func (s *Server) inHeavySlot(ctx context.Context, client netip.Prefix, run func() error) error {
	for {
		err := s.runInSlot(ctx, client, run)
		pending, ok := errors.AsType[soundnessPending](err)
		if !ok {
			return err
		}
		if s.sound.await(ctx, pending.block); ctx.Err() != nil {
			return ctx.Err()
		}
	}
}

func (s *Server) runInSlot(ctx context.Context, client netip.Prefix, run func() error) error {
	if err := s.heavy.Acquire(ctx, client); err != nil {
		return err
	}
	defer s.heavy.Release(client)
	return run()
}
