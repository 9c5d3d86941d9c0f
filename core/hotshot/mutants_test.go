package hotshot_test

import (
	"cmp"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// lowQuorum is a committee whose quorum was computed as two thirds, rounded down.
type lowQuorum struct{ verify.Committee }

func (l lowQuorum) Quorum() types.Weight { return l.Committee.Quorum() - 1 }

// simulate is like sim.Run, but the default protocol is the latest one for every seed.
func simulate(cfg sim.Config, seed uint64) (sim.Result, error) {
	cfg.Protocol = cmp.Or(cfg.Protocol, types.ProtocolLatest)
	return sim.Run(cfg, seed)
}

// wantViolation runs seeds until one violates the given invariant. If the environment variable HUNT_FOR is set, it
// counts how many do.
func wantViolation(t *testing.T, cfg sim.Config, from, within uint64, invariant string) {
	t.Helper()
	killed, seed := 0, from
	for ; testsize.More(t, killed == 0 && seed < from+within); seed++ {
		res, err := simulate(cfg, seed)
		if err != nil {
			t.Fatal(err)
		}
		if res.Violation == "" || !strings.Contains(res.Violation, invariant) {
			continue // the mutant may violate other invariants first
		}
		if killed++; killed == 1 {
			t.Logf("seed %d: %s", seed, res.Violation)
		}
	}
	if killed == 0 {
		t.Fatalf("no violation %q in %d schedules", invariant, seed-from)
	}
	t.Logf("killed in %d of %d schedules", killed, seed-from)
}

// Each case breaks one rule, and requires the simulator to report the matching invariant.
func TestSimulatorKillsMutants(t *testing.T) {
	c, err := sim.NewOperators(1, 1, 1, 1)
	if err != nil {
		t.Fatal(err)
	}
	base := sim.Config{Operators: c, Twins: []types.OperatorIndex{1}, ChaosMs: 15_000, Blocks: 3}
	honest := func(change func(*hotshot.Rules, hotshot.Config)) func(*sim.Config) {
		return func(s *sim.Config) { s.Honest = hotshot.Broken(change) }
	}
	for name, m := range map[string]struct {
		change    func(*sim.Config)
		invariant string // expected in the violation's text
		rare      bool   // takes hundreds of seeds to detect
	}{
		"no TC-max check": {func(s *sim.Config) {
			s.Honest, s.Byzantine = hotshot.Broken(hotshot.NoTCMax), hotshot.Broken(hotshot.Amnesiac)
		}, "", true},
		"vote after timeout":  {honest(hotshot.VoteAfterTimeout), "E3", true},
		"two votes in a view": {honest(hotshot.VoteTwice), "E1", false},
		"commit across a gap": {honest(hotshot.GapCommit), "invalid finality proof", false},
		"low timeout":         {honest(hotshot.LowTimeout), "has voted on top of", false},
		"quorum of two thirds": {func(s *sim.Config) {
			s.Committee = func(c verify.Committee) verify.Committee {
				return lowQuorum{c}
			}
		}, "", false},
		"record forgotten":   {func(s *sim.Config) { s.EffectBug = sim.BugSkipsPersist }, "honest operator", false},
		"sign, then persist": {func(s *sim.Config) { s.EffectBug = sim.BugSignsFirst }, "honest operator", true},
	} {
		if !testsize.SecondTier() && m.rare {
			continue
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cfg := base
			m.change(&cfg)
			wantViolation(t, cfg, 0, 3000, m.invariant)
		})
	}
}

// These Byzantine nodes fork a chain that does not compare the QC that a block extends with the QCs reported in its
// timeout certificate. The real rules must withstand them.
func TestRulesWithstandAmnesiacTwins(t *testing.T) {
	c, err := sim.NewOperators(1, 1, 1, 1)
	if err != nil {
		t.Fatal(err)
	}
	cfg := sim.Config{Operators: c, Twins: []types.OperatorIndex{1}, ChaosMs: 15_000, Blocks: 3,
		Byzantine: hotshot.Broken(hotshot.Amnesiac)}
	seeds := uint64(150)
	if !testsize.Full() {
		seeds = 8
	}
	for seed := range seeds {
		res, err := simulate(cfg, seed)
		if err != nil {
			t.Fatal(err)
		}
		if res.Violation != "" {
			t.Fatalf("seed %d: %s", seed, res.Violation)
		}
	}
}
