package sim_test

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// delayed is a Config.Drop function that drops every proposal by a leader, but none of the leaderless fallback.
func delayed(l sim.Delivery) bool {
	p, ok := l.Message.(*types.ProposalMsg)
	return ok && p.Block.Slot.Era.Steady()
}

// eras lists the number of leaderless (fallback) eras that each commit needed.
type eras []int

func (e eras) mean() float64 {
	sum := 0
	for _, n := range e {
		sum += n
	}
	return float64(sum) / float64(max(1, len(e)))
}

// within returns the fraction of commits that needed at most n fallback eras.
func (e eras) within(n int) float64 {
	few := 0
	for _, k := range e {
		if k <= n {
			few++
		}
	}
	return float64(few) / float64(max(1, len(e)))
}

// withoutDeclinedEras runs a simulation, and returns the fallback eras of each commit. It subtracts the three eras that
// Rule R16 ends on purpose before each root that keeps the stake table.
func withoutDeclinedEras(t *testing.T, cfg sim.Config, seed uint64) eras {
	params, kept := types.Params{EpochBlocks: cmp.Or(cfg.EpochBlocks, types.MaxEpochBlocks)}, 0
	cfg.Grown = func(_ uint64, d *hotshot.Decided) {
		if b := d.Block; b.Height == params.Root(b.Slot.Epoch) && b.Header.NextTable.IsZero() {
			kept++
		}
	}
	needed := slices.Sorted(slices.Values(runWithoutViolation(t, cfg, seed).Fallbacks))
	for i := len(needed) - kept; i < len(needed); i++ {
		needed[i] = max(1, needed[i]-3)
	}
	return needed
}

// No leader's proposal arrives, and f operators are offline. The leaderless fallback must commit a block within 1.6
// fallback eras on average, and within three in 95% of all cases. SIM_FALLBACK sets the number of seeds.
func TestFallbackErasCommitWithoutLeaders(t *testing.T) {
	each := testsize.Of(t, "SIM_FALLBACK", 60, 2)
	for name, cfg := range map[string]sim.Config{
		"n=4": {Operators: newOperators(t, 1, 1, 1, 1), Down: []types.OperatorIndex{1}},
		"n=7": {Operators: newOperators(t, 1, 1, 1, 1, 1, 1, 1), Down: []types.OperatorIndex{1,
			5}},
		"n=7 unequal": {Operators: newOperators(t, 5, 1, 9, 3, 4, 7, 2),
			Down: []types.OperatorIndex{3}},
		"hand-overs out of odd eras": {Operators: newOperators(t, 1, 1, 1, 1), Down: []types.OperatorIndex{2},
			EpochBlocks: 16, Blocks: 40},
		"a twin that signs everything": {Operators: newOperators(t, 1, 1, 1, 1), Twins: []types.OperatorIndex{0},
			SignAll: true},
	} {
		if cfg.Blocks == 0 {
			cfg.Blocks = 10
		}
		cfg.Drop, cfg.GapTau, cfg.Loss = delayed, 400, 0.02
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var needed eras
			for seed := uint64(0); testsize.More(t, seed < each); seed++ {
				needed = append(needed, withoutDeclinedEras(t, cfg, seed)...)
			}
			if mean := needed.mean(); mean > 1.6 || mean == 0 || needed.within(3) < 0.95 {
				t.Errorf("%d commits: %.2f fallback eras on average, %.1f %% within three", len(needed), mean,
					100*needed.within(3))
			}
			t.Logf("%d commits: %.2f fallback eras on average, %.1f %% within three, at most %d", len(needed),
				needed.mean(), 100*needed.within(3), slices.Max(append(needed, 0)))
		})
	}
}

// The adversary delays every leader, and the one operator whose fallback chain the public seed would elect. That stalls
// a chain without a secret common coin forever. With such a coin, the adversary can only guess the winner.
func TestDealtCoinDefeatsAdaptiveScheduler(t *testing.T) {
	c := newOperators(t, 1, 1, 1, 1)
	var needed eras
	for seed := uint64(1); seed < 2*seeds; seed += 2 { // Odd seeds have a secret common coin in epoch 0.
		guess, err := sim.Drawn(c, seed)
		if err != nil {
			t.Fatal(err)
		}
		cfg := sim.Config{Operators: c, Blocks: 10, GapTau: 400, Drop: func(l sim.Delivery) bool {
			p, ok := l.Message.(*types.ProposalMsg)
			return ok && (p.Block.Slot.Era.Steady() || p.Block.Slot.Lane == guess(p.Block.Slot.Era))
		}}
		needed = append(needed, runWithoutViolation(t, cfg, seed).Fallbacks...)
		if cfg.UndealtCoins = true; seed > 4 {
			continue
		}
		if res := run(t, cfg, seed); !strings.Contains(res.Violation, "liveness") || res.Decided > 0 {
			t.Fatalf("seed %d: a scheduler that knows every lane lets %d blocks pass: %q", seed, res.Decided,
				res.Violation)
		}
	}
	if needed.mean() > 1.6 || needed.within(3) < 0.95 {
		t.Errorf("%.2f fallback eras on average, %.1f %% within three", needed.mean(), 100*needed.within(3))
	}
	t.Logf("%d commits with a dealt coin: %.2f fallback eras on average; none without", len(needed), needed.mean())
}

// Every leader proposes empty blocks on time. The transaction must be included within a few rounds of the leaderless
// fallback.
func TestFallbackIncludesCensoredTransaction(t *testing.T) {
	var needed eras
	for seed := range seeds {
		cfg := calmNetwork(t, 4)
		cfg.Blocks, cfg.Censoring, cfg.Busy = 60, true, true
		res := runWithoutViolation(t, cfg, seed)
		if !res.Paid {
			t.Fatalf("seed %d: the transaction is not in after %d blocks", seed, res.Decided)
		}
		needed = append(needed, res.PaidEras)
	}
	if needed.mean() > 1.6 || needed.within(3) < 0.95 {
		t.Errorf("%.2f fallback eras on average, %.1f %% within three", needed.mean(), 100*needed.within(3))
	}
	t.Logf("%.2f fallback eras on average", needed.mean())
}

// TestErasUnderChaos uses long partitions, so that consecutive views fail and replicas enter or skip several fallback
// eras. The Byzantine replicas sign anything.
func TestErasUnderChaos(t *testing.T) {
	each := max(1, testsize.Of(t, "SIM_ERAS", 200, 6)/4)
	for name, cfg := range families(t) {
		cfg.ChaosMs, cfg.Blocks, cfg.SignAll = 40_000, 3, true
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			fallbacks, seed := 0, uint64(0)
			for ; testsize.More(t, seed < each); seed++ {
				if res := runWithoutViolation(t, cfg, 5_000_000+seed); res.Era > 0 {
					fallbacks++
				}
			}
			if seed > 20 && fallbacks == 0 {
				t.Error("no schedule reached a fallback era")
			}
			t.Logf("%d schedules, %d with a fallback era", seed, fallbacks)
		})
	}
}

// TestErasAndEpochsUnderChaos is like TestErasUnderChaos, but epochs end during the partitions. In seed 15, the
// fallback stalls if a restarted replica does not count its own vote for its own blocks.
func TestErasAndEpochsUnderChaos(t *testing.T) {
	all := max(1, testsize.Of(t, "SIM_ERAS", 200, 6)/10)
	cfg := changingCommittee(t)
	cfg.Twins, cfg.SignAll, cfg.ChaosMs, cfg.Blocks = []types.OperatorIndex{1}, true, 60_000, 24
	cfg.Faults = sim.Faults{Torn: 0.1, FullDisk: 0.2}
	fallbacks, seed := 0, uint64(0)
	for ; testsize.More(t, seed < all); seed++ {
		if res := runWithoutViolation(t, cfg, seed); res.Era > 0 {
			fallbacks++
		}
	}
	t.Logf("%d schedules, %d with a fallback era", seed, fallbacks)
}
