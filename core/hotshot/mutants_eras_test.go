package hotshot_test

import (
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// skipped returns a schedule in which operator 0 votes for the operators' chains (lanes) in fallback era 1, and then
// receives neither that era's coin nor anything of era 2 for a minute. The others advance to era 3, whose coin it does
// receive. The seventh operator is offline, so a coin may elect a lane without certificates.
func skipped(c *sim.Operators) sim.Config {
	return sim.Config{Operators: c, Blocks: 8, GapTau: 400, Down: []types.OperatorIndex{6},
		Drop: func(l sim.Delivery) bool {
			var era types.Era
			coin := false
			switch m := l.Message.(type) {
			case *types.ProposalMsg:
				era = m.Block.Slot.Era
				if era.Steady() {
					return true
				}
			case *types.TimeoutMsg:
				era = m.Body.Era
			case *types.TCMsg:
				era = m.TC.Era
			case *types.CoinMsg:
				era, coin = m.Coin.Era, true
			case *types.CoinShareMsg:
				era, coin = m.Body.Era, true
			}
			return l.To == 0 && l.AtMs < 60_000 && (era == 1 && coin || era == 2)
		}}
}

func TestNodeContinuesAfterReceivingCoinsOutOfOrder(t *testing.T) {
	c, err := sim.NewOperators(1, 1, 1, 1, 1, 1, 1)
	if err != nil {
		t.Fatal(err)
	}
	for seed := range uint64(4) {
		res, err := simulate(skipped(c), seed)
		if err != nil {
			t.Fatal(err)
		}
		if res.Violation != "" {
			t.Fatalf("seed %d: %s", seed, res.Violation)
		}
	}
}

// The simulator must detect mutants of the rules of the leaderless fallback (R7 to R11). Two mutants are omitted. An
// era that starts without its certificate causes harm too rarely, so TestScriptsDetectFallbackMutants and core/model
// cover it. A machine that treats every lane as elected is stopped by package verify before it can fork, so core/model
// covers it.
func TestSimulatorKillsMutantsOfEras(t *testing.T) {
	c, err := sim.NewOperators(1, 1, 1, 1)
	if err != nil {
		t.Fatal(err)
	}
	base := sim.Config{Operators: c, Twins: []types.OperatorIndex{1}, ChaosMs: 40_000, Blocks: 3, SignAll: true}
	honest := func(change func(*hotshot.Rules, hotshot.Config)) func(*sim.Config) {
		return func(s *sim.Config) { s.Honest = hotshot.Broken(change) }
	}
	for name, m := range map[string]struct {
		change    func(*sim.Config)
		invariant string // expected in the violation's text
		rare      bool   // takes hundreds of seeds to detect
		from      uint64 // first seed, chosen near one that detects the mutant
	}{
		"unendorsed lane":                 {honest(hotshot.UnendorsedLane), "", true, 0},
		"two coins":                       {honest(hotshot.TwoCoins), "", true, 0},
		"elected lane's QC not merged":    {honest(hotshot.LaneNotMerged), "", true, 0},
		"lane-2 vote as highest justify":  {honest(hotshot.LaneTwoCounts), "", true, 0},
		"two votes in a lane":             {honest(hotshot.LaneTwice), "", true, 0},
		"no lane lock":                    {honest(hotshot.NoLaneLock), "", true, 0},
		"coin not recorded":               {honest(hotshot.CoinUnrecorded), "lacks its era's coin", false, 0},
		"an earlier era after a later":    {honest(hotshot.EraUnrecorded), "signed in era 0/0 after 0/2", false, 33},
		"E3 counts every lane-2 vote":     {honest(hotshot.EveryLaneBinds), "", true, 0},
		"high QC not raised, with lanes":  {honest(hotshot.HighNotRaised), "", false, 0},
		"commit across a gap, with lanes": {honest(hotshot.GapCommit), "", false, 0},
	} {
		if !testsize.SecondTier() && m.rare {
			continue
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cfg := base
			m.change(&cfg)
			wantViolation(t, cfg, m.from, 600, m.invariant)
		})
	}
}
