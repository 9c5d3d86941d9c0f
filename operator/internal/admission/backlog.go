package admission

import (
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

const (
	// admitSeconds limits the pending transactions to this many seconds of the node's throughput. Further submissions
	// are rejected as busy immediately, instead of waiting for minutes.
	admitSeconds = 2
	// slowSeconds replaces admitSeconds on a slow chain, where admitSeconds of throughput is less than one block.
	// Always admitting a full block would let every node of a slow chain accept more than it can order in half a
	// minute.
	slowSeconds = 3
	// minAdmittedBytes is the lowest value of the limit on pending bytes. If an eighth of a block is smaller, that is
	// used instead.
	minAdmittedBytes = 128 << 10
	// rateWindow is the period over which throughput is measured.
	rateWindow = 5 * time.Second
	// In a large committee, a failed view stops finality for about one more transit time, and some leaders are always
	// offline. The limit therefore grows by admitTransits transit times, and rateWindow by windowTransits. A shorter
	// window would lower the limit just when the pending bytes rise.
	admitTransits  = 2
	windowTransits = 8
	// sampleInterval is the time between two throughput samples.
	sampleInterval = 250 * time.Millisecond
	// lastBlockTime is the most time that is counted for the block that ends a busy period. Throughput is only measured
	// when a transaction is submitted, so the node may have been idle for the rest of the time since the last one.
	lastBlockTime = time.Second
)

// backlog rejects transactions while more are pending than the chain can order soon. It only measures how fast this
// node's own transactions are decided. That rate also reflects the backlog of the other nodes, which this node cannot
// observe directly. It is safe for concurrent use.
type backlog struct {
	block   int           // The maximum block size in bytes, which is the highest limit until throughput is known.
	waiting func() int    // Returns the bytes that this node has accepted and that are not decided yet.
	decided func() uint64 // Returns the bytes that this node has accepted and that were decided, since startup.
	now     func() time.Time
	// ahead returns the part of the waiting bytes that would be ordered before a new transaction.
	ahead func(ns types.NamespaceID, size int) int
	// transit returns the additional time that a transaction needs in a large committee, even if there is no backlog.
	// The bytes that are under way for that long do not count against the limit. It may be nil.
	transit func() time.Duration
	// sendable returns the most bytes of transactions that the uplink carries per second, or 0 if that is unknown. It
	// may be nil.
	sendable func() int

	mu sync.Mutex
	// busy is true if, at the previous call of bytesPerSecond, more bytes were pending than the lowest possible limit
	// (see minAdmittedBytes).
	busy bool
	last throughputSample // The time and the decided bytes at the previous call of bytesPerSecond.
	// The elapsed time and decided bytes while busy. An idle chain does not show its capacity.
	spent   throughputSample
	samples []throughputSample // Samples of spent, oldest first. They cover the window plus one earlier sample.
}

type throughputSample struct {
	at      time.Duration
	decided uint64
}

// admit returns nil if there is capacity for tx, and a mempool.Refusal otherwise. Only the bytes that tx would wait for
// count against the limit, so that a flood in one namespace does not lock out the others.
func (a *backlog) admit(tx payload.Transaction) error {
	have, least, limit := a.waiting(), min(a.block/8, minAdmittedBytes), a.block
	if rate, known := a.bytesPerSecond(have > least); known {
		limit = max(least, admitSeconds*rate, min(a.block, slowSeconds*rate))
		limit += int(admitTransits * a.transitTime().Seconds() * float64(rate))
	} else if have > least && a.sendable != nil {
		// Measuring the throughput can take a whole rateWindow, and a slow uplink needs a minute for a full block.
		if rate := a.sendable(); rate > 0 {
			seconds := slowSeconds + admitTransits*a.transitTime().Seconds()
			limit = max(least, min(a.block, int(seconds*float64(rate))))
		}
	}
	// A transaction that is larger than the limit would never be admitted during a flood, so its size is capped.
	if have > limit && a.ahead(tx.Namespace, min(len(tx.Data), limit/2)) > limit {
		return &mempool.Refusal{Reason: mempool.Busy, Have: have, Limit: limit}
	}
	return nil
}

func (a *backlog) transitTime() time.Duration {
	if a.transit == nil {
		return 0
	}
	return a.transit()
}

// bytesPerSecond returns the rate at which the chain orders this node's transactions while it has a backlog. The rate
// is known once the chain has been busy for a second plus the transit time, and has ordered something. A rate of zero
// only counts after a full rateWindow, because a few large transactions can take a second even on a fast chain.
func (a *backlog) bytesPerSecond(busy bool) (rate int, known bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	now := throughputSample{time.Duration(a.now().UnixNano()), a.decided()}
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
	for len(a.samples) > 1 && a.spent.at-a.samples[1].at >= rateWindow+windowTransits*a.transitTime() {
		a.samples = a.samples[1:]
	}
	span, ordered := a.spent.at-a.samples[0].at, a.spent.decided-a.samples[0].decided
	if span < min(time.Second+a.transitTime(), rateWindow) || ordered == 0 && span < rateWindow {
		return 0, false
	}
	return int(float64(ordered) / span.Seconds()), true
}
