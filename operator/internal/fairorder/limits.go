package fairorder

import (
	"math"

	"github.com/espresso-avs/espresso/core/mempool"
)

// These limits apply to the transactions that an operator has accepted and that are not delivered yet. Further ones are
// rejected.
const (
	maxOwnBytes       = 2 << 20
	maxNamespaceBytes = maxOwnBytes / 2
	// minOwnBytes is the lowest value to which a slow uplink reduces maxOwnBytes.
	minOwnBytes = 64 << 10
	// startOwnBytes replaces maxOwnBytes while the uplink's speed is unknown. Recent deliveries are added to it, and
	// count half as much after each deliveryHalfLifeMs.
	startOwnBytes      = 256 << 10
	deliveryHalfLifeMs = 5000
	// extraCopies is about how often a list is uploaded besides once to each peer: to the next leaders, and in a batch.
	extraCopies = 5
	// minCountedBytes is the least that a transaction counts toward these limits. It also keeps the number of
	// transactions in a list below fair.MaxTransactions.
	minCountedBytes = 256
)

// recentBytes is a sum in which older additions count less.
type recentBytes struct {
	sum  float64
	atMs uint64
}

func (r *recentBytes) at(nowMs uint64) float64 {
	return r.sum * math.Exp2(-float64(nowMs-min(nowMs, r.atMs))/deliveryHalfLifeMs)
}

func (r *recentBytes) add(nowMs uint64, size int) { r.sum, r.atMs = r.at(nowMs)+float64(size), nowMs }

// ownLimit returns how many bytes of undelivered transactions the operator may hold. Lists are sent in full to every
// peer, so more than it can upload to all of them in a second would slow down the chain. A node only learns its
// uplink's speed by filling it, so the limit grows gradually until then. The caller must hold s.mu.
func (s *Service) ownLimit(uplink, peers int) int {
	if uplink == 0 {
		return min(maxOwnBytes, startOwnBytes+int(s.delivered.at(s.nowMs())))
	}
	return min(maxOwnBytes, max(minOwnBytes, uplink/(peers+extraCopies)))
}

// checkCapacity returns a *mempool.Refusal if ns cannot add a transaction of the given size. As in the mempool, a
// namespace can only grow while it holds less than is still free, so a flood leaves space for other namespaces. Its
// last transaction may exceed limit, because a large one would otherwise never fit. Two such transactions leave nothing
// free, so the first transaction of a namespace may use a reserve. The caller must hold s.mu.
func (s *Service) checkCapacity(ns *namespace, size, limit int) error {
	free := limit
	for _, other := range s.namespaces {
		free -= min(other.ownBytes, limit/2) // One large transaction must not use the space of all namespaces.
	}
	if ns.ownBytes == 0 {
		free += limit
	}
	switch {
	case free <= 0 || s.ownBytes+size > maxOwnBytes:
		return &mempool.Refusal{Reason: mempool.Full, Have: s.ownBytes, Limit: limit}
	case ns.ownBytes >= free || ns.ownBytes+size > maxNamespaceBytes:
		return &mempool.Refusal{Reason: mempool.NamespaceFull, Have: ns.ownBytes, Limit: min(free, maxNamespaceBytes)}
	}
	return nil
}
