package availability

import (
	"context"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/backoff"
)

// RelayIndex represents the relay wherever an operator index is expected.
const RelayIndex types.OperatorIndex = math.MaxUint32

// source identifies an operator of an epoch, or the relay.
type source struct {
	epoch types.Epoch // 0 for the relay
	index types.OperatorIndex
}

// A source is tried last for badPenalty after it sends invalid data, and for slowPenalty after it is too slow. The
// penalty doubles on each consecutive failure, and a valid response ends it. Penalized operators are still used,
// because all of them may be needed if f of the stake is offline.
const (
	badPenalty  = time.Second
	slowPenalty = 250 * time.Millisecond
	maxDoubling = 8
)

// reputation is the penalty and the request limit of one source.
type reputation struct {
	until    time.Time // end of the penalty
	failures int       // consecutive failures
	tokens   chan struct{}
	ranges   chan struct{} // separate tokens, so that a share for a vote never waits for ranges
}

// reputations tracks all sources. The mutex guards the map and its values, except for the token channels.
type reputations struct {
	perPeer int
	relayed func(types.Epoch, types.OperatorIndex) bool // may be nil
	mu      sync.Mutex
	of      map[source]*reputation
}

func newReputations(perPeer int, relayed func(types.Epoch, types.OperatorIndex) bool) *reputations {
	return &reputations{perPeer: perPeer, relayed: relayed, of: map[source]*reputation{}}
}

func (r *reputations) get(from source) *reputation {
	found := r.of[from]
	if found == nil {
		found = &reputation{tokens: make(chan struct{}, r.perPeer), ranges: make(chan struct{}, rangesPerPeer)}
		r.of[from] = found
	}
	return found
}

// acquire waits until the source has capacity for another request. On success, call leave when the request ends.
func (r *reputations) acquire(ctx context.Context, from source) (leave func(), err error) {
	r.mu.Lock()
	tokens := r.get(from).tokens
	r.mu.Unlock()
	return func() { <-tokens }, acquire(ctx, tokens)
}

// acquireRange is like acquire, for a request for a range.
func (r *reputations) acquireRange(ctx context.Context, from source) (leave func(), err error) {
	r.mu.Lock()
	tokens := r.get(from).ranges
	r.mu.Unlock()
	return func() { <-tokens }, acquire(ctx, tokens)
}

// penalize makes a source the last choice for downloads, for a while.
func (r *reputations) penalize(from source, penalty time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	found := r.get(from)
	if until := time.Now().Add(backoff.Delay(penalty, penalty<<maxDoubling, found.failures)); until.After(found.until) {
		found.until = until
	}
	found.failures++
}

// clearPenalty ends a source's penalty and resets its failure count.
func (r *reputations) clearPenalty(from source) {
	r.mu.Lock()
	defer r.mu.Unlock()
	found := r.get(from)
	found.until, found.failures = time.Time{}, 0
}

// isTrusted reports whether a source has no current penalty.
func (r *reputations) isTrusted(from source) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	found := r.of[from]
	return found == nil || !found.until.After(time.Now())
}

// sort moves relayed and then penalized operators to the end of list, and otherwise preserves the order.
func (r *reputations) sort(e types.Epoch, list []types.OperatorIndex) {
	var penalized, relayed []types.OperatorIndex
	first := list[:0]
	for _, i := range list {
		switch {
		case !r.isTrusted(source{e, i}):
			penalized = append(penalized, i)
		case r.relayed != nil && r.relayed(e, i):
			relayed = append(relayed, i)
		default:
			first = append(first, i)
		}
	}
	copy(list[len(first):], slices.Concat(relayed, penalized))
}

// forget deletes the state of an epoch's operators.
func (r *reputations) forget(e types.Epoch) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for from := range r.of {
		if from.epoch == e && from.index != RelayIndex && from != upstreamSource {
			delete(r.of, from)
		}
	}
}
