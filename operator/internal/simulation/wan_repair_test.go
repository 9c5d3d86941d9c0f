package simulation

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/progress"
)

// service returns an entry of node i's health check.
func (w *wan) service(i int, id progress.Reason) api.Service {
	services := w.views[i].Status().Services
	return services[slices.IndexFunc(services, func(s api.Service) bool { return s.ID == string(id) })]
}

// loseDataDirectory follows "If your disk dies" in docs/operators/keys.md, and waits until node i has all its data.
func (w *wan) loseDataDirectory(i int) {
	w.stop(i)
	w.must(os.RemoveAll(w.dirs[i]))
	w.restartFromCheckpoint(i)
	n, tip := w.nodes[i], w.views[(i+1)%len(w.nodes)].Tip()
	w.until("the end of the repair", func() bool {
		return n.BlobScan.HasPassed(tip) && n.Indexer.Gaps().Size() == 0 && n.Blobs.Missing() == 0
	})
}

// Operator 0 has 32% of the stake. At most two operators keep the whole payloads of an epoch.
func TestDataSurvivesIfEveryOperatorLosesItsDirectoryInTurn(t *testing.T) {
	testsize.FullOnly(t)
	t.Parallel()
	runWAN(t, "n=5,skew=0.55,draws=2,bare=1,epoch=16,relay=1000,kB=2,tx=200,consensus.min_block_interval=500ms,"+
		"storage.recent_payloads=1s"+smallDisk, func(t *testing.T, w *wan) {
		_, bad := w.disperseBadBlob()
		blobs, payloads := map[schema.OrderedBlob][]byte{w.orderReference(bad): nil}, map[types.Height][]byte{}
		for i, size := range []int{5, 3000, 300_000, 20_000} {
			tx := randomBlob(size)
			at, err := w.submitBlob(i, tx)
			w.must(err)
			blobs[at] = tx
			w.loadAndPrune(5)
		}
		w.until("a checkpoint after the genesis epochs", func() bool { return w.nodes[0].Progress.Epoch() >= 3 })
		for h := w.views[0].Tip(); h > 0; h-- {
			data, err := w.views[0].Payload(w.contextOf(0), h)
			w.must(err)
			payloads[h] = data
		}
		for i := range w.nodes {
			w.loseDataDirectory(i)
			w.until("its next vote", func() bool { return w.service(i, progress.Signing).Status == api.Up })
		}
		w.blobs.stopRelay()
		w.stop(0)
		for i := 1; i < len(w.nodes); i++ {
			for at, tx := range blobs {
				if got, err := w.readBlob(i, at); err != nil || !bytes.Equal(got, tx) {
					t.Errorf("node %d: %d of %d bytes of blob at %d: %v", i, len(got), len(tx), at.Height, err)
				}
			}
			for h, data := range payloads {
				if got, err := w.views[i].Payload(w.contextOf(i), h); err != nil || !bytes.Equal(got, data) {
					t.Errorf("node %d: %d of %d bytes of payload %d: %v", i, len(got), len(data), h, err)
				}
			}
		}
	})
}

// contextOf returns a context in which node i can reach the relay.
func (w *wan) contextOf(i int) context.Context {
	return context.WithValue(w.t.Context(), simHostKey{}, w.hosts[i])
}

// Operator 3 has too little free space. It signs no receipt and cannot restore the share, until it gets more space.
func TestOperatorReportsMissingReceiptsAndShares(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=4,consensus.min_block_interval=900ms"+smallDisk, func(t *testing.T, w *wan) {
		restart := func(keepFree string) {
			w.setup.config["blobs.keep_free_gb"] = keepFree
			w.stop(3)
			w.run(3)
		}
		restart("1000000")
		_, readFrom := w.orderBlob(0, 5000)
		for _, want := range []string{"blobs.keep_free_gb", "lacks 1 shares"} {
			w.until(want, func() bool { return strings.Contains(w.service(3, progress.Blobs).Reason, want) })
		}
		if s := w.service(3, progress.Blobs); s.Status != api.Down || !s.Advisory {
			t.Errorf("got %+v, want an advisory problem", s)
		}
		restart("0.01")
		w.until("the repair", func() bool {
			return w.nodes[3].Network.Connected() == 3 && w.nodes[3].Blobs.Missing() == 0 &&
				w.service(3, progress.Blobs).Status == api.Up
		})
		w.stop(1)
		w.stop(2)
		readFrom(3)
	})
}

// Operator 3 retains data for longer than its peers, which can therefore no longer restore its oldest share.
func TestOperatorDoesNotMissSharesThatItsPeersHaveDeleted(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=4,entry=1,epoch=16,consensus.min_block_interval=900ms,storage.retention_l1_blocks=2"+smallDisk,
		func(t *testing.T, w *wan) {
			w.restartWith(3, map[string]string{"storage.retention_l1_blocks": "1000"})
			w.awaitAtTip(3, 60)
			w.orderBlob(0, 5000)
			hasShares := func(i int) bool {
				files, _ := filepath.Glob(filepath.Join(w.dirs[i], "blobs", "[0-9]*", "0x*"))
				return len(files) > 0
			}
			w.until("the peers prune", func() bool { return !slices.ContainsFunc([]int{0, 1, 2}, hasShares) })
			if !hasShares(3) {
				t.Fatal("operator 3 has deleted its share before the end of its own period")
			}
			w.stop(3)
			w.must(os.RemoveAll(filepath.Join(w.dirs[3], "blobs")))
			w.run(3)
			time.Sleep(80 * time.Second) // Missing shares are reported after a minute.
			if s := w.service(3, progress.Blobs); s.Status != api.Up {
				t.Errorf("got %+v, want no problem", s)
			}
		})
}

// TestWideAreaRepairBenchmark is run by `make bench-repair`. One of 16 operators loses its data directory
// twice, and the network has ten times as many blobs the second time.
func TestWideAreaRepairBenchmark(t *testing.T) {
	if os.Getenv("WAN_REPAIR") == "" {
		t.Skip("run `make bench-repair`")
	}
	const last, size = 15, 1_000_000
	runWAN(t, "n=16,bare=1,epoch=32,consensus.min_block_interval=900ms"+smallDisk, func(t *testing.T, w *wan) {
		w.until("a checkpoint after the genesis epochs", func() bool { return w.nodes[0].Progress.Epoch() >= 3 })
		var took, traffic []float64
		ordered := 0
		for _, count := range []int{20, 200} {
			for ; ordered < count; ordered += 10 {
				var authors sync.WaitGroup
				for i := range 10 {
					authors.Go(func() { w.orderBlob(i, size) })
				}
				authors.Wait()
			}
			time.Sleep(30 * time.Second) // The other operators restore the shares that arrived too late.
			idle := w.uploadedBy(func() { time.Sleep(10 * time.Second) }) / 10
			began := time.Now()
			uploaded := w.uploadedBy(func() { w.loseDataDirectory(last) })
			seconds := time.Since(began).Seconds()
			took, traffic = append(took, seconds), append(traffic, uploaded-idle*seconds)
			t.Logf("%d MB of blobs: repaired in %.0f s, with %.1f MB more traffic than an idle network", count, seconds,
				(uploaded-idle*seconds)/1e6)
			w.until("its next vote", func() bool { return w.service(last, progress.Signing).Status == api.Up })
		}
		if took[1] > 11*took[0] || traffic[1] > 12*traffic[0] || traffic[1] > 1.5*200*size || traffic[1] < 200*size {
			t.Error("want at most proportional growth, and 1 to 1.5 bytes of traffic for each byte of blobs")
		}
	})
}

// uploadedBy returns the bytes that all operators upload while action runs.
func (w *wan) uploadedBy(action func()) float64 {
	total := func() (bytes float64) {
		for _, host := range w.hosts {
			bytes += float64(host.Traffic().Sent)
		}
		return bytes
	}
	before := total()
	action()
	return total() - before
}
