package capacity

import "github.com/espresso-avs/espresso/core/committee"

// These are a hub's costs, in bytes per second (docs/internals/hubs.md).
const (
	// leafBytes is for the proposals and the proofs of the shares that a hub sends to one leaf. Proposals are larger in
	// a large committee, but blocks are less frequent.
	leafBytes = 9000
	// hubBytes replaces voteBytes for each other hub, because hubs only send their aggregates to the leaders.
	hubBytes = 1000
)

// In returns the budget of one operator in a committee. If the committee has hubs, it is the budget of a hub, whatever
// the role of this node. Leaves send no batches, so the hubs limit what they may accept.
func In(m Meter, c committee.Table) Budget {
	h := committee.HubsOf(c)
	if h == nil {
		return For(m, c.N())
	}
	return forHub(m, len(h.All()), c.N())
}

// forHub returns the budget of one of the given number of hubs, in a committee of n operators.
func forHub(m Meter, hubs, n int) Budget {
	leaves := float64(n-hubs) * min(1, committee.HubsPerGroup/float64(hubs))
	return Budget{meter: m, operators: float64(hubs), members: float64(n), leaves: leaves, hub: true}
}

// urgent returns the bytes per second that never wait for the pacer, and do not depend on the load.
func (b Budget) urgent() float64 {
	if b.hub {
		return hubBytes*b.operators + leafBytes*b.leaves
	}
	return voteBytes * b.operators
}

// leafExpansion returns the bytes of shares that a hub sends to its leaves, for each byte of a payload.
func (b Budget) leafExpansion() float64 { return shareExpansion * b.leaves / b.members }
