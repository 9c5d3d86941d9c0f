package simulation

import (
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// The operators outside the first quorum get their shares last, next to the author's later blobs. One that missed its
// share would download the whole blob, which would make the overload worse. A few requests may still
// time out. If late shares only get as long as the quorum took, 13 to 34 are lost.
func TestLateSharesArriveDuringAnOverload(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=7,mbit=8,entry=7,kB=20,blobkB=7000"+smallDisk, func(t *testing.T, w *wan) {
		w.play("for=2,blobkB=0")
		// The first blobs all become final near the end of the load, so those of the next phase count too.
		during, after := w.play("for=14").Blobs, w.play("for=20,kB=0,blobkB=0").Blobs
		megabytes := (14*during.Throughput + 20*after.Throughput) / 1000
		if t.Logf("%.0f MB of blobs are final", megabytes); megabytes < 40 || during.Rejected == 0 {
			t.Error("want an overload, with at least 40 MB of blobs")
		}
		var total float64
		for i, node := range w.nodes {
			families, err := node.Registry.Gather()
			w.must(err)
			restored := -1.0
			for _, f := range families {
				if f.GetName() == "espresso_blob_restored_shares_total" {
					restored = f.GetMetric()[0].GetCounter().GetValue()
				}
			}
			if missing := node.Blobs.Missing(); restored < 0 || missing != 0 {
				t.Errorf("node %d has restored %v shares, and lacks %d", i, restored, missing)
			}
			total += restored
		}
		if total > 8 {
			t.Errorf("%v shares had to be restored", total)
		}
	})
}
