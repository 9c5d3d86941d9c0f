// Package places limits the rate at which free submissions open namespaces.
//
// Much of an operator's work is per namespace, and a sender can use a new one for each transaction. A namespace that is
// used repeatedly becomes established, and is exempt from the limit. No later flood can take the place of the oldest
// ones. The other places go to the namespaces that were used most recently, so idle ones cannot occupy them.
package places

import (
	"math"
	"slices"
	"sync"
	"time"

	"github.com/ethereum/go-ethereum/common/lru"
	"golang.org/x/time/rate"

	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/types"
)

const (
	maxEstablished = 128
	// protected is the number of places, starting with the oldest, that are never given to a different namespace.
	protected = maxEstablished / 2
	// lifetime is how long an unused namespace keeps its place.
	lifetime = 10 * time.Minute
	// maxSeen is the number of other namespaces that a Table remembers, in order to notice their second use.
	maxSeen = 1024
	// These are the lowest limits on new namespaces: at once, and per second.
	minBurst, minRate = 8, 0.25
	// signingRate is the number of namespaces per second that all operators together open for work that needs a
	// signature or a key share from each of them.
	signingRate = 8
)

// Newcomer is the seniority of a namespace that is not established.
const Newcomer uint64 = math.MaxUint64

// SigningRate returns one operator's rate of new namespaces for fair ordering or for ciphertexts.
func SigningRate(operators int) float64 { return signingRate / float64(operators) }

// Table holds the established namespaces of one kind of work. It is safe for concurrent use.
type Table struct {
	mu          sync.Mutex // Guards the fields below.
	established []place    // Oldest first.
	count       uint64     // The number of places that were ever assigned.
	seen        lru.BasicLRU[types.NamespaceID, struct{}]
	// Namespaces that were seen before have their own limit, so a retry gets past a flood that never repeats one.
	first, repeated *rate.Limiter
}

type place struct {
	ns        types.NamespaceID
	seniority uint64
	used      time.Time
}

// New returns an empty Table.
func New() *Table {
	return &Table{seen: lru.NewBasicLRU[types.NamespaceID, struct{}](maxSeen)}
}

// Admit records a submission, and returns the seniority of its namespace, which is lower if that was established
// earlier. It returns a *mempool.Refusal if the namespace is not established and exceeds the given rate.
func (t *Table) Admit(ns types.NamespaceID, now time.Time, perSecond float64) (seniority uint64, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if i := slices.IndexFunc(t.established, func(p place) bool { return p.ns == ns }); i >= 0 {
		t.established[i].used = now
		return t.established[i].seniority, nil
	}
	t.setRate(now, perSecond)
	repeated := t.seen.Contains(ns)
	t.seen.Add(ns, struct{}{})
	switch {
	case repeated && t.repeated.AllowN(now, 1):
		return t.establish(ns, now), nil
	case t.first.AllowN(now, 1):
		return Newcomer, nil
	}
	return Newcomer, &mempool.Refusal{Reason: mempool.Busy}
}

func (t *Table) setRate(now time.Time, perSecond float64) {
	limit, burst := rate.Limit(max(perSecond, minRate)), max(minBurst, int(perSecond))
	if t.first == nil {
		t.first, t.repeated = rate.NewLimiter(limit, burst), rate.NewLimiter(limit, burst)
	}
	for _, l := range []*rate.Limiter{t.first, t.repeated} {
		l.SetLimitAt(now, limit)
		l.SetBurstAt(now, burst)
	}
}

// establish gives a namespace a place, and returns its seniority. If none is free, it evicts the least recently used
// namespace that is not protected.
func (t *Table) establish(ns types.NamespaceID, now time.Time) uint64 {
	t.established = slices.DeleteFunc(t.established, func(p place) bool { return now.Sub(p.used) > lifetime })
	if len(t.established) == maxEstablished {
		idle := slices.MinFunc(t.established[protected:], func(a, b place) int { return a.used.Compare(b.used) })
		t.established = slices.DeleteFunc(t.established, func(p place) bool { return p.ns == idle.ns })
	}
	t.count++
	t.established = append(t.established, place{ns, t.count, now})
	return t.count
}
