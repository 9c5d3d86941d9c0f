package simulation

import (
	"crypto/sha256"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/store"
)

// storeBytes stops node i and returns the size of its store, including the transaction index. It first reopens the
// store, which removes the write-ahead logs. Their size does not grow with the chain, but would dominate a short run.
func (w *wan) storeBytes(i int) (total int64) {
	w.stop(i)
	dir := filepath.Join(w.dirs[i], "store")
	disk, err := store.Open(dir, store.SmallOptions())
	w.must(err)
	w.must(disk.Close())
	for _, size := range diskUsage(dir) {
		total += size
	}
	return total
}

// payloadHashes reads every payload up to a height through node i's API.
func (w *wan) payloadHashes(i int, until types.Height) (hashes [][32]byte, size int) {
	for h := types.Height(1); h <= until; h++ {
		raw, err := w.views[i].Payload(w.t.Context(), h)
		w.must(err)
		hashes, size = append(hashes, sha256.Sum256(raw)), size+len(raw)
	}
	return hashes, size
}

// This is the measurement of 64 operators that keep only shares in docs/internals/performance.md. It takes minutes.
func TestWideAreaSharesOnly(t *testing.T) {
	if os.Getenv("WAN_SHARES") == "" {
		t.Skip("set WAN_SHARES=1")
	}
	runWAN(t, "n=64,storage.shares_only=true,storage.recent_payloads=1s", func(t *testing.T, w *wan) {
		w.play("for=5,kB=1500,tx=16384")
		w.play("for=6")
		committee, tip := w.nodes[0].DACommittee(0), w.nodes[0].Progress.IndexedHeight()
		want, ordered := w.payloadHashes(int(committee[0]), tip)
		var others []int
		for i := range w.nodes {
			if slices.Contains(committee, types.OperatorIndex(i)) {
				w.stop(i)
			} else {
				others = append(others, i)
			}
		}
		third, most := (len(w.nodes)-1)/3, 0.0
		for _, i := range others[:third] {
			most = max(most, float64(w.storeBytes(i))/float64(ordered))
		}
		t.Logf("%d bytes ordered; %d operators on the DA committee; others retain at most %.3f bytes per byte", ordered,
			len(committee), most)
		if ordered < 5e6 || most >= 0.15 {
			t.Error("want at least 5 MB, and less than 0.15 bytes per byte")
		}
		if got, _ := w.payloadHashes(others[third], tip); !slices.Equal(got, want) {
			t.Error("the payloads differ without the DA committee and a third of the stake")
		}
	})
}
