// Package failover chooses among sources that can replace each other, such as Ethereum endpoints or sequencer nodes.
// Every request has its own timeout, and a source that fails or is behind the others is tried last.
//
// The caller decides what counts as a response. It should verify the response inside its request function, so that a
// source that returns invalid data is treated like one that is offline.
package failover

import (
	"cmp"
	"slices"
	"sync"
	"time"
)

// Member is one source of a Group.
type Member[T any] struct {
	// Name is put before the source's errors, unless it is empty. It must not contain a secret.
	Name     string
	Endpoint T

	// The group's mutex guards the following fields.
	timedOut time.Time
	behind   bool
	height   uint64 // The height in the last call of Highest.
}

// DefaultSkip is a value for Options.Skip that suits a service that polls every few seconds.
const DefaultSkip = 30 * time.Second

// Options configure a Group. The zero value is valid.
type Options struct {
	// Timeout limits one request to one source. If it is 0, only the caller's deadline applies.
	Timeout time.Duration
	// Skip is how long Available leaves out a source that timed out, provided that another source is available.
	Skip time.Duration
	// MaxLag is how far a source may be below the best height before Highest marks it as behind.
	MaxLag uint64
}

// Group is a list of sources, ordered from best to worst. It is safe for concurrent use.
type Group[T any] struct {
	options Options

	mu      sync.Mutex // guards members
	members []*Member[T]
}

// New returns a group that tries its members in the given order at first.
func New[T any](options Options, members ...*Member[T]) *Group[T] {
	return &Group[T]{options: options, members: slices.Clone(members)}
}

// Of returns a group with one member for each endpoint. name may be nil if the endpoints' errors already name them.
func Of[T any](options Options, endpoints []T, name func(T) string) *Group[T] {
	members := make([]*Member[T], len(endpoints))
	for i, e := range endpoints {
		members[i] = &Member[T]{Endpoint: e}
		if name != nil {
			members[i].Name = name(e)
		}
	}
	return New(options, members...)
}

// Ordered returns all members, the best first. Those that are behind or timed out recently come last.
func (g *Group[T]) Ordered() []*Member[T] {
	return g.without(func(*Member[T]) bool { return false })
}

// Available is like Ordered, but leaves out the members that timed out recently, unless all did. To query all
// sources repeatedly, use Poll instead.
func (g *Group[T]) Available() []*Member[T] { return g.without(g.skipped) }

// Current is like Ordered, but leaves out the members that are behind, unless all are. Use it if an outdated response
// would be worse than an error.
func (g *Group[T]) Current() []*Member[T] {
	return g.without(func(m *Member[T]) bool { return m.behind })
}

func (g *Group[T]) without(excluded func(*Member[T]) bool) []*Member[T] {
	g.mu.Lock()
	defer g.mu.Unlock()
	members := slices.DeleteFunc(slices.Clone(g.members), excluded)
	if len(members) == 0 {
		members = slices.Clone(g.members)
	}
	slices.SortStableFunc(members, func(a, b *Member[T]) int { return cmp.Compare(g.penalty(a), g.penalty(b)) })
	return members
}

func (g *Group[T]) skipped(m *Member[T]) bool { return time.Since(m.timedOut) < g.options.Skip }

func (g *Group[T]) penalty(m *Member[T]) int {
	switch {
	case g.skipped(m):
		return 2
	case m.behind:
		return 1
	default:
		return 0
	}
}

// Prefer moves members to the front, in the given order.
func (g *Group[T]) Prefer(best ...*Member[T]) {
	g.mu.Lock()
	defer g.mu.Unlock()
	rest := slices.DeleteFunc(g.members, func(m *Member[T]) bool { return slices.Contains(best, m) })
	g.members = slices.Concat(best, rest)
}

// Failed moves a member to the end. First and All do this themselves, so only streams and similar uses need it.
func (g *Group[T]) Failed(failed *Member[T]) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.members = append(slices.DeleteFunc(g.members, func(m *Member[T]) bool { return m == failed }), failed)
}

// SetBehind records whether a member is behind the others. Do not base this on an unverified claim of another source.
func (g *Group[T]) SetBehind(m *Member[T], behind bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	m.behind = behind
}

func (g *Group[T]) isBehind(m *Member[T]) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return m.behind
}
