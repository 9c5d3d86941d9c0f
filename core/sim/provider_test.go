package sim_test

import (
	"cmp"
	"fmt"
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// TestProviderFaultsNeverHaltTheChain lets every operator's Ethereum endpoint go offline, lag and prune at random.
// SIM_PROVIDERS sets the number of seeds for each configuration.
func TestProviderFaultsNeverHaltTheChain(t *testing.T) {
	four := newOperators(t, 1, 1, 1, 1)
	churn := changingCommittee(t)
	churn.Twins, churn.ChaosMs = []types.OperatorIndex{1}, 10_000
	for name, cfg := range map[string]sim.Config{
		"all online":            {Operators: four},
		"one of four is down":   {Operators: four, Down: []types.OperatorIndex{2}},
		"twin, churn and chaos": churn,
		"protocol 2, one of four is down, stake unchanged": {
			Operators: four, Down: []types.OperatorIndex{2}, Protocol: types.ProtocolSuspension,
		},
	} {
		cfg.EpochBlocks, cfg.Blocks, cfg.DrawProviders = 16, 40, true
		cfg.Protocol = cmp.Or(cfg.Protocol, types.ProtocolLatest)
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for seed := uint64(0); testsize.More(t, seed < testsize.Of(t, "SIM_PROVIDERS", 20, 2)); seed++ {
				runWithoutViolation(t, cfg, seed)
			}
		})
	}
}

// TestOutageAtAnyHeightIsFollowedByAFreshTable takes all Ethereum endpoints offline at each height of an epoch, under
// every protocol. When they are back, the chain must continue and read a new stake table.
func TestOutageAtAnyHeightIsFollowedByAFreshTable(t *testing.T) {
	for protocol := types.ProtocolBase; protocol <= types.ProtocolLatest; protocol++ {
		for height := range testsize.Choose[types.Height](16, 2) {
			t.Run(fmt.Sprintf("protocol %d, height %d", protocol, height), func(t *testing.T) {
				p := sim.Provider{StateBlocks: 64, OfflineAt: height, OfflineMs: 30_000, Restart: height%2 == 0}
				var lastRoot *types.Block
				cfg := sim.Config{
					Operators:   newOperators(t, 1, 1, 1, 1),
					EpochBlocks: 16,
					Blocks:      40,
					Protocol:    protocol,
					Providers:   map[types.OperatorIndex]sim.Provider{0: p, 1: p, 2: p, 3: p},
					Grown: func(_ uint64, d *hotshot.Decided) {
						if d.Block.Height%16 == 11 {
							lastRoot = d.Block
						}
					},
				}
				runWithoutViolation(t, cfg, uint64(height))
				if lastRoot.Header.NextTable.IsZero() {
					t.Fatalf("the root at height %d still keeps the old table", lastRoot.Height)
				}
			})
		}
	}
}

// TestPrunedLogsPreventOnlyTheUpgrade checks that operators that never see the L1 log that announces a release stay on
// their protocol version.
func TestPrunedLogsPreventOnlyTheUpgrade(t *testing.T) {
	for logBlocks, want := range map[uint64]types.Protocol{0: types.ProtocolLatest, 1: types.ProtocolBase} {
		var got types.Protocol
		runWithoutViolation(t, sim.Config{
			Operators:   newOperators(t, 1, 1, 1, 1),
			EpochBlocks: 16,
			Blocks:      64,
			Providers:   map[types.OperatorIndex]sim.Provider{3: {LogBlocks: logBlocks, OfflineMs: 2_000}},
			Grown:       func(_ uint64, d *hotshot.Decided) { got = d.Agenda.Now.Protocol },
		}, 4) // This seed begins with protocol 1.
		if got != want {
			t.Errorf("with the logs of %d blocks, the chain runs protocol %d, want %d", logBlocks, got, want)
		}
	}
}
