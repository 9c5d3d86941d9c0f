package sim

import (
	"math/rand/v2"

	"github.com/espresso-avs/espresso/core/types"
)

// maxSkewMs is the maximum clock error before GST. It is below the 12 s that voters tolerate, so honest voters still
// accept a chain whose time has followed the skewed clocks.
const maxSkewMs = 10_000

// chaos holds the state of the partitions and clock jumps that occur before GST.
type chaos struct {
	views  bool       // Also repartition the network in every view.
	top    types.Rank // Highest view that an honest replica has entered.
	clocks *rand.Rand // Separate random stream for clock jumps.
}

// beginChaos draws the faults of the network, which last until GST.
func (si *Simulation) beginChaos() {
	si.gstMs = si.nowMs + si.cfg.ChaosMs
	si.loss = pick(si.rng, 0, 0.02, 0.1, 0.3)
	si.double = pick(si.rng, 0, 0.05)
	si.crash = pick(si.rng, 0, 0, 0.002, 0.01)
	si.slowMs = pick(si.rng, uint64(20), si.cfg.TauMs/4, si.cfg.TauMs)
	si.chaos.views = si.rng.IntN(2) == 0
	si.keepPartitioning()
	si.after(si.cfg.ChaosMs, si.stabilize)
}

// keepPartitioning repartitions the network at random intervals of a few view timeouts at most, until GST.
func (si *Simulation) keepPartitioning() {
	if si.nowMs >= si.gstMs {
		return
	}
	si.drawPartition()
	si.after(si.cfg.TauMs/2+si.rng.Uint64N(3*si.cfg.TauMs), si.keepPartitioning)
}

func (si *Simulation) drawPartition() {
	parts := pick(si.rng, 1, 2, 2, 3)
	for _, r := range si.replicas {
		r.part = si.rng.IntN(parts)
		if si.chaos.clocks.IntN(4) == 0 {
			r.skew(maxSkewMs)
		}
	}
}

// onViewEntered repartitions the network when the first honest replica enters a new view, as in the Twins paper.
func (si *Simulation) onViewEntered(at types.Rank) {
	if si.chaos.views && si.nowMs < si.gstMs && si.chaos.top.Less(at) {
		si.chaos.top = at
		si.drawPartition()
	}
}

// stabilize marks GST. It heals partitions and full disks, limits clock errors to 500 ms, and reduces message loss and
// crashes to the configured rates.
func (si *Simulation) stabilize() {
	si.loss, si.double, si.crash, si.slowMs = si.cfg.Loss, 0, si.cfg.Restarts, max(1, si.cfg.TauMs/40)
	for _, r := range si.replicas {
		r.part, r.disk.full = 0, false
		r.skew(500)
	}
	si.oracle.noteGST()
	si.addLine("", "the network stabilises", "height %d", si.oracle.highest())
}

// skew sets the replica's clock to a random value within maxMs of the true time.
func (r *replica) skew(maxMs uint64) { r.aheadMs = r.w.chaos.clocks.Uint64N(2*maxMs+1) - maxMs }

// clock returns the replica's local time.
func (r *replica) clock() uint64 { return r.w.nowMs + r.aheadMs }
