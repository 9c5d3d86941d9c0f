package sim_test

import (
	"testing"

	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testsize"
)

// changingCommittee is a committee of six of eight operators, that changes with every epoch of sixteen blocks.
func changingCommittee(t testing.TB) sim.Config {
	return sim.Config{Operators: newOperators(t, 3, 2, 2, 2, 2, 2, 0, 0), EpochBlocks: 16, Churn: true}
}

// TestEpochsFollowOneAnother: six epochs in a calm network, with joins, leaves and changes of stake; every root fixes
// the table that the L1 has.
func TestEpochsFollowOneAnother(t *testing.T) {
	for seed := range seeds {
		cfg := changingCommittee(t)
		cfg.Blocks = 96
		if res := sound(t, cfg, seed); res.Epoch < 5 {
			t.Fatalf("seed %d: epoch %d after %d blocks", seed, res.Epoch, res.Decided)
		}
	}
}

// TestEpochsUnderChaos: the same with a twin, partitions, losses, crashes, torn records and full disks, and after GST
// for another two epochs and a half. Seed 23 has a hand-over that is proven by a later pair of closing blocks, whose
// first closing blocks must not be missing.
func TestEpochsUnderChaos(t *testing.T) {
	for name, c := range map[string]sim.Config{
		"n=6 of 8": {Operators: newOperators(t, 3, 2, 2, 2, 2, 2, 0, 0), Twins: []types.OperatorIndex{1}},
		"n=4 of 6": {Operators: newOperators(t, 1, 1, 1, 1, 0, 0), Twins: []types.OperatorIndex{0}},
	} {
		cfg := c
		cfg.EpochBlocks, cfg.Churn, cfg.ChaosMs, cfg.Blocks = 16, true, 20_000, 40
		cfg.Faults = sim.Faults{Torn: 0.1, FullDisk: 0.2}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var crashes, observed, returned int
			var epochs types.Epoch
			each, seed := testsize.Of(t, "SIM_EPOCHS", 120, 6)/2, uint64(0)
			for ; testsize.More(t, seed < each); seed++ {
				cfg.TreeFrom = int(seed % 2) // half of them with an aggregation tree
				res := sound(t, cfg, seed)
				crashes, observed, returned = crashes+res.Crashes, observed+res.Observed, returned+res.Returned
				epochs += res.Epoch
			}
			spare := name == "n=6 of 8" // of four operators, one of them a twin, nobody else may lose its record
			if seed > 50 && (crashes == 0 || spare && observed == 0) {
				t.Errorf("%d crashes, %d torn records: the schedules are too tame", crashes, observed)
			}
			t.Logf("%d schedules, %d epochs, %d crashes, %d records torn, %d came back", seed, epochs, crashes,
				observed, returned)
		})
	}
}

// TestTornRecordsComeBack: nodes that lost their record observe, and sign again two epochs after everything that their
// keys can have signed.
func TestTornRecordsComeBack(t *testing.T) {
	var observed, returned int
	for seed := range seeds {
		cfg := changingCommittee(t)
		cfg.ChaosMs, cfg.Blocks, cfg.Faults.Torn = 6_000, 64, 1
		res := sound(t, cfg, seed)
		observed, returned = observed+res.Observed, returned+res.Returned
	}
	if testsize.Full() && returned == 0 {
		t.Fatalf("of %d nodes without a record none came back", observed)
	}
	t.Logf("%d observed, %d came back", observed, returned)
}

// TestAwayForThreeEpochs: a node that was off comes back by three hand-overs and the blocks between them.
func TestAwayForThreeEpochs(t *testing.T) {
	for seed := range seeds {
		cfg := changingCommittee(t)
		cfg.Away, cfg.Blocks = true, 110
		if res := sound(t, cfg, seed); res.Epoch < 5 || res.Crashes == 0 {
			t.Fatalf("seed %d: epoch %d, %d went away", seed, res.Epoch, res.Crashes)
		}
	}
}

// TestExpiredTablesOrderNothing: epochs last longer than their tables count. The chain goes on, empty, and orders again
// with the next table.
func TestExpiredTablesOrderNothing(t *testing.T) {
	for seed := range seeds {
		cfg := changingCommittee(t)
		cfg.Busy, cfg.DelayMs, cfg.WindowL1, cfg.Blocks = true, 100, 30, 80
		if res := sound(t, cfg, seed); res.Expired == 0 || res.Expired > 60 {
			t.Fatalf("seed %d: %d of %d blocks stand after the end of their table", seed, res.Expired, res.Decided)
		}
	}
}

// TestSoak is G20 in docs/verification.md: virtual time with churn, a twin, crashes of honest nodes now and then.
// SIM_SOAK is the number of minutes.
func TestSoak(t *testing.T) {
	cfg := changingCommittee(t)
	cfg.Twins, cfg.Blocks, cfg.EpochBlocks = []types.OperatorIndex{1}, 1, 64
	cfg.PlayMs = 60_000 * testsize.Of(t, "SIM_SOAK", 60, 1)
	cfg.Restarts = 0.0002
	for seed := uint64(0); testsize.More(t, seed == 0); seed++ {
		res := sound(t, cfg, seed)
		t.Logf("%.0f minutes, height %d, epoch %d, %d crashes, longest gap %.1f s", float64(res.VirtualMs)/60_000,
			res.Decided, res.Epoch, res.Crashes, float64(res.GapMs)/1000)
	}
}
