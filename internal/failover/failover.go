// Package failover chooses among Ethereum endpoints that can replace each other. It decides in which order they are
// tried, how long each may take, and when an unresponsive one is skipped. The caller decides what counts as a response.
package failover

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"
)

// Member is one endpoint of a Group.
type Member[T any] struct {
	// Name appears in errors, and must not contain a secret.
	Name     string
	Endpoint T

	timedOut time.Time // guarded by the group's mutex
}

// Options configure a Group. The zero value is valid.
type Options struct {
	// Timeout limits one request to one endpoint. If it is 0, only the caller's deadline applies.
	Timeout time.Duration
	// Skip is how long an endpoint that timed out is left out, provided that another endpoint is available.
	Skip time.Duration
}

// Group is a list of endpoints, ordered from best to worst. It is safe for concurrent use.
type Group[T any] struct {
	options Options

	mu      sync.Mutex // guards members
	members []*Member[T]
}

// New returns a group that tries its members in the given order at first.
func New[T any](options Options, members ...*Member[T]) *Group[T] {
	return &Group[T]{options: options, members: slices.Clone(members)}
}

// Available returns the members to try, the best first. It leaves out those that timed out recently, unless all did.
func (g *Group[T]) Available() []*Member[T] {
	g.mu.Lock()
	defer g.mu.Unlock()
	available := slices.DeleteFunc(slices.Clone(g.members), func(m *Member[T]) bool {
		return time.Since(m.timedOut) < g.options.Skip
	})
	if len(available) == 0 {
		return slices.Clone(g.members)
	}
	return available
}

// Prefer moves members to the front, in the given order.
func (g *Group[T]) Prefer(best ...*Member[T]) {
	g.mu.Lock()
	defer g.mu.Unlock()
	rest := slices.DeleteFunc(g.members, func(m *Member[T]) bool { return slices.Contains(best, m) })
	g.members = slices.Concat(best, rest)
}

// Request sends one request to one endpoint.
type Request[T, R any] func(ctx context.Context, endpoint T) (R, error)

// Response is the result of a Request. Err names the endpoint.
type Response[T, R any] struct {
	From  *Member[T]
	Value R
	Err   error
}

// First tries one endpoint after the other until the request succeeds, and prefers that endpoint from then on. If the
// request fails everywhere, First returns all errors.
func First[T, R any](ctx context.Context, g *Group[T], request Request[T, R]) (R, error) {
	var failures []error
	members := g.Available()
	for i, m := range members {
		share, cancel := shareOfTime(ctx, len(members)-i)
		got := send(share, g, m, request)
		cancel()
		if got.Err == nil {
			g.Prefer(slices.Concat(members[i:], members[:i])...)
			return got.Value, nil
		}
		if failures = append(failures, got.Err); ctx.Err() != nil {
			break
		}
	}
	var none R
	return none, errors.Join(failures...)
}

// All sends the request to the members at the same time, and returns their responses in the same order.
func All[T, R any](ctx context.Context, g *Group[T], members []*Member[T], request Request[T, R]) []Response[T, R] {
	responses := make([]Response[T, R], len(members))
	var running sync.WaitGroup
	for i, m := range members {
		running.Go(func() { responses[i] = send(ctx, g, m, request) })
	}
	running.Wait()
	return responses
}

// send runs a request within the group's timeout, and records whether it timed out.
func send[T, R any](ctx context.Context, g *Group[T], m *Member[T], request Request[T, R]) Response[T, R] {
	if g.options.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, g.options.Timeout)
		defer cancel()
	}
	value, err := request(ctx, m.Endpoint)
	if err != nil {
		err = fmt.Errorf("%s: %w", m.Name, err)
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if m.timedOut = (time.Time{}); errors.Is(ctx.Err(), context.DeadlineExceeded) {
		m.timedOut = time.Now()
	}
	return Response[T, R]{From: m, Value: value, Err: err}
}

// shareOfTime divides the time until the caller's deadline evenly among the remaining endpoints, so that one that
// hangs cannot use all of it.
func shareOfTime(ctx context.Context, remaining int) (context.Context, context.CancelFunc) {
	deadline, ok := ctx.Deadline()
	if !ok || remaining == 1 {
		return ctx, func() {}
	}
	return context.WithTimeout(ctx, time.Until(deadline)/time.Duration(remaining))
}
