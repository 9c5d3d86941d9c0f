package deploy

import (
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
)

// mainnet has EigenLayer's 14-day slashable window and Ethereum's finality delay.
var mainnet = Conditions{Window: 100_800, L1Block: 12 * time.Second, Finality: 96, ViewTimeout: 2 * time.Second,
	L1Delay: 30 * time.Second}

func TestConditionsCheckRejectsUnsuitableParameters(t *testing.T) {
	good := types.DefaultParams()
	good.EpochBlocks, good.BeaconSteps = types.MaxEpochBlocks, 4_000_000_000
	testnet := mainnet
	testnet.Window = 50
	day := mainnet
	day.Window = 7_200
	for name, c := range map[string]struct {
		on     Conditions
		change func(*types.Params)
		want   []string // Substrings of the expected error, or none if the parameters are valid.
	}{
		"mainnet": {mainnet, func(*types.Params) {}, nil},
		"a lag below the delay": {mainnet, func(p *types.Params) { p.RootLag = 34 },
			[]string{"root_lag: 34", "at least 35"}},
		"a beacon of half a second": {mainnet, func(p *types.Params) { p.BeaconSteps = 200_000 },
			[]string{"beacon_steps: 200000 steps take about 2ms", "4000000000"}},
		"a window of a day": {day, func(*types.Params) {}, []string{"valid for 3600 L1 blocks",
			"at most 10216"}},
		"a window of ten minutes": {testnet, func(*types.Params) {}, []string{"valid for 25 L1 blocks",
			"window is too short"}},
		"everything at once": {testnet, func(p *types.Params) { p.RootLag, p.BeaconSteps = 1, 1 },
			[]string{"root_lag", "beacon_steps", "epoch_blocks"}},
	} {
		p := good
		c.change(&p)
		err := c.on.Check(p)
		if len(c.want) == 0 && err != nil || len(c.want) > 0 && err == nil {
			t.Errorf("%s: %v", name, err)
		}
		for _, part := range c.want {
			if err != nil && !strings.Contains(err.Error(), part) {
				t.Errorf("%s: %q is not in: %v", name, part, err)
			}
		}
	}
}

// For any slashable window, the parameters that Fill chooses must pass Check, unless no parameters can.
func TestConditionsFillPassesCheck(t *testing.T) {
	for window := uint64(300); window < 200_000; window += 331 {
		c := mainnet
		c.Window = window
		p := types.DefaultParams()
		p.EpochBlocks, p.RootLag, p.BeaconSteps = 0, 0, 0
		c.Fill(&p)
		if err := c.Check(p); err != nil && c.maxEpochBlocks(p) >= types.MinEpochBlocks {
			t.Fatalf("window %d: %+v: %v", window, p, err)
		}
	}
}
