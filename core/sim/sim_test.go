package sim_test

import (
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testsize"
)

func newOperators(t testing.TB, weights ...types.Weight) *sim.Operators {
	t.Helper()
	c, err := sim.NewOperators(weights...)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func run(t testing.TB, cfg sim.Config, seed uint64) sim.Result {
	t.Helper()
	res, err := sim.Run(cfg, seed)
	if err != nil {
		t.Fatal(err)
	}
	return res
}

// families are the committees that f twins sit in: unit and unequal stake.
func families(t *testing.T) map[string]sim.Config {
	return map[string]sim.Config{
		"n=4":         {Operators: newOperators(t, 1, 1, 1, 1), Twins: []types.OperatorIndex{1}},
		"n=4 unequal": {Operators: newOperators(t, 30, 25, 25, 20), Twins: []types.OperatorIndex{0}},
		"n=5":         {Operators: newOperators(t, 1, 1, 1, 1, 1), Twins: []types.OperatorIndex{3}},
		"n=6":         {Operators: newOperators(t, 1, 1, 1, 1, 1, 1), Twins: []types.OperatorIndex{2}},
		"n=7":         {Operators: newOperators(t, 1, 1, 1, 1, 1, 1, 1), Twins: []types.OperatorIndex{0, 4}},
		"n=7 unequal": {Operators: newOperators(t, 5, 1, 9, 3, 4, 7, 2), Twins: []types.OperatorIndex{0, 4}},
	}
}

// TestNoForkAndNoFramingWithTwins is the law of the whole: with f of the stake Byzantine nothing that the oracle knows
// is ever broken, and everybody goes on after the network stabilises. A failing seed is printed; SIM_SCHEDULES plays
// more. Seed 174 without timeout certificates has a step that gives up a view and then the era: the record has the
// second alone, so no more than that may be signed.
func TestNoForkAndNoFramingWithTwins(t *testing.T) {
	all := testsize.Of(t, "SIM_SCHEDULES", 3000, 60)
	for name, cfg := range families(t) {
		cfg.ChaosMs, cfg.Blocks = 12_000, 3
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			each := all / 20 // the large ones cost three times as much
			if strings.HasPrefix(name, "n=4") {
				each = all * 8 / 20
			}
			var crashes, steps, accused int
			seed := uint64(0)
			for ; testsize.More(t, seed < each); seed++ {
				cfg.TreeFrom, cfg.SignAll = noTree, seed%8 == 7
				if seed%4 == 3 { // votes go up a tree, and half of the time the twins sign anything
					cfg.TreeFrom = 1
				}
				res := run(t, cfg, seed)
				if res.Violation != "" {
					t.Fatalf("seed %d: %s", seed, res.Violation)
				}
				crashes, steps, accused = crashes+res.Crashes, steps+res.Steps, accused+res.Accused
			}
			if seed > 20 && (crashes == 0 || accused == 0) {
				t.Fatalf("%d crashes, %d accusations: the schedules are too tame", crashes, accused)
			}
			t.Logf("%d schedules, %d steps, %d crashes, %d accusations", seed, steps, crashes, accused)
		})
	}
}

// TestTooManyTwinsForkAndAreConvicted must break: more than a third of the stake forks the chain, and the transcripts
// of the honest name the guilty. SIM_FORKS is how many forks it looks for.
func TestTooManyTwinsForkAndAreConvicted(t *testing.T) {
	for name, cfg := range map[string]sim.Config{
		"n=4": {Operators: newOperators(t, 1, 1, 1, 1), Twins: []types.OperatorIndex{0, 1}},
		"n=7": {Operators: newOperators(t, 1, 1, 1, 1, 1, 1, 1), Twins: []types.OperatorIndex{0, 3, 6}},
	} {
		if !testsize.Full() && len(cfg.Twins) > 2 {
			continue // hundreds of schedules
		}
		cfg.ChaosMs, cfg.Blocks = 30_000, 3
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			forks, seed := uint64(0), uint64(0)
			want := testsize.Of(t, "SIM_FORKS", 10, 1)
			if len(cfg.Twins) > 2 {
				want = max(1, want/3) // rarer, and as good
			}
			twins := types.NewBitmap(cfg.Twins...)
			for ; testsize.More(t, forks < want && seed < 200*want); seed++ {
				res := run(t, cfg, seed)
				if !res.Fork {
					continue
				}
				forks++
				if len(res.Convicted.And(twins)) == 0 || res.Convicted.And(twins).Count() != res.Convicted.Count() {
					t.Fatalf("seed %d: convicted %v, twins are %v", seed, res.Convicted, twins)
				}
				if res.Convicted.Count() < len(cfg.Twins) {
					t.Fatalf("seed %d: only %d of %d twins convicted", seed, res.Convicted.Count(), len(cfg.Twins))
				}
			}
			if forks < want {
				t.Fatalf("%d forks in %d schedules: the oracle is asleep", forks, seed)
			}
			t.Logf("%d forks in %d schedules, all of their makers convicted and nobody else", forks, seed)
		})
	}
}

// TestSameSeedSameTrace is G21 in docs/verification.md: everything that happens follows from the seed, through fallback
// eras, epochs, crashes and lost records too. SIM_TRACES is the number of seeds of each family.
func TestSameSeedSameTrace(t *testing.T) {
	each := testsize.Of(t, "SIM_TRACES", 10, 1)
	all := families(t)
	for name, cfg := range all {
		cfg.ChaosMs, cfg.Blocks = 12_000, 3
		all[name] = cfg
	}
	eras, epochs, crash, async := all["n=4"], changingCommittee(t), calmNetwork(t, 4), calmNetwork(t, 4)
	eras.ChaosMs, eras.SignAll = 40_000, true
	epochs.ChaosMs, epochs.Blocks, epochs.Twins, epochs.Faults = 20_000, 24, []types.OperatorIndex{1},
		sim.Faults{Torn: 0.3, FullDisk: 0.3}
	crash.Blocks, crash.Loss, crash.Faults = 6, 0.05, sim.Faults{CrashOf: 2, CrashAt: 20, CrashTears: true}
	async.Blocks, async.GapTau, async.Drop = 4, 400, delayed
	all["eras"], all["epochs"], all["crash"], all["async"] = eras, epochs, crash, async
	seed := uint64(0)
	for ; testsize.More(t, seed < each); seed++ {
		for name, cfg := range all {
			a, b := run(t, cfg, seed), run(t, cfg, seed)
			if a.Trace != b.Trace || a.Steps != b.Steps {
				t.Fatalf("%s, seed %d: traces %x and %x", name, seed, a.Trace, b.Trace)
			}
		}
	}
	t.Logf("%d seeds of each of %d families, twice", seed, len(all))
}

// TestRealSignatures plays a few seeds with BLS, so that the tokens hide nothing.
func TestRealSignatures(t *testing.T) {
	for name, cfg := range families(t) {
		cfg.ChaosMs, cfg.Blocks, cfg.RealKeys = 4_000, 2, true
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for seed := range testsize.Choose[uint64](3, 1) {
				cfg.TreeFrom = int(seed % 2)
				if res := run(t, cfg, seed); res.Violation != "" {
					t.Fatalf("seed %d: %s", seed, res.Violation)
				}
			}
		})
	}
}
