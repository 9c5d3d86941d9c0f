package sim_test

import (
	"testing"

	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// With the vote aggregation tree, a leader receives one aggregate per inner node instead of two votes per operator, and
// does less work per block. An inner node receives about √n votes.
func TestTreeReducesLeaderWork(t *testing.T) {
	const n = 64
	work := func(from int) [3]sim.Work {
		cfg := calmNetwork(t, n)
		cfg.Blocks, cfg.Busy, cfg.DelayMs, cfg.TreeFrom, cfg.Costs = 10, true, 20, from, &sim.Measured
		if !testsize.Full() {
			cfg.Blocks = 3
		}
		return runWithoutViolation(t, cfg, 1).Work
	}
	straight, tree := work(noTree), work(1)
	leader := func(w [3]sim.Work) (received, cpu float64) {
		k := w[sim.Leading]
		return float64(k.Received) / float64(k.Times), float64(k.CPU) / float64(k.Times)
	}
	before, busy := leader(straight)
	after, less := leader(tree)
	if before < 1.5*n || after > n/4 || less >= busy {
		t.Errorf("a leader gets %.0f messages and works %.0f us without the tree, %.0f and %.0f with it", before,
			busy/1000, after, less/1000)
	}
	if k := tree[sim.Gathering]; k.Times == 0 || k.Received > 12*k.Times || straight[sim.Gathering].Times != 0 {
		t.Errorf("inner nodes: %+v, without a tree %+v", k, straight[sim.Gathering])
	}
}

// Multiplying the processing costs by ten must make blocks slower.
func TestCostsSlowDownBlocks(t *testing.T) {
	var took []float64
	for _, slower := range []uint64{1, 10} {
		costs := sim.Measured
		costs.Check, costs.Sign = slower*costs.Check, slower*costs.Sign
		cfg := calmNetwork(t, 4)
		cfg.Blocks, cfg.Busy, cfg.DelayMs, cfg.Costs = 20, true, 5, &costs
		took = append(took, mean(runWithoutViolation(t, cfg, 1).LatencyMs[2:]))
	}
	if took[1] < took[0]+10 {
		t.Fatalf("%.0f ms, %.0f ms with slower nodes", took[0], took[1])
	}
}
