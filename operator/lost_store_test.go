package operator

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// A node whose store was deleted must fetch the chain from its peers, across epochs, and vote again.
func TestNodeResyncsAfterLosingStore(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runCluster(t, 4, nil, func(t *testing.T, w *cluster) {
		w.setGenesis(shortEpochs(), 4)
		l1 := newChangingL1(w, w.members)
		l1.Drifts = true // Each epoch has a different table.
		w.l1 = l1
		w.runAll()
		first := w.submit(0, 7, "before the loss")
		at := w.awaitTransaction(3, first)
		w.awaitEpoch(3, 5)
		w.stop(3)
		if err := os.RemoveAll(filepath.Join(w.dirs[3], "store")); err != nil {
			t.Fatal(err)
		}
		w.run(3)
		if again := w.awaitTransaction(3, first); again != at {
			t.Errorf("the transaction is at height %d, and was at %d", again, at)
		}
		w.awaitEpoch(3, 7)
		w.stop(2) // From now on, every decision needs the fourth node.
		w.awaitTransaction(3, w.submit(3, 7, "with its votes"))
	})
}
