package sim_test

import (
	"cmp"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

func newOperators(t testing.TB, weights ...types.Weight) *sim.Operators {
	t.Helper()
	c, err := sim.NewOperators(weights...)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// protocolOf returns the protocol of a test that names none. Eight of 16 seeds run the latest one, including the first
// four. The others cover the protocols that running networks still use.
func protocolOf(seed uint64) types.Protocol {
	switch seed % 16 {
	case 4, 5:
		return 0 // For these seeds, the simulator begins with protocol 1, and upgrades if the run has epochs.
	case 8, 9:
		return types.ProtocolSuspension
	case 12, 13:
		return types.ProtocolKeptTable
	case 6, 7:
		return types.ProtocolPadded
	}
	return types.ProtocolLatest
}

func run(t testing.TB, cfg sim.Config, seed uint64) sim.Result {
	t.Helper()
	cfg.Protocol = cmp.Or(cfg.Protocol, protocolOf(seed))
	res, err := sim.Run(cfg, seed)
	if err != nil {
		t.Fatal(err)
	}
	return res
}

// families returns configurations in which twins (Byzantine operators that run two replicas with one key) hold f of the
// stake, with equal and unequal weights.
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

// This is the main safety test. If f of the stake is Byzantine, no invariant may be violated, and all operators must
// make progress after GST. A failing seed is printed, and SIM_SCHEDULES sets the number of runs. In seed 174 without
// timeout certificates, one step times out a view and then the era. The record only contains the era timeout, so only
// that may be signed.
func TestNoForkAndNoFramingWithTwins(t *testing.T) {
	all := testsize.Of(t, "SIM_SCHEDULES", 3000, 60)
	for name, cfg := range families(t) {
		cfg.ChaosMs, cfg.Blocks = 12_000, 3
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			each := all / 20 // Large committees get fewer runs, because each run is three times as expensive.
			if strings.HasPrefix(name, "n=4") {
				each = all * 8 / 20
			}
			var crashes, steps, accused int
			seed := uint64(0)
			for ; testsize.More(t, seed < each); seed++ {
				cfg.TreeFrom, cfg.SignAll = noTree, seed%8 == 7
				// Use the aggregation tree. In half of these runs, the Byzantine replicas sign anything.
				if seed%4 == 3 {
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

// With more than one third of the stake, twins (operators that run two replicas with one key) must be able to fork the
// chain, and the messages that honest replicas received must identify them. SIM_FORKS sets the number of forks to find.
func TestTooManyTwinsForkAndAreSlashable(t *testing.T) {
	for name, cfg := range map[string]sim.Config{
		"n=4": {Operators: newOperators(t, 1, 1, 1, 1), Twins: []types.OperatorIndex{0, 1}},
		"n=7": {Operators: newOperators(t, 1, 1, 1, 1, 1, 1, 1), Twins: []types.OperatorIndex{0, 3, 6}},
	} {
		if !testsize.Full() && len(cfg.Twins) > 2 {
			continue // This takes hundreds of runs.
		}
		cfg.ChaosMs, cfg.Blocks = 30_000, 3
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			forks, seed := uint64(0), uint64(0)
			want := testsize.Of(t, "SIM_FORKS", 10, 1)
			if len(cfg.Twins) > 2 {
				want = max(1, want/3) // Forks are rarer in this configuration.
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

// TestSameSeedSameTrace checks that a run depends only on its seed, including fallback eras, epochs, crashes and lost
// records. SIM_TRACES sets the number of seeds per configuration.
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

// TestRealSignatures runs a few seeds with BLS, to check that the simulator's cheap stand-ins for signatures do not
// hide any bugs.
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
