package failover

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"
)

// ErrNoSource means that there was no source to send a request to.
var ErrNoSource = errors.New("no source is available")

// Request sends one request to one source. Its context ends when it returns.
type Request[T, R any] func(ctx context.Context, endpoint T) (R, error)

// Response is the result of a Request. Err names the source.
type Response[T, R any] struct {
	From  *Member[T]
	Value R
	Err   error
}

type stopError struct{ error }

func (e stopError) Unwrap() error { return e.error }

// Stop marks a non-nil error as one that every source would return. First then returns err without trying another
// source, and the source keeps its position.
func Stop(err error) error { return stopError{err} }

// First tries one source after the other until the request succeeds. If it fails everywhere, First returns all errors.
func First[T, R any](ctx context.Context, g *Group[T], request Request[T, R]) (R, error) {
	return FirstOf(ctx, g, g.Ordered(), request)
}

// FirstOf is like First, but only tries the given members of the group.
func FirstOf[T, R any](ctx context.Context, g *Group[T], members []*Member[T], request Request[T, R]) (R, error) {
	var none R
	var failures []error
	for i, m := range members {
		share, cancel := shareOfTime(ctx, len(members)-i)
		got := send(share, g, m, request)
		cancel()
		if got.Err == nil {
			return got.Value, nil
		}
		if stop, ok := errors.AsType[stopError](got.Err); ok {
			return none, stop.error
		}
		if failures = append(failures, got.Err); ctx.Err() != nil {
			break
		}
	}
	return none, join(failures)
}

// All sends the request to the members at the same time, and returns their responses in the same order.
func All[T, R any](ctx context.Context, g *Group[T], members []*Member[T], request Request[T, R]) []Response[T, R] {
	responses := make([]Response[T, R], len(members))
	var running sync.WaitGroup
	for i, m := range members {
		running.Go(func() { responses[i] = send(ctx, g, m, request) })
	}
	running.Wait()
	for _, got := range responses { // The resulting order must not depend on which source failed first.
		if got.Err != nil && ctx.Err() == nil {
			g.Failed(got.From)
		}
	}
	return responses
}

// Poll is like All for the available members. If each of them fails or is behind, it also sends the request to those
// that timed out recently, because one of those may be the only good source.
func Poll[T, R any](ctx context.Context, g *Group[T], request Request[T, R]) []Response[T, R] {
	available := g.Available()
	responses := All(ctx, g, available, request)
	if slices.ContainsFunc(responses, func(r Response[T, R]) bool { return r.Err == nil && !g.isBehind(r.From) }) {
		return responses
	}
	skipped := slices.DeleteFunc(g.Ordered(), func(m *Member[T]) bool { return slices.Contains(available, m) })
	return append(responses, All(ctx, g, skipped, request)...)
}

// Highest calls Poll, and returns the result with the greatest height. It marks the sources that failed or are more
// than MaxLag lower as behind, at least until their height changes. The request must verify its result, because a
// source could otherwise win by claiming to be ahead.
func Highest[T, R any](ctx context.Context, g *Group[T], request Request[T, R], height func(R) uint64) (R, error) {
	var best *R
	var failures []error
	responses := Poll(ctx, g, request)
	for _, got := range responses {
		if got.Err != nil {
			failures = append(failures, got.Err)
		} else if best == nil || height(got.Value) > height(*best) {
			best = &got.Value
		}
	}
	if best == nil {
		var none R
		return none, join(failures)
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, got := range responses {
		m, h := got.From, uint64(0)
		if got.Err == nil {
			h = height(got.Value)
		}
		m.behind, m.height = got.Err != nil || height(*best)-h > g.options.MaxLag || m.behind && h == m.height, h
	}
	return *best, nil
}

func join(failures []error) error {
	if len(failures) == 0 {
		return ErrNoSource
	}
	return errors.Join(failures...)
}

// send runs a request within the group's timeout, and records whether it failed or timed out. A request that the caller
// canceled does not count against the source.
func send[T, R any](ctx context.Context, g *Group[T], m *Member[T], request Request[T, R]) Response[T, R] {
	expired := ctx.Err() != nil
	if g.options.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, g.options.Timeout)
		defer cancel()
	}
	value, err := request(ctx, m.Endpoint)
	if _, stopped := errors.AsType[stopError](err); !stopped && !expired && !errors.Is(ctx.Err(), context.Canceled) {
		g.record(m, err, err != nil && ctx.Err() != nil || errors.Is(err, context.DeadlineExceeded))
	}
	if err != nil && m.Name != "" {
		err = fmt.Errorf("%s: %w", m.Name, err)
	}
	return Response[T, R]{From: m, Value: value, Err: err}
}

func (g *Group[T]) record(m *Member[T], err error, timedOut bool) {
	if err != nil {
		g.Failed(m)
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if m.timedOut = (time.Time{}); timedOut {
		m.timedOut = time.Now()
	}
}

// maxShares keeps a source's share of the time useful if there are many sources.
const maxShares = 3

// shareOfTime divides the time until the caller's deadline among the remaining sources, so that one that hangs cannot
// use all of it.
func shareOfTime(ctx context.Context, remaining int) (context.Context, context.CancelFunc) {
	deadline, ok := ctx.Deadline()
	if !ok || remaining == 1 {
		return ctx, func() {}
	}
	return context.WithTimeout(ctx, time.Until(deadline)/time.Duration(min(remaining, maxShares)))
}
