package capacity

import (
	"bytes"
	"cmp"
	"math"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// maxSellers is the number of operators that may promise a rate in a committee with hubs. An equal part for each of
// 14,000 operators would be 80 bytes per second, which is less than the overhead of one transaction.
const maxSellers = 256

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

// MaySell reports whether an operator may promise the rate Budget.Reservable. With hubs, only the maxSellers members
// with the most stake may. Unlike the hubs, they stay the same from one epoch to the next, as a reservation requires.
func MaySell(c *committee.Committee, operator types.Address) bool {
	self, member := c.Index(operator)
	if !member || c.Hubs() == nil {
		return member
	}
	// Equal stakes are ordered by the end of the address. The order of the table would put all sellers in a few groups.
	own, ahead := c.Member(self), 0
	for i := types.OperatorIndex(0); int(i) < c.N() && ahead < maxSellers; i++ {
		m := c.Member(i)
		if cmp.Or(cmp.Compare(own.Weight, m.Weight), bytes.Compare(m.Operator[10:], own.Operator[10:]),
			cmp.Compare(i, self)) < 0 {
			ahead++
		}
	}
	return ahead < maxSellers
}

// LargestLeafStake returns the largest fraction of the stake that the leaves of one hub have.
func LargestLeafStake(table *committee.Committee) float64 {
	var largest types.Weight
	for _, hub := range table.Hubs().All() {
		var stake types.Weight
		for _, leaf := range table.Hubs().Leaves(hub) {
			stake += table.Member(leaf).Weight
		}
		largest = max(largest, stake)
	}
	return float64(largest) / float64(table.Total())
}

// BlockBytes returns the size of a payload whose shares a hub can send at once, if its leaves have the given fraction
// of the stake.
func (b Budget) BlockBytes(leafStake float64) int {
	return int(min(float64(b.bytesIn(leafBurst))/(shareExpansion*leafStake), math.MaxInt32))
}

// sellers returns the number of operators for which MaySell is true.
func (b Budget) sellers() float64 {
	if b.hub {
		return min(b.members, maxSellers)
	}
	return b.members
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
