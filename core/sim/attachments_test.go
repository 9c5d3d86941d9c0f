package sim_test

import (
	"math/rand/v2"
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
)

// A faulty operator attaches a TC and a coin of epoch 0 to its later proposals. A node that starts from a checkpoint
// lacks the stake table for those.
func TestFinalBlocksCarryNoCertificateOfAnotherEpoch(t *testing.T) {
	for _, hubsFrom := range []uint16{0, 1} {
		cfg := sim.Config{Operators: newOperators(t, 1, 1, 1, 1, 1, 1, 1), HubsFrom: hubsFrom, EpochBlocks: 16,
			Blocks: 100, Quiet: true, Twins: []types.OperatorIndex{1, 4}}
		cfg.Drop = func(d sim.Delivery) bool { return d.AtMs < 15_000 && delayed(d) }
		var old *types.Block
		forged, final := map[types.Hash]bool{}, 0
		cfg.Forge = func(_ *rand.Rand, m types.Message) []byte {
			p, ok := m.(*types.ProposalMsg)
			if !ok || p.Block.TC != nil || p.Epoch() < 2 {
				return nil
			}
			changed, b := *p, *p.Block
			changed.Block, b.TC, b.Coin, forged[b.Hash()] = &b, old.TC, old.Coin, true
			return types.EncodeMessage(&changed)
		}
		cfg.Grown = func(_ uint64, d *hotshot.Decided) {
			b := d.Block
			if old == nil && b.Coin != nil && b.Slot.Era.Steady() {
				old = b
			}
			if forged[d.Hash] {
				final++
			}
			if b.TC != nil && b.TC.Epoch != b.Slot.Epoch || b.Coin != nil && b.Coin.Epoch != b.Slot.Epoch {
				t.Errorf("hubs from %d: the final block %s has a certificate of another epoch", hubsFrom, b.Slot)
			}
		}
		if runWithoutViolation(t, cfg, 2); final == 0 {
			t.Errorf("hubs from %d: none of the %d changed blocks became final", hubsFrom, len(forged))
		}
	}
}
