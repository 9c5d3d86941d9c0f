package sim_test

import (
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
)

// The offenders can only be convicted without a coin if a TC both hides the reverted block and names its lane.
func TestFallbackForkLeavesEvidenceThatNeedsNoCoin(t *testing.T) {
	operators := newOperators(t, 1, 1, 1, 1)
	for _, protocol := range []types.Protocol{types.ProtocolKeptTable, types.ProtocolElected} {
		for seed := range uint64(12) {
			var reverted *types.QC
			var convicted types.Bitmap
			cfg := sim.FallbackFork(operators)
			cfg.Protocol, cfg.AfterForkMs = protocol, seed%2*500
			cfg.Committed = func(chain []types.Hash, c *types.Checkpoint) {
				if chain[c.Parent.Height] != c.Parent.Hash() {
					t.Errorf("seed %d: the chain lacks the committed block", seed)
				}
				if reverted == nil {
					reverted = &c.Cert
				}
			}
			cfg.Heard = func(m types.Message) {
				if tc, ok := m.(*types.TCMsg); ok && reverted != nil {
					convicted = convicted.Or(hidingSigners(reverted, &tc.TC))
				}
			}
			if res := run(t, cfg, seed); !res.Fork || res.Accused == 0 || reverted.Slot.Lane == 0 {
				t.Fatalf("protocol %d, seed %d: no detected fork of a fallback block: %+v", protocol, seed, res)
			}
			var want []types.OperatorIndex
			if protocol == types.ProtocolElected {
				want = cfg.Twins
			}
			if got := slices.Collect(convicted.All()); !slices.Equal(got, want) {
				t.Errorf("protocol %d, seed %d: convicted %v, want %v", protocol, seed, got, want)
			}
		}
	}
}

// hidingSigners returns the signers of q whose timeouts in tc name q's lane, but report less than its justify.
func hidingSigners(q *types.QC, tc *types.TC) (out types.Bitmap) {
	for i := range tc.Groups {
		g := &tc.Groups[i]
		if g.High.Less(q.Justify) && tc.Timeout(g).Names(q.Slot.Era, q.Slot.Lane, tc.Lanes.Path(q.Slot.Era)) {
			out = out.Or(g.Signers.And(q.Signers))
		}
	}
	return out
}
