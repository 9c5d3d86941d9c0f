package fairorder

import (
	"cmp"
	"context"
	"slices"
	"time"

	"golang.org/x/time/rate"

	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/internal/capacity"
)

const (
	// These are the bounds of the number of free lists per second. The lower one can exceed the lists' share of the
	// uplink. If it is 1, the simulation's scenario fair-flood-at-slow-author sometimes fails.
	minListRate, maxListRate = 0.5, 1000 / fair.TickMs
	// listBurst is the number of free lists that an operator may start at once.
	listBurst = 8
	// queueSeconds limits the time for the free lists that are ahead of a new transaction.
	queueSeconds = 8
	// freeTurn is the interval, in lists, at which free transactions go before reserved ones.
	freeTurn = 4
)

// schedule holds the state that selects the next list.
type schedule struct {
	freeLists *rate.Limiter
	started   uint64 // the number of lists so far
}

// maxQueued returns the number of namespaces that may wait for a free list.
func (s *schedule) maxQueued(now time.Time) int {
	perSecond := float64(s.freeLists.Limit())
	return int(max(perSecond, min(listBurst, s.freeLists.TokensAt(now)+queueSeconds*perSecond)))
}

// reservation is the state of an account whose reserved transactions are not all delivered.
type reservation struct {
	bytes    int
	lastList uint64 // the value of schedule.started after its last list
}

// freeListRate returns the number of free lists per second, while the given number of operators create lists.
// Transactions that arrive more often share a list.
func freeListRate(p types.Protocol, b capacity.Budget, peers, creators int) rate.Limit {
	ordered := OrderedBytes(p, 0)
	sent := listOverhead*peers + ordered*extraCopies
	return rate.Limit(min(maxListRate, max(minListRate, b.FreeLists(sent, ordered, creators))))
}

// creators returns the number of operators with pending lists, and always counts this one. The caller must hold s.mu.
func (s *Service) creators() int {
	if s.heldBytes[s.cfg.Self] > 0 {
		return len(s.heldBytes)
	}
	return len(s.heldBytes) + 1
}

// candidate is a transaction that could start the next list.
type candidate struct {
	*accepted
	ns *namespace
}

// startList starts the next list, if one is due. The caller must hold s.mu.
func (s *Service) startList(ctx context.Context) {
	com, err := s.committee(s.cfg.Epoch())
	if err != nil {
		return // the next tick tries again
	}
	var next candidate
	switch free, reserved := s.candidates(namespaceQuota(com.N())); {
	case len(free) > 0 && (len(reserved) == 0 || s.started%freeTurn == 0) && s.freeLists.AllowN(s.cfg.Now(), 1):
		next = nextFree(free, s.nowMs())
	case len(reserved) > 0: // Reservations take turns.
		next = slices.MinFunc(reserved, func(a, b candidate) int {
			return cmp.Or(cmp.Compare(s.reserved[a.lane.Account].lastList, s.reserved[b.lane.Account].lastList),
				cmp.Compare(a.timeMs, b.timeMs))
		})
		s.reserved[next.lane.Account].lastList = s.started + 1
	default:
		return
	}
	s.started++
	txs := next.take(s.listCapacity(com))
	s.tasks.Go(func() { s.publishList(ctx, next.ns, com, txs) })
}

// candidates returns the first free transaction of each namespace, and the reserved transactions. It leaves out those
// whose list would exceed this operator's quota of namespaces at its peers. Free lists only use half of that quota.
func (s *Service) candidates(quota int) (free, reserved []candidate) {
	used := 0
	for _, ns := range s.namespaces {
		if ns.hasOwnList() {
			used++
		}
	}
	for _, ns := range s.namespaces {
		wantFree, wantReserved := ns.hasOwnList() || used < quota/2, ns.hasOwnList() || used < quota
		for _, tx := range ns.queue {
			if tx.isFree() && wantFree {
				free, wantFree = append(free, candidate{tx, ns}), false
			} else if !tx.isFree() && wantReserved {
				reserved = append(reserved, candidate{tx, ns})
			}
		}
	}
	return free, reserved
}

// hasOwnList reports whether this operator has started a list that is not delivered.
func (ns *namespace) hasOwnList() bool { return len(ns.accepted) > len(ns.queue) }

// nextFree returns the candidate that has waited longest, after dividing each wait by the rank of its namespace. A
// flood in newer namespaces therefore barely delays an established one, and every transaction still gets its turn.
func nextFree(free []candidate, nowMs uint64) (next candidate) {
	slices.SortFunc(free, func(a, b candidate) int {
		return cmp.Or(cmp.Compare(a.ns.seniority, b.ns.seniority), cmp.Compare(a.timeMs, b.timeMs))
	})
	longest := -1.0
	for i, c := range free {
		if wait := float64(nowMs-min(nowMs, c.timeMs)) / float64(i+1); wait > longest {
			next, longest = c, wait
		}
	}
	return next
}

// take removes the transactions of the candidate's list from the queue. They all have the same payer, so that free data
// does not get the priority of a reservation.
func (c candidate) take(space int) (txs []*accepted) {
	var rest []*accepted
	for _, tx := range c.ns.queue {
		if tx.isFree() != c.isFree() || tx.lane.Account != c.lane.Account {
			rest = append(rest, tx)
		} else if space -= tx.size(); space >= 0 || len(txs) == 0 {
			txs = append(txs, tx)
		} else {
			rest = append(rest, tx)
		}
	}
	c.ns.queue = rest
	return txs
}
