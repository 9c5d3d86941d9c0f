package availability

import (
	"context"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/optional"
)

// The operators outside a committee all need the same payloads at about the same time. While the committee is slow,
// they therefore form trees in order of address, and each one downloads from its parent, which is called its upstream
// (docs/internals/tiramisu.md, "Retrieval"). The committee then only serves the roots.

const (
	// slowCommittee is the duration of a download from the committee at which a node starts to use its upstream.
	slowCommittee = time.Second
	// upstreamTerm is how long it does so. It then measures the committee again.
	upstreamTerm = 20 * time.Second
	// maxUpstreamWait limits the wait for an upstream that does not have a payload yet.
	maxUpstreamWait = 8 * time.Second
	upstreamPoll    = 250 * time.Millisecond
)

// upstreamSource holds the reputation of the upstream, which outlasts an epoch.
var upstreamSource = source{0, RelayIndex - 1}

// upstreamState says until when a node uses its upstream, and how long one retrieval waits for it. The wait follows the
// speed of the committee, so a faulty upstream can only slow a node down by a constant factor.
type upstreamState struct {
	until time.Time
	wait  time.Duration
}

// noteCommitteeTime records the duration of a download that did not come from the upstream.
func (l *Layer) noteCommitteeTime(took time.Duration) {
	if took < slowCommittee {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	now := time.Now()
	if now.After(l.upstream.until) {
		l.upstream.wait = 0
	}
	l.upstream = upstreamState{now.Add(upstreamTerm), min(max(l.upstream.wait, 2*took), maxUpstreamWait)}
}

// upstreamOf returns the position of an outsider's upstream among the outsiders, or false if it is a root. There is one
// root for every two members. No outsider has more than two children, and most have one.
func upstreamOf(position, members int) (int, bool) {
	roots := (members + 1) / 2
	return (position - roots + 1) * 3 / 4, position >= roots
}

// chooseUpstream returns this node's upstream and the time to wait for it, which is 0 if it should not be used.
func (l *Layer) chooseUpstream(number types.Epoch, e *epoch) (source, time.Duration) {
	l.mu.Lock()
	state := l.upstream
	l.mu.Unlock()
	ranker, ok := l.fetcher.(optional.OutsiderRanker)
	if !ok || e.self.Member || time.Now().After(state.until) || !l.reputations.isTrusted(upstreamSource) {
		return source{}, 0
	}
	members := e.params.Operators()
	position, ok := upstreamOf(ranker.OutsidersBefore(number), members)
	if !ok {
		return source{}, 0
	}
	return source{number, types.OperatorIndex(members + position)}, state.wait
}

// fetchFromUpstream fills in the entries of out that are nil with the payloads that the upstream provides in time.
func (l *Layer) fetchFromUpstream(ctx context.Context, e *epoch, blocks []*types.Block, out []*Data, why purpose) {
	from, wait := l.chooseUpstream(blocks[0].Slot.Epoch, e)
	fetcher, ok := l.fetcher.(RangeFetcher)
	if !ok || wait == 0 || why != newPayload && why != oldPayload { // The upstream may have deleted other payloads.
		return
	}
	short, cancel := context.WithTimeout(ctx, 2*wait) // A download that has begun may finish.
	defer cancel()
	for end := time.Now().Add(wait); ; {
		err := l.fetchRangeFrom(short, fetcher, e, from, blocks, out, why)
		if l.reportRefusal(from, err); !slices.Contains(out, nil) {
			l.reputations.clearPenalty(upstreamSource)
			return
		}
		if err != nil || time.Now().After(end) || clock.Sleep(short, upstreamPoll) != nil {
			break
		}
	}
	if ctx.Err() == nil && l.reputations.isTrusted(upstreamSource) { // Concurrent failures count once.
		l.reputations.penalize(upstreamSource, 2*wait)
	}
}
