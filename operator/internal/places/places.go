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
	updated         time.Time // When those limits were last used.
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
	o, err := t.Open(ns, now, perSecond)
	return o.seniority, err
}

// Opening is the result of Table.Open. The zero value can be canceled too.
type Opening struct {
	table     *Table
	seniority uint64
	spent     *rate.Limiter // The limit that the submission has used, or nil.
}

// Open is like Admit, for a submission that a later check may still reject.
func (t *Table) Open(ns types.NamespaceID, now time.Time, perSecond float64) (Opening, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if i := slices.IndexFunc(t.established, func(p place) bool { return p.ns == ns }); i >= 0 {
		t.established[i].used = now
		return Opening{seniority: t.established[i].seniority}, nil
	}
	t.setRate(now, perSecond)
	repeated := t.seen.Contains(ns)
	t.seen.Add(ns, struct{}{})
	switch {
	case repeated && t.repeated.AllowN(now, 1):
		return Opening{t, t.establish(ns, now), t.repeated}, nil
	case t.first.AllowN(now, 1):
		return Opening{t, Newcomer, t.first}, nil
	}
	return Opening{seniority: Newcomer}, &mempool.Refusal{Reason: mempool.Busy}
}

// Cancel returns the part of the rate and the place that a rejected submission has taken. Call it at most once.
func (o Opening) Cancel() {
	if o.spent == nil {
		return
	}
	t := o.table
	t.mu.Lock()
	defer t.mu.Unlock()
	o.spent.AllowN(t.updated, -1)
	t.established = slices.DeleteFunc(t.established, func(p place) bool { return p.seniority == o.seniority })
}

func (t *Table) setRate(now time.Time, perSecond float64) {
	limit, burst := rate.Limit(max(perSecond, minRate)), max(minBurst, int(perSecond))
	if t.updated = now; t.first == nil {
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
