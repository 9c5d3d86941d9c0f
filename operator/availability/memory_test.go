package availability

import (
	"runtime"
	"runtime/debug"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// peak returns an upper bound on the additional heap memory that the phases use at any time. It counts all allocations
// of a phase, including garbage, plus the live memory from earlier phases. The result does not depend on when the
// garbage collector runs.
func peak(phases ...func()) (most uint64) {
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	var start, before, after runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&start)
	for _, phase := range phases {
		runtime.GC()
		runtime.ReadMemStats(&before)
		phase()
		runtime.ReadMemStats(&after)
		live := max(before.HeapAlloc, start.HeapAlloc) - start.HeapAlloc
		most = max(most, live+after.TotalAlloc-before.TotalAlloc)
	}
	return most
}

// A 16 MB block needs at most 8 times its size in memory on the leader, including the payload and all shares, and 2
// times on a voter. The test's store holds one copy, as the real store does until it flushes. Pebble's log buffers are
// not counted.
func TestMemoryOfALargeBlockIsBounded(t *testing.T) {
	const size = 16 << 20
	data := make([]byte, size)
	for i := range data {
		data[i] = byte(i*7 + i>>9)
	}
	table := []types.Namespace{{ID: 1, End: size, Count: 1}}
	for _, n := range []int{4, 16, 64} {
		w := newCluster(t, equal(n)...)
		for _, l := range w.layers[:3] {
			l.cfg.MaxPayload = size
		}
		warm(t, w)
		var d *Dispersal
		var shares [][]byte
		leader := 1 + float64(peak(func() {
			var err error
			if d, err = w.layers[0].Disperse(t.Context(), testEpoch, data, table); err != nil {
				t.Fatal(err)
			}
		}, func() {
			for i := range n - 1 {
				shares = append(shares, d.EncodeProposal(nil, types.OperatorIndex(i+1)))
			}
		}))/size
		b, share := blockOf(0, d), d.Share(1)
		voter := float64(len(share)+int(peak(func() {
			if err := w.layers[1].Accept(t.Context(), b, share); err != nil {
				t.Fatal(err)
			}
		}))) / size
		t.Logf("n = %d: leader %.2f, voter %.2f payloads", n, leader, voter)
		if leader > 8 || voter > 2 {
			t.Errorf("n = %d: leader %.2f, voter %.2f payloads, want at most 8 and 2", n, leader, voter)
		}
	}
}

// warm builds the erasure code's lookup tables, which all blocks share.
func warm(t *testing.T, w *cluster) {
	t.Helper()
	b, d, _ := w.propose(0, 1000)
	if err := w.layers[1].Accept(t.Context(), b, d.Share(1)); err != nil {
		t.Fatal(err)
	}
	if _, err := w.layers[2].Retrieve(t.Context(), b); err != nil {
		t.Fatal(err)
	}
}
