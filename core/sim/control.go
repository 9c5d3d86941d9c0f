package sim

import "github.com/espresso-avs/espresso/core/types"

// Delivery is a message in transit between two operators.
type Delivery struct {
	From, To types.OperatorIndex
	Message  types.Message
	AtMs     uint64 // Time since the start of the run.
}

// Control lets a test script intervene in a running simulation.
type Control struct{ w *Simulation }

// After calls do after ms milliseconds of virtual time.
func (c *Control) After(ms uint64, do func()) { c.w.after(ms, do) }

// Crash stops an operator's replicas. They restart from their disks after a short delay.
func (c *Control) Crash(op types.OperatorIndex) {
	for _, r := range c.w.replicas {
		if r.op == op && r.machine != nil {
			r.crash()
		}
	}
}

// Cut moves an operator's replicas into a network partition. All replicas start in partition 0.
func (c *Control) Cut(op types.OperatorIndex, part int) {
	for _, r := range c.w.replicas {
		if r.op == op {
			r.part = part
		}
	}
}

// Height returns the highest height that an honest replica has finalized.
func (c *Control) Height() types.Height { return c.w.oracle.highest() }

// Epoch returns the highest epoch that an honest replica has opened.
func (c *Control) Epoch() types.Epoch { return c.w.res.Epoch }

// Leader returns the leader of a slot, ignoring suspensions.
func (c *Control) Leader(at types.Slot) types.OperatorIndex {
	e := c.w.epochs[at.Epoch]
	return e.operatorOf[e.com.Leader(at)]
}

// Skew sets an operator's clocks ahead of the true time.
func (c *Control) Skew(op types.OperatorIndex, aheadMs uint64) {
	for _, r := range c.w.replicas {
		if r.op == op {
			r.aheadMs = aheadMs
		}
	}
}
