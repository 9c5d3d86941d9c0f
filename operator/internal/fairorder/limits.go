package fairorder

import (
	"cmp"

	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/internal/capacity"
	"github.com/espresso-avs/espresso/operator/internal/places"
)

// These limits apply to the free transactions that an operator has accepted and that are not delivered yet. Further
// ones are rejected. Each reservation may hold another maxOwnBytes.
const (
	maxOwnBytes       = 2 << 20
	maxNamespaceBytes = maxOwnBytes / 2
	// minOwnBytes is the lowest value to which a slow uplink reduces maxOwnBytes.
	minOwnBytes = 64 << 10
	// extraCopies is about how often a list may be uploaded besides once to each peer: to leaders, and in a batch.
	extraCopies = 5
	// minCountedBytes is the least that a transaction counts toward these limits. It also keeps the number of
	// transactions in a list below fair.MaxTransactions.
	minCountedBytes = 256
)

const (
	// listOverhead is the size of the smallest list and its cut-off.
	listOverhead = 2 << 10
	// listPadding is about what types.ProtocolPadded adds to that. Only the ordered copies have it.
	listPadding = 8 << 10
)

// paddingIn returns listPadding if a protocol version needs it, and otherwise zero.
func paddingIn(p types.Protocol) int {
	if p >= types.ProtocolPadded {
		return listPadding
	}
	return 0
}

// OrderedBytes returns the bytes that the chain orders for a transaction of the given size, if it needs a list and a
// cut-off of its own.
func OrderedBytes(p types.Protocol, size int) int { return size + listOverhead + paddingIn(p) }

// Cost returns the bytes of a reservation that a transaction of the given size uses. It may need a list and a cut-off
// of its own. All of that counts twice, because a copy for each peer takes about as much bandwidth as ordering it.
// The padding counts once.
func Cost(p types.Protocol, size int) int { return 2*(size+listOverhead) + paddingIn(p) }

// ownLimit returns how many bytes of undelivered transactions the operator may hold. Lists are sent in full to every
// peer, so more would slow down the chain.
func ownLimit(b capacity.Budget, peers int) int {
	return min(maxOwnBytes, max(minOwnBytes, b.ListBytes(peers+extraCopies)))
}

// countReserved adds a transaction to the bytes of its reservation. That only fails if the chain is far behind the
// reserved rate. The caller must hold s.mu.
func (s *Service) countReserved(tx *accepted) error {
	r := cmp.Or(s.reserved[tx.lane.Account], &reservation{})
	if r.bytes+tx.size() > maxOwnBytes {
		return &mempool.Refusal{Reason: mempool.Busy, Have: r.bytes, Limit: maxOwnBytes}
	}
	r.bytes, s.reserved[tx.lane.Account] = r.bytes+tx.size(), r
	return nil
}

// countFree adds a transaction to the bytes of its namespace, or returns a *mempool.Refusal. A rejected transaction
// opens no namespace. The caller must hold s.mu.
func (s *Service) countFree(id types.NamespaceID, tx *accepted, operators, limit int) error {
	seniority, err := s.places.Admit(id, s.cfg.Now(), places.SigningRate(operators))
	if err != nil {
		return err
	}
	if ns := s.namespaces[id]; ns != nil {
		ns.seniority = seniority // It applies to the pending transactions, even if this one is rejected.
	}
	if err := s.loadOn(id, seniority, limit).check(tx.size(), limit, s.maxQueued(s.cfg.Now())); err != nil {
		return err
	}
	ns := s.open(id)
	ns.seniority, ns.ownBytes, s.ownBytes = seniority, ns.ownBytes+tx.size(), s.ownBytes+tx.size()
	return nil
}

// load describes the free transactions that a namespace competes with.
type load struct {
	own, total int // the bytes of the namespace, and of all namespaces
	// The counted bytes of the namespaces that were established later, and of all others including this one.
	junior, senior int
	large          int // the counted bytes of the namespaces that hold at least half of the limit
	queued         int // the number of other namespaces that are not junior and that wait for a list
}

func (s *Service) loadOn(id types.NamespaceID, seniority uint64, limit int) load {
	l := load{total: s.ownBytes}
	for _, ns := range s.namespaces {
		counted := min(ns.ownBytes, limit/2) // One large transaction must not use the space of all namespaces.
		if counted == limit/2 {
			l.large += counted
		}
		switch {
		case ns.id == id:
			l.own, l.senior = ns.ownBytes, l.senior+counted
		case ns.seniority > seniority:
			l.junior += counted
		case ns.ownBytes > 0:
			l.senior, l.queued = l.senior+counted, l.queued+min(1, len(ns.queue))
		}
	}
	return l
}

// check returns a *mempool.Refusal if the namespace cannot add a transaction of the given size. As in the mempool, a
// namespace can only grow while it holds less than is still free, so a flood leaves space for other namespaces. Its
// last transaction may exceed limit, because a large one would otherwise never fit. Two such transactions leave nothing
// free, so the first transaction of a namespace may use a reserve. All junior namespaces together count like one.
func (l load) check(size, limit, maxQueued int) error {
	free := limit - l.senior - min(l.junior, limit/2)
	if l.own == 0 {
		free += min(limit, limit/8+l.large) // A flood in many namespaces would use up a larger one.
	}
	switch {
	case free <= 0 || l.senior+l.junior >= 3*limit || l.total+size > maxOwnBytes:
		return &mempool.Refusal{Reason: mempool.Full, Have: l.total, Limit: limit}
	case l.own >= free || l.own+size > maxNamespaceBytes:
		return &mempool.Refusal{Reason: mempool.NamespaceFull, Have: l.own, Limit: min(free, maxNamespaceBytes)}
	case l.queued >= maxQueued: // The transaction would wait too long for its list.
		return &mempool.Refusal{Reason: mempool.Busy}
	}
	return nil
}
