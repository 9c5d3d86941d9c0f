package soundness

import (
	"encoding/binary"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

const (
	// steady collectors are the same for a whole epoch, among steadyUpTo operators. More would be too many for them to
	// answer, and make too few blocks for a request to name several.
	steady     = 2
	steadyUpTo = 64
	// passOver is for how long one of them that failed is not asked first.
	passOver = 30 * time.Second
)

// collector is the k-th operator that gets a payload's signatures, k being below their number. With steady ones a
// packet carries many signatures, a request fetches many certificates, and these have the same signers and one pairing.
// The others change with every payload, so that no few operators can hold an epoch up.
func collector(com verify.Committee, a types.Availability, k int) types.OperatorIndex {
	n, draw := uint64(com.N()), binary.BigEndian.Uint64(a.Payload[:])
	if com.Protocol() < types.ProtocolSuspension || n > steadyUpTo {
		return types.OperatorIndex((draw%n + uint64(k)) % n)
	}
	first := uint64(a.Epoch) % n
	if k < steady {
		return types.OperatorIndex((first + uint64(k)) % n)
	}
	return types.OperatorIndex((first + steady + (draw%(n-steady)+uint64(k))%(n-steady)) % n)
}

// signsFirst reports whether an operator is of those who sign at once: the first ones of quorum weight, counted from
// the first collector on. Blocking weight of them is honest, so the others' signatures are needed only when collectors
// are silent or many operators are away.
func signsFirst(com verify.Committee, a types.Availability, self types.OperatorIndex) bool {
	weights, before := com.Weights(), types.Weight(0)
	for i := collector(com, a, 0); i != self; i = (i + 1) % types.OperatorIndex(com.N()) {
		if before += weights[i]; before >= com.Quorum() {
			return false
		}
	}
	return true
}

// addsUp reports whether this node makes a certificate that nobody has asked it for: as the first collector, or when
// that one gave none. The caller holds mu.
func (c *Collector) addsUp(com verify.Committee, a types.Availability, t *tally) bool {
	return t.weight >= com.Blocking() && (t.tries > 1 || com.Operator(collector(com, a, 0)) == c.cfg.Self)
}

// noteFailure passes over an operator as a steady collector: it could not be reached, or lied.
func (c *Collector) noteFailure(at target) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.failed[at] = time.Now()
}
