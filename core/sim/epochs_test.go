package sim_test

import (
	"testing"

	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// changingCommittee returns a configuration that starts with six of eight operators, and changes in every 16-block
// epoch.
func changingCommittee(t testing.TB) sim.Config {
	return sim.Config{Operators: newOperators(t, 3, 2, 2, 2, 2, 2, 0, 0), EpochBlocks: 16, Churn: true}
}

// The test runs six epochs on a stable network with joins, exits and stake changes. Every block that fixes a future
// stake table must commit to the table on L1.
func TestEpochsFollowStakeOnL1(t *testing.T) {
	for seed := range seeds {
		cfg := changingCommittee(t)
		cfg.Blocks = 96
		if res := runWithoutViolation(t, cfg, seed); res.Epoch < 5 {
			t.Fatalf("seed %d: epoch %d after %d blocks", seed, res.Epoch, res.Decided)
		}
	}
}

// TestEpochsUnderChaos runs epochs with a Byzantine operator, partitions, message loss, crashes, corrupt safety records
// and full disks, followed by 2.5 epochs after GST. In seed 23, a later pair of closing blocks (the empty blocks after
// an epoch's last) proves the epoch's end, and that proof must still include the earlier closing blocks.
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
				cfg.TreeFrom = int(seed % 2) // Half of the seeds use an aggregation tree.
				res := runWithoutViolation(t, cfg, seed)
				crashes, observed, returned = crashes+res.Crashes, observed+res.Observed, returned+res.Returned
				epochs += res.Epoch
			}
			// Only the larger committee can lose a safety record and keep a quorum. With four operators, the Byzantine
			// one is already the one tolerated fault.
			spare := name == "n=6 of 8"
			if seed > 50 && (crashes == 0 || spare && observed == 0) {
				t.Errorf("%d crashes, %d torn records: the schedules are too tame", crashes, observed)
			}
			t.Logf("%d schedules, %d epochs, %d crashes, %d records torn, %d came back", seed, epochs, crashes,
				observed, returned)
		})
	}
}

// A node that lost its safety record only observes, and resumes signing two epochs after anything that its key can have
// signed.
func TestNodeResumesSigningAfterLosingRecord(t *testing.T) {
	var observed, returned int
	for seed := range seeds {
		cfg := changingCommittee(t)
		cfg.ChaosMs, cfg.Blocks, cfg.Faults.Torn = 6_000, 64, 1
		res := runWithoutViolation(t, cfg, seed)
		observed, returned = observed+res.Observed, returned+res.Returned
	}
	if testsize.Full() && returned == 0 {
		t.Fatalf("of %d nodes without a record none came back", observed)
	}
	t.Logf("%d observed, %d came back", observed, returned)
}

// The node must catch up through three end-of-epoch proofs and the blocks between them.
func TestNodeCatchesUpAfterThreeEpochs(t *testing.T) {
	for seed := range seeds {
		cfg := changingCommittee(t)
		cfg.Away, cfg.Blocks = true, 110
		if res := runWithoutViolation(t, cfg, seed); res.Epoch < 5 || res.Crashes == 0 {
			t.Fatalf("seed %d: epoch %d, %d went away", seed, res.Epoch, res.Crashes)
		}
	}
}

// The epochs outlast their stake tables. The chain must continue with empty blocks, and order transactions again with
// the next table.
func TestExpiredTableAllowsOnlyEmptyBlocks(t *testing.T) {
	for seed := range seeds {
		cfg := changingCommittee(t)
		cfg.Busy, cfg.DelayMs, cfg.WindowL1, cfg.Blocks = true, 100, 30, 80
		if res := runWithoutViolation(t, cfg, seed); res.Expired == 0 || res.Expired > 60 {
			t.Fatalf("seed %d: %d of %d blocks stand after the end of their table", seed, res.Expired, res.Decided)
		}
	}
}

// TestSoak runs for a long virtual time with stake changes, a Byzantine operator and occasional crashes of honest
// nodes. SIM_SOAK sets the number of minutes.
func TestSoak(t *testing.T) {
	cfg := changingCommittee(t)
	cfg.Twins, cfg.Blocks, cfg.EpochBlocks = []types.OperatorIndex{1}, 1, 64
	cfg.PlayMs = 60_000 * testsize.Of(t, "SIM_SOAK", 60, 1)
	cfg.Restarts = 0.0002
	for seed := uint64(0); testsize.More(t, seed == 0); seed++ {
		res := runWithoutViolation(t, cfg, seed)
		t.Logf("%.0f minutes, height %d, epoch %d, %d crashes, longest gap %.1f s", float64(res.VirtualMs)/60_000,
			res.Decided, res.Epoch, res.Crashes, float64(res.GapMs)/1000)
	}
}
