package simulation

import (
	"bytes"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/epochs"
)

// The operators without a socket are always leaves. One of them misses some blocks, and then all whole copies of the
// payloads are deleted.
func TestWideAreaLeafRestoresItsSharesAndHubsRecoverPayloads(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	const settings = "n=8,hubs=1,closed=4,epoch=24,kB=20,consensus.min_block_interval=500ms"
	runWAN(t, settings, func(t *testing.T, w *wan) {
		var hubs, leaves []int
		for i, n := range w.nodes {
			if n.Tables.Role(0) == epochs.RoleHub {
				hubs = append(hubs, i)
			} else {
				leaves = append(leaves, i)
			}
		}
		w.stop(leaves[0])
		w.loadUntil("the next epoch", func() bool { return w.views[hubs[0]].Tip() > 30 })
		w.play("for=3,kB=0") // This starts the leaf again.
		payloads := map[*types.Block][]byte{}
		for h := w.views[hubs[0]].Tip(); h > 0; h-- {
			b, err := w.nodes[hubs[0]].Disk.BlockAt(h)
			if w.must(err); b.Header.PayloadSize > 0 {
				payloads[b], err = w.views[hubs[0]].Payload(t.Context(), h)
				w.must(err)
			}
		}
		if len(payloads) < 5 {
			t.Fatalf("only %d blocks have a payload", len(payloads))
		}
		for b := range payloads {
			disk := w.nodes[leaves[0]].Disk
			w.until("the leaf's share", func() bool {
				share, err := disk.Share(b.Slot.Epoch, b.Header.Payload)
				return err == nil && share != nil
			})
			if whole, err := disk.HasPayload(b.Slot.Epoch, b.Header.Payload); whole || err != nil {
				t.Errorf("the leaf has stored the payload at height %d: %v", b.Height, err)
			}
		}
		for i := range w.nodes {
			w.trimToShares(i)
		}
		for _, i := range hubs { // A restart empties the caches.
			w.stop(i)
		}
		for _, i := range hubs {
			w.run(i)
		}
		for b, want := range payloads {
			w.until("the recovery of a payload", func() bool {
				got, err := w.views[leaves[1]].Payload(t.Context(), b.Height)
				return err == nil && bytes.Equal(got, want)
			})
		}
	})
}
