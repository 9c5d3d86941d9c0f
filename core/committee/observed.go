package committee

import "github.com/espresso-avs/espresso/core/types"

// Observed infers leader suspensions (see Leaders) from finalized headers alone, starting at any height. If a block's
// proposer was not the first draw, the earlier draws must be suspended. It mispredicts once for each operator that is
// suspended or reinstated. The zero value is ready to use. It is not safe for concurrent use.
type Observed struct{ suspended map[types.Address]bool }

// Saw updates the inferred suspensions from a finalized header.
func (o *Observed) Saw(c *Committee, w *types.Words) {
	if w.Slot.Lane != 0 {
		return
	}
	leader := c.Leader(w.Slot)
	for draw := uint64(1); draw < maxDraws && leader != w.Header.Proposer; draw++ {
		o.Pass(c.Operator(leader))
		leader = c.Redraw(w.Slot, draw)
	}
	delete(o.suspended, c.Operator(leader))
}

// Pass records that op is suspended as a leader.
func (o *Observed) Pass(op types.Address) {
	if o.suspended == nil {
		o.suspended = map[types.Address]bool{}
	}
	o.suspended[op] = true
}

// Leader returns the predicted leader of a slot.
func (o *Observed) Leader(c *Committee, s types.Slot) types.OperatorIndex {
	first := c.Leader(s)
	leader := first
	for draw := uint64(1); s.Lane == 0 && o.suspended[c.Operator(leader)]; draw++ {
		if draw == maxDraws {
			return first
		}
		leader = c.Redraw(s, draw)
	}
	return leader
}
