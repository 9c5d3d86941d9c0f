package simulation

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/api"
)

// Only two of seven operators have a socket, so a leaf that has lost its share needs those of other leaves.
func TestWideAreaBlobsSurviveTheSelectionOfHubs(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	const settings = "n=7,closed=5,epoch=16,kB=1,tx=200,consensus.min_block_interval=500ms" + smallDisk
	runWAN(t, settings, func(t *testing.T, w *wan) {
		const leaf = 6
		_, readSmall := w.orderBlob(0, 5000)
		_, readLarge := w.orderBlob(1, 2<<20)
		w.selectHubs(5)
		w.until("the end of the circuits", func() bool {
			return !slices.ContainsFunc([]int{2, 3, 4, 5}, func(i int) bool {
				return w.nodes[leaf].Network.IsConnected(w.members[i].Operator)
			})
		})
		if _, err := w.submitBlob(leaf, randomBlob(5000)); !errors.Is(err, api.ErrBlobsOff) {
			t.Errorf("a new blob gives %v", err)
		}
		w.stop(leaf)
		for _, i := range []int{0, 1} { // Neither hub has a share until it has restored it.
			w.must(os.RemoveAll(filepath.Join(w.dirs[i], "blobs")))
		}
		w.must(os.RemoveAll(filepath.Join(w.dirs[leaf], "blobs")))
		w.run(leaf)
		w.until("the restored shares", func() bool {
			return !slices.ContainsFunc([]int{0, 1, leaf}, func(i int) bool {
				files, _ := filepath.Glob(filepath.Join(w.dirs[i], "blobs", "[0-9]*", "0x*"))
				return len(files) < 2 || w.nodes[i].Blobs.Missing() > 0
			})
		})
		readSmall(5)
		readLarge(5)
	})
}
