package admission

import (
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/types"
)

// unsent is the backlog of an operator that is a quorum alone. Its transactions are final immediately, so the mempool
// does not show how much its peers still have to download. A transaction therefore counts until the uplink could have
// delivered it. TestWholeNodeSimulationOfASoleMember fails without this. It is safe for concurrent use.
type unsent struct {
	mu         sync.Mutex
	queue      []unsentItem // Oldest first.
	bytes      int
	namespaces map[types.NamespaceID]int
	slowUntil  time.Time // Until then, only slowPart of the rate applies.
}

type unsentItem struct {
	namespace types.NamespaceID
	size      int
	sentAt    time.Time
}

const (
	// A namespace with less than 1/quietPart of the limit may exceed it, so that a flood does not lock it out.
	quietPart = 16
	// If the link is slower than assumed, only slowPart of the rate applies for slowTime. That lets the peers catch up,
	// which usually also measures the link.
	slowPart = 16
	slowTime = 30 * time.Second
)

// admit adds a transaction, or returns a *mempool.Refusal if too much is waiting.
func (u *unsent) admit(now time.Time, l link, ns types.NamespaceID, size int) error {
	rate := l.soleRate
	if rate == 0 {
		return nil
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	if l.overestimated {
		u.slowUntil = now.Add(slowTime)
	}
	if now.Before(u.slowUntil) {
		rate /= slowPart
	}
	u.expire(now)
	limit := max(minAdmittedBytes, int(admitSeconds*rate))
	if u.bytes > 2*limit || u.bytes > limit && u.namespaces[ns] > limit/quietPart {
		return &mempool.Refusal{Reason: mempool.Busy, Have: u.bytes, Limit: limit}
	}
	item := unsentItem{ns, size + mempool.Overhead, now}
	if len(u.queue) > 0 {
		item.sentAt = u.queue[len(u.queue)-1].sentAt
	}
	item.sentAt = item.sentAt.Add(time.Duration(float64(item.size) / rate * float64(time.Second)))
	if u.namespaces == nil {
		u.namespaces = map[types.NamespaceID]int{}
	}
	u.queue, u.bytes = append(u.queue, item), u.bytes+item.size
	u.namespaces[ns] += item.size
	return nil
}

func (u *unsent) expire(now time.Time) {
	for ; len(u.queue) > 0 && !now.Before(u.queue[0].sentAt); u.queue = u.queue[1:] {
		item := u.queue[0]
		u.bytes -= item.size
		if u.namespaces[item.namespace] -= item.size; u.namespaces[item.namespace] == 0 {
			delete(u.namespaces, item.namespace)
		}
	}
}
