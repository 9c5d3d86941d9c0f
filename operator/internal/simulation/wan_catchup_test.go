package simulation

import (
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// A small instance of the late node in docs/internals/performance.md. A node that fetched one payload per round trip
// would gain only a few blocks per second on the chain.
func TestWideAreaLateNodeCatchesUp(t *testing.T) {
	testsize.FullOnly(t)
	t.Parallel()
	runWAN(t, "n=4,entry=2,down=1,epoch=64,kB=20,tx=512,storage.shares_only=true,storage.recent_payloads=5s",
		func(t *testing.T, w *wan) {
			w.play("for=30")
			if behind := w.nodes[0].Progress.IndexedHeight(); behind < 100 {
				t.Fatalf("the chain has only %d blocks", behind)
			}
			if r := w.play("for=12,down=0"); r.CaughtUp < 0 {
				t.Errorf("the late node is at height %d of %d", w.nodes[3].Progress.IndexedHeight(),
					w.nodes[0].Progress.IndexedHeight())
			}
		})
}
