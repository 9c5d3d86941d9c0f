package committee

import (
	"encoding/binary"
	"math/bits"
	"sort"

	"github.com/espresso-avs/espresso/core/types"
)

// Leader returns the leader of a slot, ignoring suspensions (see Leaders). In a steady (normal) era, it is sampled by
// stake from keccak256(seed ‖ epoch ‖ era ‖ view). In a fallback era, each operator leads its own chain (lane).
func (c *Committee) Leader(s types.Slot) types.OperatorIndex {
	if s.Lane != 0 {
		return types.OperatorIndex(s.Lane - 1)
	}
	b := slotBytes(s)
	return c.sampleLeader(s.Era, types.Keccak(c.seed[:], b[:]))
}

// Redraw returns the replacement leader of a view if all earlier draws selected suspended operators. It samples like
// Leader, but also hashes the draw number. Leader is draw 0.
func (c *Committee) Redraw(s types.Slot, draw uint64) types.OperatorIndex {
	b := slotBytes(s)
	return c.sampleLeader(s.Era, types.Keccak(c.seed[:], b[:], binary.BigEndian.AppendUint64(nil, draw)))
}

// sampleLeader is like Sample, but only selects hubs in an epoch that has them.
func (c *Committee) sampleLeader(era types.Era, draw types.Hash) types.OperatorIndex {
	if h := c.Hubs().InEra(era); h != nil {
		return h.leader(draw)
	}
	return c.Sample(draw)
}

func slotBytes(s types.Slot) (b [24]byte) {
	binary.BigEndian.PutUint64(b[:], uint64(s.Epoch))
	binary.BigEndian.PutUint64(b[8:], uint64(s.Era))
	binary.BigEndian.PutUint64(b[16:], uint64(s.View))
	return b
}

// Sample selects an operator with probability weight/total from a uniformly random hash. It computes floor(draw * W /
// 2^128) from the first 128 bits, so the bias is below W/2^128.
func (c *Committee) Sample(draw types.Hash) types.OperatorIndex {
	return types.OperatorIndex(sample(c.cumulative, draw))
}

// sample is like Sample for a list of cumulative weights, and returns a position in it.
func sample(cumulative []types.Weight, draw types.Hash) int {
	total := uint64(cumulative[len(cumulative)-1])
	hi, lo := binary.BigEndian.Uint64(draw[:8]), binary.BigEndian.Uint64(draw[8:16])
	carry, _ := bits.Mul64(lo, total)
	top, mid := bits.Mul64(hi, total)
	if _, overflow := bits.Add64(mid, carry, 0); overflow != 0 {
		top++
	}
	return sort.Search(len(cumulative), func(i int) bool { return uint64(cumulative[i]) > top })
}
