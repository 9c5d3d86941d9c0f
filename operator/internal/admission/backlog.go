package admission

import (
	"math"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/types"
)

// Each comment names a scenario that fails without the limit. A quoted one is a value of WAN for `make bench-wan`.
const (
	// admitSeconds limits the pending transactions to this many seconds of the node's throughput. Without a limit, the
	// latency of "n=4,mbit=10,kB=3000,tx=16384;for=6;for=10" keeps growing. With slowSeconds alone, that of
	// "n=4,entry=1,kB=8000,tx=65536;for=5;for=5" is a third higher.
	admitSeconds = 2
	// slowSeconds replaces admitSeconds up to the size of one block, because a failed view takes longer than that.
	// Without it, "n=4,entry=2,kB=600,tx=16384;for=6;for=4,down=1" rejects a sixth of a load that the chain can order.
	slowSeconds = 3
	// minAdmittedBytes is the lowest limit. A smaller backlog does not show the chain's capacity, so it is not measured
	// either. Without it, "n=4,mbit=10,entry=1,tx=1000;for=6,kB=5;for=2,kB=200" rejects half of the rising load.
	minAdmittedBytes = 128 << 10
	// In a large committee, a failed view stops finality for about one more transit time, and some leaders are always
	// offline. The limit therefore grows by admitTransits transit times, and rateWindow by windowTransits. A shorter
	// window would lower the limit just when the pending bytes rise. The scenario is
	// TestWideAreaNodeAmongSimulatedPeers with WAN_OPERATORS=1000 and WAN_OFFLINE=20.
	admitTransits  = 2
	windowTransits = 8
	// lastBlockTime is the most time that is counted for the block that ends a busy period. Throughput is only measured
	// when a transaction is submitted, so the node may have been idle for the rest of the time since the last one.
	// Without it, "n=4,mbit=10,entry=1,tx=16384;for=5,kB=1500;for=60;for=3,kB=600" rejects most of its last phase.
	lastBlockTime = time.Second
	// hubBlocks limits the pending transactions to this many blocks with hubs. Without it,
	// the simulation's scenario hubs-flood-with-large-leaves often fails.
	hubBlocks = 8
)

const (
	rateWindow     = 5 * time.Second        // The period over which throughput is measured.
	sampleInterval = 250 * time.Millisecond // The time between two samples.
)

// backlog rejects transactions while more are pending than the chain can order soon. It only measures how fast this
// node's own transactions are decided. That rate also reflects the backlog of the other nodes, which this node cannot
// observe directly. It is safe for concurrent use.
type backlog struct {
	block int // The maximum block size in bytes.
	pool  pending

	mu sync.Mutex
	// busy is true if, at the previous call of bytesPerSecond, more than minAdmittedBytes were pending.
	busy bool
	last throughputSample // The time and the decided bytes at the previous call of bytesPerSecond.
	// The elapsed time and decided bytes while busy. An idle chain does not show its capacity.
	spent   throughputSample
	samples []throughputSample // Samples of spent, oldest first. They cover the window plus one earlier sample.
}

// pending is the part of proposer.Pool that a backlog reads.
type pending interface {
	Size() (count, bytes int)
	Settled() uint64
	BytesAhead(ns types.NamespaceID, size int) int
}

type throughputSample struct {
	at      time.Duration
	decided uint64
}

// admit returns a *mempool.Refusal if there is no capacity for a transaction of the given size. Only the bytes that it
// would wait for count against the limit (TestWideAreaFloodDoesNotLockOutOtherNamespaces). It counts as at most half of
// the limit, because a larger one would never pass a flood (TestWideAreaFloodDoesNotLockOutALargeTransaction).
func (a *backlog) admit(now time.Time, l link, ns types.NamespaceID, size int) error {
	_, have := a.pool.Size()
	rate, known := a.bytesPerSecond(now, l.transit, have > minAdmittedBytes)
	limit := max(minAdmittedBytes, min(a.limit(l, rate, known), a.limitWithHubs(l, known)))
	if have > limit && a.pool.BytesAhead(ns, min(size, limit/2)) > limit {
		return &mempool.Refusal{Reason: mempool.Busy, Have: have, Limit: limit}
	}
	return nil
}

// limit returns the bytes that may be pending at a throughput. While that is unknown, it uses the link's rate,
// up to one block. Without the link's rate, "n=4,mbit=4,protocol=2,p2p.uplink_mbit=4,kB=3000,tx=16384;for=20" orders
// nothing. Without the block, "n=4,mbit=10,tx=16384,kB=20000;for=3" accepts half a minute of work.
func (a *backlog) limit(l link, rate int, known bool) int {
	transit := admitTransits * l.transit.Seconds()
	if !known {
		return min(a.block, int((slowSeconds+transit)*float64(l.orderRate)))
	}
	return max(admitSeconds*rate, min(a.block, slowSeconds*rate)) + int(transit*float64(rate))
}

// limitWithHubs returns the bytes that may be pending if hubs limit the size of blocks. The link's rate is then far too
// high as a first estimate, so the node takes an equal part until its throughput is known. The measured throughput is
// also too high after a transaction that is larger than many blocks.
func (a *backlog) limitWithHubs(l link, known bool) int {
	switch {
	case l.hubBlock == 0 || l.hubBlock >= a.block:
		return math.MaxInt
	case known:
		return hubBlocks * l.hubBlock
	}
	return hubBlocks * l.hubBlock / l.competitors
}

// bytesPerSecond returns the rate at which the chain orders this node's transactions while it has a backlog. The rate
// is known once the chain has been busy for a second plus the transit time, and has ordered something. A rate of zero
// only counts after a full rateWindow, because a load may begin during a failed view. Otherwise,
// "n=4,entry=1,tx=16384;for=2,down=1;for=3,down=1,kB=400" rejects almost half of it.
func (a *backlog) bytesPerSecond(at time.Time, transit time.Duration, busy bool) (rate int, known bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	now := throughputSample{time.Duration(at.UnixNano()), a.pool.Settled()}
	if a.busy {
		// The block that ends a busy period counts too. If every block empties the backlog, there is no other one.
		elapsed := now.at - a.last.at
		if !busy {
			elapsed = min(elapsed, lastBlockTime)
		}
		a.spent.at += elapsed
		a.spent.decided += now.decided - min(now.decided, a.last.decided)
	}
	a.busy, a.last = busy, now
	if n := len(a.samples); n == 0 || a.spent.at-a.samples[n-1].at >= sampleInterval {
		a.samples = append(a.samples, a.spent)
	}
	for len(a.samples) > 1 && a.spent.at-a.samples[1].at >= rateWindow+windowTransits*transit {
		a.samples = a.samples[1:]
	}
	span, ordered := a.spent.at-a.samples[0].at, a.spent.decided-a.samples[0].decided
	if span < min(time.Second+transit, rateWindow) || ordered == 0 && span < rateWindow {
		return 0, false
	}
	return int(float64(ordered) / span.Seconds()), true
}
