package simulation

import (
	"testing"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// Operators without a socket have three quarters of the stake, so they are most of the dealers. One of them is offline
// while the coin is dealt, and returns after all hubs have stopped. The fallback era needs its signatures.
func TestWideAreaHubsEndFallbackEraWithDealtCoin(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=16,hubs=1,closed=4,skew=-1.3,epoch=64,kB=0,consensus.view_timeout=1s", func(t *testing.T, w *wan) {
		const absent, observer = 14, 15
		node := w.nodes[observer]
		w.stop(absent)
		var com *committee.Committee
		w.until("an epoch with a dealt coin", func() bool {
			com, _ = node.Tables.Table(node.Progress.Epoch())
			return com != nil && com.Dealt() != nil
		})
		t.Logf("epoch %d has a dealt coin", com.Epoch())
		for _, hub := range com.Hubs().All() {
			w.stop(int(hub))
		}
		w.run(absent)
		var slot types.Slot
		w.until("a block after the fallback era", func() bool {
			b, err := node.Disk.BlockAt(node.Disk.Tip().Height)
			w.must(err)
			slot = b.Slot
			return slot.Era >= 2
		})
		if slot.Epoch != com.Epoch() {
			t.Errorf("the fallback era was in epoch %d", slot.Epoch)
		}
		if own, open := w.nodes[absent].Tables.Table(com.Epoch()); !open || own.Dealt() == nil {
			t.Error("the operator that was offline has not fetched the dealing")
		}
	})
}
