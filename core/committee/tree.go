package committee

import (
	"encoding/binary"

	"github.com/espresso-avs/espresso/core/types"
)

// TreeFrom is the smallest committee size at which votes use an aggregation tree. At this size, processing every vote
// would take more than a quarter of a leader's core, which justifies the tree's extra message delay (see
// docs/internals/performance.md).
const TreeFrom = 1000

// ExchangeUpTo is the largest committee size at which votes are broadcast to all operators on high-latency links. Up to
// this size, doing so takes less than 5% of a core (see docs/internals/performance.md).
const ExchangeUpTo = 100

// Tree is the vote aggregation tree for one slot (Rule R3). About √n inner nodes each aggregate the votes of about √n
// operators and send the result to the root, which is the next leader. The inner nodes are sampled by stake for every
// slot. An attacker that wants to suppress a voter therefore has no fixed target to corrupt, and controls inner nodes
// only in proportion to its stake.
type Tree struct {
	root  types.OperatorIndex
	inner []types.OperatorIndex // In the order in which they were sampled.
	set   types.Bitmap          // The members of inner.
	n     int
}

// Tree returns the aggregation tree for a slot and root. If a few operators hold nearly all the stake, the tree has
// fewer inner nodes. If it has none, all operators send their votes to the root.
func (c *Committee) Tree(s types.Slot, root types.OperatorIndex) *Tree {
	t := &Tree{root: root, n: len(c.members)}
	want := 1
	for want*want < t.n {
		want++
	}
	var b [28]byte
	binary.BigEndian.PutUint64(b[:], uint64(s.Epoch))
	binary.BigEndian.PutUint64(b[8:], uint64(s.Era))
	binary.BigEndian.PutUint64(b[16:], uint64(s.View))
	for draw := 0; draw < 4*want && len(t.inner) < want; draw++ {
		binary.BigEndian.PutUint32(b[24:], uint32(draw))
		if i := c.Sample(types.Keccak(c.seed[:], b[:])); i != root && !t.set.Has(i) {
			t.inner, t.set = append(t.inner, i), t.set.With(i)
		}
	}
	return t
}

// Up returns the operator to which i sends its vote. For the root, it returns the root.
func (t *Tree) Up(i types.OperatorIndex) types.OperatorIndex {
	if i == t.root || len(t.inner) == 0 || t.set.Has(i) {
		return t.root
	}
	return t.inner[int(i)%len(t.inner)]
}

// Gathers reports whether an operator is an inner node of the tree, which aggregates the votes of others.
func (t *Tree) Gathers(i types.OperatorIndex) bool { return t.set.Has(i) }

// Below returns the inner node i and all operators whose votes it aggregates. It returns nil if i is not an inner node.
func (t *Tree) Below(i types.OperatorIndex) types.Bitmap {
	for at, inner := range t.inner {
		if inner != i {
			continue
		}
		below := types.NewBitmap(i)
		for leaf := at; leaf < t.n; leaf += len(t.inner) {
			if l := types.OperatorIndex(leaf); l != t.root && !t.set.Has(l) {
				below = below.With(l)
			}
		}
		return below
	}
	return nil
}
