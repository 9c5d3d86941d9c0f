// Package heads compares the newest blocks of several Ethereum endpoints, so that an endpoint that has stalled or is
// syncing is not used. A block number cannot be verified, so one endpoint cannot displace others just by claiming a
// high one.
package heads

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"time"

	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/internal/failover"
)

const (
	// MaxLag is the number of blocks by which an endpoint may differ from the others.
	MaxLag = 3
	// maxInterval is the longest regular time between two blocks, which is an Ethereum slot.
	maxInterval = 12 * time.Second
)

// Reader returns an endpoint's header with a number, or its newest header if the number is nil. Only the fields Number
// and Time are required.
type Reader[T any] func(ctx context.Context, endpoint T, number *big.Int) (*types.Header, error)

// Tracker marks the members of a group that are behind. It is safe for concurrent use.
type Tracker[T any] struct {
	group   *failover.Group[T]
	read    Reader[T]
	observe func(*failover.Member[T], error)

	turn   chan struct{} // Holding its one slot grants access to the fields below.
	newest map[*failover.Member[T]]*Newest
	// target holds, for each endpoint that is behind, the height that the others had. It lets the endpoint stay marked
	// while the others fail.
	target map[*failover.Member[T]]uint64
}

// NewTracker returns a tracker for a group. Each comparison passes every queried member to observe, with the reason why
// it cannot be used or with nil.
func NewTracker[T any](g *failover.Group[T], read Reader[T], observe func(*failover.Member[T], error)) *Tracker[T] {
	t := &Tracker[T]{group: g, read: read, observe: observe, turn: make(chan struct{}, 1),
		newest: map[*failover.Member[T]]*Newest{}, target: map[*failover.Member[T]]uint64{}}
	for _, m := range g.Ordered() {
		t.newest[m] = &Newest{}
	}
	return t
}

type response[T any] = failover.Response[T, *types.Header]

// Compare reads the head of every available endpoint, and returns that of the first one that is up to date. It returns
// an error if each endpoint fails or is behind.
func (t *Tracker[T]) Compare(ctx context.Context) (head *types.Header, err error) {
	select {
	case t.turn <- struct{}{}:
		defer func() { <-t.turn }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	responses := failover.Poll(ctx, t.group, t.header(nil))
	reference := t.reference(ctx, responses)
	for _, got := range responses {
		if got.Err == nil {
			got.Err = t.judge(ctx, got, reference)
			t.group.SetBehind(got.From, got.Err != nil)
		}
		if got.Err == nil && head == nil {
			head = got.Value
			t.group.Prefer(got.From)
		}
		t.observe(got.From, got.Err)
		err = errors.Join(err, got.Err)
	}
	if head == nil {
		return nil, err
	}
	return head, nil
}

func (t *Tracker[T]) header(number *big.Int) failover.Request[T, *types.Header] {
	return func(ctx context.Context, e T) (*types.Header, error) { return t.read(ctx, e, number) }
}

// reference returns the height of the chain. If one endpoint is far ahead of all others, its height only counts if the
// others have stopped keeping up by their own timestamps.
func (t *Tracker[T]) reference(ctx context.Context, responses []response[T]) uint64 {
	valid := slices.DeleteFunc(slices.Clone(responses), func(r response[T]) bool { return r.Err != nil })
	if len(valid) == 0 {
		return 0
	}
	for _, got := range valid {
		t.newest[got.From].Saw(got.Value)
	}
	slices.SortStableFunc(valid, func(a, b response[T]) int { return b.Value.Number.Cmp(a.Value.Number) })
	highest, second := valid[0].Value.Number.Uint64(), valid[min(1, len(valid)-1)]
	switch height := second.Value.Number.Uint64(); {
	case len(valid) > 2 && t.newest[second.From].Stale() == nil, highest-height > MaxLag && t.keepsUp(ctx, second):
		return height
	default:
		return highest
	}
}

// keepsUp reports whether an endpoint's head is so recent that its chain cannot be more than MaxLag blocks further.
func (t *Tracker[T]) keepsUp(ctx context.Context, got response[T]) bool {
	head, age := got.Value, time.Since(t.newest[got.From].made)
	if head.Time == 0 || head.Number.Sign() == 0 || age >= (MaxLag+1)*maxInterval {
		return false
	}
	before := t.header(new(big.Int).Sub(head.Number, big.NewInt(1)))
	parent, err := failover.FirstOf(ctx, t.group, []*failover.Member[T]{got.From}, before)
	return err != nil || age < (MaxLag+1)*time.Duration(max(1, head.Time-parent.Time))*time.Second
}

// judge returns the reason why an endpoint that responded cannot be used, or nil.
func (t *Tracker[T]) judge(ctx context.Context, got response[T], reference uint64) error {
	height := got.Value.Number.Uint64()
	if target := t.target[got.From]; target > reference && differ(height, target) && !t.keepsUp(ctx, got) {
		reference = target
	}
	delete(t.target, got.From)
	if !differ(height, reference) {
		return nil
	}
	if height < reference {
		t.target[got.From] = reference
	}
	return fmt.Errorf("%s: its newest block is %d, but other endpoints are at %d", got.From.Name, height, reference)
}

func differ(a, b uint64) bool { return max(a, b)-min(a, b) > MaxLag }
