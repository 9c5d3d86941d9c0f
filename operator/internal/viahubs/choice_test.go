package viahubs

import (
	"testing"

	"github.com/espresso-avs/espresso/core/mempool"
)

func TestLeafSkipsASilentHubUntilItResponds(t *testing.T) {
	runWorld(t, func(w *world) {
		w.lastIsSilent.Store(true)
		w.change(0, func() { w.rejects = 2 })
		w.submit(testTx(1, 1), mempool.Lane{})
		w.change(5*testTimeout, func() {})
		if got := w.timeouts.Load(); got != 1 {
			t.Errorf("the leaf has waited for the silent hub %d times, want 1", got)
		}
		w.lastIsSilent.Store(false)
		w.change(testTimeout*5/4, func() {})
		w.expect(1, 0, receipt{hub: 2})
	})
}
