package admission

import (
	"math"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/types"
)

const (
	// If the link is slower than assumed, the rate drops to 1/slowPart, and then doubles in each doublingTime.
	slowPart     = 16
	doublingTime = time.Minute
	// maxSampleGap is the longest time between two submissions over which ordered bytes are counted.
	maxSampleGap = 30 * time.Second
	// maxDebtSeconds limits the backlog in seconds of the rate, apart from what this node has accepted. Other nodes
	// can order more than that rate, and their load would otherwise lock out this node's clients long after its end.
	maxDebtSeconds = 20
	// Beyond the limit, 1/sparePart of the rate is still accepted, and each namespace gets 1/sparePart of that. A flood
	// in a few namespaces therefore does not lock out the others.
	sparePart = 4
)

// soleBacklog is the backlog of an operator that is a quorum alone. Whatever it orders is final immediately, so the
// mempool does not show how much its peers still have to download. Ordered bytes therefore count until the uplink could
// have delivered them. The simulation's scenario sole-member fails without this. It is safe for concurrent use.
type soleBacklog struct {
	mu       sync.Mutex
	at       time.Time // When bytes was last updated.
	ordered  uint64    // link.ordered at that time.
	bytes    float64
	own      float64 // Like bytes, for the transactions that this node has accepted.
	slowRate float64 // The rate at slowedAt, or 0 if the link has never been slower than assumed.
	slowedAt time.Time

	// The bytes that were accepted beyond the limit in the second that began at spareAt, in total and by namespace.
	spareAt     time.Time
	spare       float64
	byNamespace map[types.NamespaceID]float64
}

// admit returns a *mempool.Refusal if the peers cannot follow another transaction of the given size.
func (b *soleBacklog) admit(now time.Time, l link, ns types.NamespaceID, size int) error {
	if l.soleRate == 0 {
		return nil
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	rate := b.update(now, l)
	limit := max(minAdmittedBytes, admitSeconds*rate)
	if b.bytes <= limit {
		return nil
	}
	if now.Sub(b.spareAt).Abs() >= time.Second {
		b.spareAt, b.spare, b.byNamespace = now, 0, map[types.NamespaceID]float64{}
	}
	cost := float64(size + mempool.Overhead)
	if b.spare >= rate/sparePart || b.byNamespace[ns]+cost > rate/sparePart/sparePart {
		return &mempool.Refusal{Reason: mempool.Busy, Have: int(b.bytes), Limit: int(limit)}
	}
	b.spare += cost
	b.byNamespace[ns] += cost
	return nil
}

func (b *soleBacklog) noteAccepted(size int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.own += float64(size)
}

// update adds the newly ordered bytes, subtracts the delivered ones, and returns the current rate.
func (b *soleBacklog) update(now time.Time, l link) (rate float64) {
	if l.overestimated {
		b.slowRate, b.slowedAt = l.soleRate/slowPart, now
	}
	if rate = l.soleRate; b.slowRate > 0 {
		rate = min(rate, b.slowRate*math.Exp2(now.Sub(b.slowedAt).Abs().Seconds()/doublingTime.Seconds()))
	}
	elapsed := now.Sub(b.at).Abs()
	if elapsed > maxSampleGap { // The node may not have been a quorum alone in the meantime.
		b.bytes, b.own, b.ordered = 0, 0, l.ordered
	}
	b.bytes = max(0, b.bytes+float64(l.ordered-min(l.ordered, b.ordered))-rate*elapsed.Seconds())
	b.own = max(0, b.own-rate*elapsed.Seconds())
	b.bytes = min(b.bytes, minAdmittedBytes+maxDebtSeconds*rate+b.own)
	b.at, b.ordered = now, max(b.ordered, l.ordered)
	return rate
}
