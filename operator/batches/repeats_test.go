package batches

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
)

func TestRepeatedCertificateCausesOneDownload(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newCluster(t, 4)
		must(t, w.nodes[0].submit(tx(1, "a")))
		var txs []types.Hash
		for _, n := range w.nodes {
			txs = n.certified(1)
		}
		raw, r := batch.EncodeCertificate(w.nodes[0].certificate()), w.nodes[1]
		r.mu.Lock()
		r.decided[txs[0]] = true
		r.mu.Unlock()
		must(t, r.x.NoteDecided(types.Hash{1}, txs))
		r.x.announced.Purge() // The first announcement comes after the batch is final here.
		var downloads atomic.Int32
		w.faults(func(k Kind, _, _ types.OperatorIndex, b []byte) ([]byte, error) {
			if k == Fetch {
				downloads.Add(1)
			}
			return b, nil
		})
		for range 3 {
			must(t, r.x.receiveCertificate(address(0), raw))
			time.Sleep(300 * time.Millisecond)
		}
		if downloads.Load() != 1 {
			t.Errorf("got %d downloads, want 1", downloads.Load())
		}
	})
}

func TestRepeatedCertificateFetchesABatchThatDidNotFit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newCluster(t, 4)
		must(t, w.nodes[0].submit(tx(1, "a")))
		for _, n := range w.nodes {
			n.certified(1)
		}
		c, x := w.nodes[0].certificate(), w.nodes[1].x
		x.announced.Purge()
		for _, quota := range []int{0, 1 << 20} { // The author's quota is full, and then free.
			x.mu.Lock()
			x.pool = batch.NewPool(batch.Limits{AuthorBytes: quota, AuthorCount: min(quota, 100), Decided: 100,
				Blocks: blocks})
			x.mu.Unlock()
			must(t, x.receiveCertificate(address(0), batch.EncodeCertificate(c)))
			time.Sleep(time.Second)
			if b, _ := x.get(c.Payload); (b != nil) != (quota > 0) {
				t.Errorf("with a quota of %d bytes, the node has the batch: %t", quota, b != nil)
			}
		}
	})
}
