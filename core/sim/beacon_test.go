package sim_test

import (
	"testing"

	"github.com/espresso-avs/espresso/core/beacon"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
)

// The VDF takes about three epochs. Protocol 0 begins with protocol 1, and upgrades.
func TestBeaconInputStaysOpenUntilItHasAnOutput(t *testing.T) {
	params := types.Params{EpochBlocks: 16}
	hasOutputs := map[types.Protocol]bool{types.ProtocolPadded: false, types.ProtocolLatest: true, 0: true}
	for protocol, want := range hasOutputs {
		var open, output types.Hash
		seeds := 0
		cfg := sim.Config{Operators: newOperators(t, 1, 1, 1, 1), Protocol: protocol, EpochBlocks: 16, Blocks: 400,
			Quiet: true, BeaconMs: 17_000}
		cfg.Grown = func(_ uint64, d *hotshot.Decided) {
			b, e := d.Block, d.Block.Slot.Epoch
			if !output.IsZero() && b.Height == params.First(e) && d.Agenda.Seed == beacon.Seed(e, output) {
				seeds++
			}
			if len(b.Beacon) > 0 {
				if types.Hash(b.Beacon) != open || b.Height > params.Root(e) {
					t.Errorf("the output at height %d is for another input, or follows the root", b.Height)
				}
				open, output = types.Hash{}, b.Header.BeaconOutput
			}
			if b.Height == params.Root(e)+1 && (open.IsZero() || d.Agenda.Now.Protocol < types.ProtocolOpenBeacon) {
				open = b.Header.BeaconInput
			}
		}
		if runWithoutViolation(t, cfg, 4); want && seeds < 5 || !want && seeds > 0 {
			t.Errorf("protocol %d: %d of 25 epochs have a seed from the beacon", protocol, seeds)
		}
	}
}
