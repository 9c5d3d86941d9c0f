package rollup

import (
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

func TestNodeDerivesEpochsWithoutASteadyCommit(t *testing.T) {
	w := newWorld(t)
	w.Start.Params.EpochBlocks = 16 // This test posts no checkpoint, so only the node's verifier needs to agree.
	w.seq.Epochs, w.seq.Fallback = w.Start.Params, true
	w.genesis.Terms.Rules.Silence = 1000
	for w.seq.Tip() < 50 {
		w.tick(false)
	}
	n := w.run(t.TempDir(), w.L1.HTTP())
	avstest.Until(t, func() bool { return n.cursor().Height >= 47 })
	w.op.Do(func(c *apitest.Chain) { c.Fallback = false })
	w.tick(false)
	w.awaitTip(n)
}
