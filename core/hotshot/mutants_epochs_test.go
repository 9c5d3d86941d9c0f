package hotshot_test

import (
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// doubleCounting is a broken committee that counts the vote of operator 1 twice.
type doubleCounting struct{ verify.Committee }

func (c doubleCounting) Weight(b types.Bitmap) (types.Weight, error) {
	w, err := c.Committee.Weight(b)
	if b.Has(1) {
		w += c.Committee.Weights()[1]
	}
	return w, err
}

// Weights returns the stakes that a leader adds up as votes arrive.
func (c doubleCounting) Weights() []types.Weight {
	w := c.Committee.Weights()
	w[1] *= 2
	return w
}

func TestSimulatorKillsMutantsOfEpochs(t *testing.T) {
	c, err := sim.NewOperators(3, 2, 2, 2, 2, 2, 0, 0)
	if err != nil {
		t.Fatal(err)
	}
	base := sim.Config{Operators: c, Twins: []types.OperatorIndex{1}, ChaosMs: 15_000, Blocks: 40, EpochBlocks: 16,
		Churn: true}
	honest := func(change func(*hotshot.Rules, hotshot.Config)) func(*sim.Config) {
		return func(s *sim.Config) { s.Honest = hotshot.Broken(change) }
	}
	for name, m := range map[string]struct {
		change    func(*sim.Config)
		invariant string // expected in the violation's text
		rare      bool   // takes hundreds of seeds to detect
		from      uint64 // first seed, chosen near one that detects the mutant
	}{
		"QC view unchecked": {func(s *sim.Config) {
			s.Honest, s.Byzantine, s.EpochBlocks, s.Churn, s.Blocks = hotshot.Broken(hotshot.ViewUnchecked),
				hotshot.Broken(hotshot.Untimed), 0, false, 3
		}, "", false, 0},
		"signer counted twice": {func(s *sim.Config) {
			s.Committee = func(c verify.Committee) verify.Committee { return doubleCounting{c} }
		}, "", true, 190},
		"lost record": {func(s *sim.Config) { s.EffectBug = sim.BugLosesRecord }, "slashable offense",
			false, 0},
		"lost record, back at once": {func(s *sim.Config) {
			s.Honest, s.Faults.Torn = hotshot.Broken(hotshot.ReturnAtOnce), 1
		}, "slashable offense", false, 10},
		"hand-over ranked by its pair": {honest(hotshot.RankedByPair), "", false, 0},
		"closing block in the chain":   {honest(hotshot.ClosingInChain), "", true, 20},
		"proposal not recorded":        {honest(hotshot.ProposalUnrecorded), "", false, 0},
		"hand-over not recorded":       {honest(hotshot.HandOverUnrecorded), "", true, 115},
		"high QC not raised by a vote": {honest(hotshot.HighNotRaised), "", false, 0},
		"commit across a gap":          {honest(hotshot.GapCommit), "", false, 0},
	} {
		if !testsize.SecondTier() && m.rare {
			continue
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cfg := base
			m.change(&cfg)
			wantViolation(t, cfg, m.from, 400, m.invariant)
		})
	}
}

// These Byzantine nodes fork a chain that does not check the view of the QC that a block extends. The real rules must
// withstand them.
func TestRulesWithstandUntimedTwins(t *testing.T) {
	c, err := sim.NewOperators(3, 2, 2, 2, 2, 2, 0, 0)
	if err != nil {
		t.Fatal(err)
	}
	cfg := sim.Config{Operators: c, Twins: []types.OperatorIndex{1}, ChaosMs: 15_000, Blocks: 3,
		Byzantine: hotshot.Broken(hotshot.Untimed)}
	seeds := uint64(150)
	if !testsize.Full() {
		seeds = 4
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

func TestSimulatorKillsMutantsOfLeaders(t *testing.T) {
	c, err := sim.NewOperators(1, 1, 1, 1)
	if err != nil {
		t.Fatal(err)
	}
	base := sim.Config{Operators: c, ChaosMs: 20_000, Blocks: 60, Busy: true}
	for name, m := range map[string]struct {
		change    func(*hotshot.Rules, hotshot.Config)
		invariant string
	}{
		"suspensions forgotten":   {hotshot.SuspensionForgotten, "was proposed by committee member"},
		"an old vote brings back": {hotshot.AnySignOfLife, "which is not eligible"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cfg := base
			cfg.Honest = hotshot.Broken(m.change)
			wantViolation(t, cfg, 0, 200, m.invariant)
		})
	}
}
