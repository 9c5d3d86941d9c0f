package sim_test

import (
	"testing"

	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// TestCrashAtEveryEffect crashes a node immediately before and after each Persist, Sign, Send and Broadcast in turn.
// The node loses its unsynced writes, and in every third case its safety record. It must never sign twice for one slot,
// and the other nodes must continue. SIM_CRASHES sets the number of crash points.
func TestCrashAtEveryEffect(t *testing.T) {
	left := testsize.Of(t, "SIM_CRASHES", 5000, 60)
	cfg := calmNetwork(t, 4)
	cfg.Blocks, cfg.Loss = 6, 0.05
	points, observed, mode := uint64(0), 0, 0
	for seed := uint64(0); testsize.More(t, points < left); seed++ {
		cfg.Faults = sim.Faults{}
		plain := runWithoutViolation(t, cfg, seed)
		op := types.OperatorIndex(seed % 4)
		for at := 1; at <= plain.Effects[op] && testsize.More(t, points < left); at++ {
			mode++
			cfg.Faults = sim.Faults{CrashOf: op, CrashAt: at, CrashAfter: mode%2 == 0, CrashTears: mode%3 == 0}
			res := run(t, cfg, seed)
			if res.Violation != "" {
				t.Fatalf("seed %d, %+v: %s", seed, cfg.Faults, res.Violation)
			}
			points += uint64(res.Crashes)
			observed += res.Observed
		}
	}
	if points > 50 && observed == 0 {
		t.Fatal("no record was ever torn")
	}
	t.Logf("%d crash points, %d nodes observed", points, observed)
}
