package operator

import (
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/mempool"
)

const (
	// admitSeconds of what the chain orders for this node may wait; whoever comes later hears at once that it is busy,
	// instead of waiting for minutes.
	admitSeconds = 2
	// slowSeconds of it may wait where that is less than a block: else a chain without strength would take a block's
	// bytes of everybody and need half a minute for them.
	slowSeconds = 3
	// leastAdmitted may always wait, or an eighth of a block.
	leastAdmitted = 128 << 10
	// rateSpan is over how long the throughput is measured.
	rateSpan = 5 * time.Second
	// rateStep is between two samples.
	rateStep = 250 * time.Millisecond
)

// admission refuses transactions while more waits than the chain orders soon. It goes by what this node accepted alone:
// how fast that is decided says how much the others have waiting, which it cannot know. It may be used by many
// goroutines.
type admission struct {
	block   int           // bytes of the largest block: as much may wait on a chain that has shown nothing yet
	waiting func() int    // bytes that were accepted here and are not decided
	decided func() uint64 // those that are, since the start
	now     func() time.Time

	mu      sync.Mutex
	busy    bool               // more than the least waited when somebody asked last
	last    throughputSample   // then
	spent   throughputSample   // time and bytes while something waited: what is not asked for shows no strength
	samples []throughputSample // of spent, of the last rateSpan and one before, oldest first
}

type throughputSample struct {
	at      time.Duration
	decided uint64
}

// admit is nil when there is room for one more transaction.
func (a *admission) admit() error {
	have, least, limit := a.waiting(), min(a.block/8, leastAdmitted), a.block
	if rate, known := a.bytesPerSecond(have > least); known {
		limit = max(least, admitSeconds*rate, min(a.block, slowSeconds*rate))
	}
	if have > limit {
		return &mempool.Refusal{Reason: mempool.Busy, Have: have, Limit: limit}
	}
	return nil
}

// bytesPerSecond is what the chain orders for this node while there is something to order. It is known once the chain
// was busy for a second and ordered something, or nothing in a whole rateSpan: a few large transactions may take a
// second without a word about its strength.
func (a *admission) bytesPerSecond(busy bool) (rate int, known bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	now := throughputSample{time.Duration(a.now().UnixNano()), a.decided()}
	if a.busy && busy {
		a.spent.at += now.at - a.last.at
		a.spent.decided += now.decided - min(now.decided, a.last.decided)
	}
	a.busy, a.last = busy, now
	if n := len(a.samples); n == 0 || a.spent.at-a.samples[n-1].at >= rateStep {
		a.samples = append(a.samples, a.spent)
	}
	for len(a.samples) > 1 && a.spent.at-a.samples[1].at >= rateSpan {
		a.samples = a.samples[1:]
	}
	span, ordered := a.spent.at-a.samples[0].at, a.spent.decided-a.samples[0].decided
	if span < time.Second || ordered == 0 && span < rateSpan {
		return 0, false
	}
	return int(float64(ordered) / span.Seconds()), true
}
