package simulation

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// hasShares reports whether node i has a file for each of the blobs, and lacks no other share.
func (w *wan) hasShares(i int, blobs ...schema.OrderedBlob) bool {
	return w.nodes[i].Blobs.Missing() == 0 && !slices.ContainsFunc(blobs, func(at schema.OrderedBlob) bool {
		files, _ := filepath.Glob(filepath.Join(w.dirs[i], "blobs", "[0-9]*", types.Hash(at.Commitment).String()))
		return len(files) == 0
	})
}

// Operators 4 to 6 are leaves. The last one misses a blob, and returns two epochs later.
func TestWideAreaBlobsTravelThroughHubs(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	const settings = "n=7,hubs=5,closed=3,epoch=16,consensus.min_block_interval=500ms" + smallDisk
	runWAN(t, settings, func(_ *testing.T, w *wan) {
		const leaf = 6
		w.play("for=2")
		atLeaf, readFirst := w.orderBlob(4, 300_000)
		readFirst(5)
		w.stop(leaf)
		atHub, readSecond := w.orderBlob(0, 5000)
		readSecond(5)
		began := w.nodes[0].Progress.Epoch()
		w.until("two epochs", func() bool { return w.nodes[0].Progress.Epoch() >= began+2 })
		for i := range leaf { // No node can download a whole blob.
			w.rejectRequests(i, "hubblobs", "blob-share")
		}
		w.run(leaf)
		w.until("the missed share", func() bool { return w.hasShares(leaf, atLeaf, atHub) })
	})
}

// Blobs are submitted to a hub and to a leaf all the time, while hubs start, epochs end, and hubs are turned off.
func TestWideAreaBlobsAreAcceptedAcrossChangesOfHubs(t *testing.T) {
	testsize.FullOnly(t)
	t.Parallel()
	const settings = "n=10,closed=1,epoch=24,consensus.min_block_interval=300ms" + smallDisk
	runWAN(t, settings, func(t *testing.T, w *wan) {
		var mu sync.Mutex // Guards the next two variables.
		var ordered []schema.OrderedBlob
		var txs [][]byte
		var authors sync.WaitGroup
		var done atomic.Bool
		w.play("for=2")
		for _, i := range []int{0, 9} {
			authors.Go(func() {
				for ; !done.Load(); time.Sleep(500 * time.Millisecond) {
					tx := randomBlob(20_000)
					at, err := w.submitBlob(i, tx)
					if err != nil {
						t.Errorf("node %d at height %d: %v", i, w.views[i].Tip(), err)
						continue
					}
					mu.Lock()
					ordered, txs = append(ordered, at), append(txs, tx)
					mu.Unlock()
				}
			})
		}
		w.selectHubs(5)
		w.play("for=15")
		w.selectHubs(types.NoHubs)
		w.play("for=3")
		done.Store(true)
		authors.Wait()
		w.stop(9)
		w.must(os.RemoveAll(filepath.Join(w.dirs[9], "blobs")))
		w.run(9)
		for i := range w.nodes {
			w.until("all shares", func() bool { return w.hasShares(i, ordered...) })
		}
		for k, at := range ordered {
			if got, err := w.readBlob(5, at); err != nil || !bytes.Equal(got, txs[k]) {
				t.Errorf("the blob at height %d is not readable: %v", at.Height, err)
			}
		}
	})
}

func TestWideAreaBlobsSurviveTheLossOfAllHubs(t *testing.T) {
	testsize.FullOnly(t)
	t.Parallel()
	runWAN(t, wanSmallLoss+smallDisk, func(_ *testing.T, w *wan) {
		l := newHubLoss(w)
		before, readBefore := w.orderBlob(l.leaf, 100_000)
		l.kill(l.hubs...)
		l.awaitNewHubs()
		after, readAfter := w.orderBlob(l.leaf, 100_000)
		readBefore(l.leaf - 1)
		readAfter(l.leaf - 1)
		for _, i := range l.hubs {
			w.run(i)
		}
		for i := range w.nodes {
			w.until("both shares", func() bool { return w.hasShares(i, before, after) })
		}
	})
}

// Nine of 13 operators have no socket, so the reader needs the shares that the four hubs collect.
func TestWideAreaLeafReadsBlobsFasterThanOneAuthorSendsThem(t *testing.T) {
	testsize.FullOnly(t)
	t.Parallel()
	const settings = "n=13,hubs=1,closed=9,downmbit=50,p2p.uplink_mbit=50,consensus.min_block_interval=1s" + smallDisk
	runWAN(t, settings, func(t *testing.T, w *wan) {
		const size, readers, each = 2_000_000, 4, 5
		w.play("for=2")
		var reads []func(int)
		for range readers * each {
			_, read := w.orderBlob(4, size)
			reads = append(reads, read)
		}
		began := time.Now()
		var running sync.WaitGroup
		for part := range slices.Chunk(reads, each) {
			running.Go(func() {
				for _, read := range part {
					read(12)
				}
			})
		}
		running.Wait()
		rate := size * readers * each / time.Since(began).Seconds() / 1e6
		if t.Logf("the leaf read %.1f MB/s", rate); rate < 2 {
			t.Error("want at least 2 MB/s")
		}
	})
}

// Only two of seven operators have a socket, so a leaf that has lost its share needs those of other leaves.
func TestWideAreaBlobsSurviveTheSelectionOfHubs(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	const settings = "n=7,closed=5,epoch=16,kB=1,tx=200,consensus.min_block_interval=500ms" + smallDisk
	runWAN(t, settings, func(_ *testing.T, w *wan) {
		const leaf = 6
		small, readSmall := w.orderBlob(0, 5000)
		large, readLarge := w.orderBlob(1, 2<<20)
		w.selectHubs(5)
		w.until("the end of the circuits", func() bool {
			return !slices.ContainsFunc([]int{2, 3, 4, 5}, func(i int) bool {
				return w.nodes[leaf].Network.IsConnected(w.members[i].Operator)
			})
		})
		later, readNew := w.orderBlob(leaf, 5000)
		w.stop(leaf)
		for _, i := range []int{0, 1} { // Neither hub has a share until it has restored it.
			w.must(os.RemoveAll(filepath.Join(w.dirs[i], "blobs")))
		}
		w.must(os.RemoveAll(filepath.Join(w.dirs[leaf], "blobs")))
		w.run(leaf)
		w.until("the restored shares", func() bool {
			return !slices.ContainsFunc([]int{0, 1, leaf}, func(i int) bool {
				return !w.hasShares(i, small, large, later)
			})
		})
		readSmall(5)
		readLarge(5)
		readNew(5)
	})
}
