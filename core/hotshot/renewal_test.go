package hotshot_test

import (
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
)

func TestSimulatorFindsKeptTableWithoutRenewalRule(t *testing.T) {
	scenario, _ := sim.Named("timing")
	cfg, err := scenario.Config()
	if err != nil {
		t.Fatal(err)
	}
	cfg.Honest = hotshot.Broken(hotshot.AlwaysKeepsTable)
	wantViolation(t, cfg, 0, 100, "renewal")
}

// The leaders' proposals of the first root are lost in the first eras of the epoch.
func TestRootIsOnlyKeptIfLeadersCannotRenewIt(t *testing.T) {
	const all = 7
	for name, c := range map[string]struct {
		lostEras          types.Era
		hubsFrom          uint16
		released, offline int // operators without Rule R16, and without Ethereum
		wantEra           types.Era
	}{
		"one failed era":                 {lostEras: 1, wantEra: 2},
		"one failed era with hubs":       {lostEras: 1, hubsFrom: 1, wantEra: 2},
		"three failed eras":              {lostEras: 3, wantEra: 6},
		"leaders always fail":            {lostEras: 99, wantEra: 7},
		"leaders always fail with hubs":  {lostEras: 99, hubsFrom: 1, wantEra: 7},
		"a quorum has upgraded":          {lostEras: 1, released: 2, wantEra: 2},
		"half have upgraded":             {lostEras: 1, released: 3, wantEra: 1},
		"half have upgraded with hubs":   {lostEras: 1, released: 3, hubsFrom: 1, wantEra: 1},
		"half have lost Ethereum":        {lostEras: 1, offline: 3, wantEra: 1},
		"all have lost Ethereum":         {lostEras: 1, offline: all, wantEra: 1},
		"all lose Ethereum, having hubs": {lostEras: 1, offline: all, hubsFrom: 1, wantEra: 1},
	} {
		t.Run(name, func(t *testing.T) {
			operators, err := sim.NewOperators(1, 1, 1, 1, 1, 1, 1)
			if err != nil {
				t.Fatal(err)
			}
			root := (&types.Params{EpochBlocks: 16}).Root(0)
			cfg := sim.Config{Operators: operators, EpochBlocks: 16, Blocks: 14, Quiet: true, HubsFrom: c.hubsFrom,
				Providers: map[types.OperatorIndex]sim.Provider{}, UndealtCoins: true}
			for i := range types.OperatorIndex(c.offline) {
				cfg.Providers[i] = sim.Provider{OfflineAt: root - 3, OfflineMs: 20_000}
			}
			started := 0
			cfg.Honest = hotshot.Broken(func(r *hotshot.Rules, machine hotshot.Config) {
				if started++; started <= c.released {
					hotshot.AlwaysKeepsTable(r, machine)
				}
			})
			cfg.Drop = func(d sim.Delivery) bool {
				p, ok := d.Message.(*types.ProposalMsg)
				return ok && p.Block.Height == root && p.Block.Slot.Lane == 0 && p.Block.Slot.Era/2 < c.lostEras
			}
			var decided *types.Block
			cfg.Grown = func(_ uint64, d *hotshot.Decided) {
				if d.Block.Height == root {
					decided = d.Block
				}
			}
			if res, err := simulate(cfg, 1); err != nil || res.Violation != "" {
				t.Fatal(res.Violation, err)
			}
			if kept := decided.Header.NextTable.IsZero(); decided.Slot.Era != c.wantEra || kept == c.wantEra.Steady() {
				t.Errorf("the root is in slot %s, want era %d; it keeps the table: %t", decided.Slot, c.wantEra, kept)
			}
		})
	}
}
