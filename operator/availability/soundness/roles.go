package soundness

import (
	"encoding/binary"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

const (
	// steady is the number of collectors (operators that are sent a payload's signatures to aggregate) that stay the
	// same for a whole epoch, in committees of up to steadyUpTo operators. In a larger committee, they would get too
	// many requests, and blocks are too infrequent for batching to help.
	steady     = 2
	steadyUpTo = 64
	// skipFailedFor is how long an operator that collects signatures for a whole epoch is skipped after it fails.
	skipFailedFor = 30 * time.Second
)

// collector returns the k-th operator that collects a payload's signatures. The first ones stay the same for an epoch,
// which makes batching effective: one packet carries many signatures, one request fetches many certificates, and
// certificates with the same signers share a pairing. The others change with every payload, so that a few operators
// cannot stall a whole epoch.
func collector(com verify.Committee, a types.Availability, k int) types.OperatorIndex {
	all := signersOf(com)
	n, draw := uint64(all.count), binary.BigEndian.Uint64(a.Payload[:])
	if com.Protocol() < types.ProtocolSuspension || n > steadyUpTo || all.hubs != nil {
		return all.at(int(draw%n) + k)
	}
	first := uint64(a.Epoch) % n
	if k < steady {
		return types.OperatorIndex((first + uint64(k)) % n)
	}
	return types.OperatorIndex((first + steady + (draw%(n-steady)+uint64(k))%(n-steady)) % n)
}

// signsFirst reports whether an operator signs for a payload immediately. Only a quorum does so, counted in index order
// from the first operator that collects the signatures. Its honest members have the required one third of the stake and
// more, so the others are only needed if the collecting operators fail or many operators are offline. Hubs all sign
// immediately, because they may have little more than the required stake.
func signsFirst(com verify.Committee, a types.Availability, self types.OperatorIndex) bool {
	if signersOf(com).hubs != nil {
		return true
	}
	weights, before := com.Weights(), types.Weight(0)
	for i := collector(com, a, 0); i != self; i = (i + 1) % types.OperatorIndex(com.N()) {
		if before += weights[i]; before >= com.Quorum() {
			return false
		}
	}
	return true
}

// shouldAggregate reports whether this node should form a payload's certificate without a request. It does so if it is
// the first of the operators that collect the signatures, or if that operator did not provide one. The caller holds mu.
func (c *Collector) shouldAggregate(com verify.Committee, a types.Availability, t *tally) bool {
	return t.weight >= com.Blocking() && (t.tries > 1 || com.Operator(collector(com, a, 0)) == c.cfg.Self)
}

// noteFailure records that an operator was unreachable or sent invalid data, so that it is skipped for a while if it is
// one of the epoch's fixed signature collectors.
func (c *Collector) noteFailure(at target) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.failed[at] = time.Now()
}
