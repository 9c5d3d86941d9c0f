package simulation

import (
	"encoding/binary"
	"errors"
	"testing"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/api"
)

// No virtual time passes between the submissions, so the chain cannot reduce the backlog.
func TestWideAreaFloodDoesNotLockOutOtherNamespaces(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=4", func(t *testing.T, w *wan) {
		var serial uint64
		next := func(size int) []byte {
			serial++
			return binary.BigEndian.AppendUint64(make([]byte, size), serial)
		}
		submit := func(ns types.NamespaceID, data []byte) (busy bool) {
			_, err := w.views[0].Submit(t.Context(), payload.Transaction{Namespace: ns, Data: data})
			var refusal *mempool.Refusal
			if busy = errors.As(err, &refusal) && refusal.Reason == mempool.Busy; !busy {
				w.must(err)
			}
			return busy
		}
		for _, flooded := range []types.NamespaceID{7, 8} {
			for _, size := range []int{64 << 10, 100} {
				for busy := false; !busy; {
					busy = submit(flooded, next(size))
				}
			}
			if submit(42, next(100)) || submit(43, fair.Submission(next(100))) {
				t.Errorf("the flood in namespace %d locks out another namespace", flooded)
			}
			if !submit(flooded, next(100)) || !submit(flooded, fair.Submission(next(100))) {
				t.Errorf("namespace %d can add to its flood", flooded)
			}
		}
	})
}

func TestWideAreaBusyNodeReportsPermanentErrorsFirst(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=4", func(t *testing.T, w *wan) {
		submit := func(data []byte) mempool.Reason {
			_, err := w.views[0].Submit(t.Context(), payload.Transaction{Namespace: 7, Data: data})
			if refusal, ok := errors.AsType[*mempool.Refusal](err); ok {
				return refusal.Reason
			}
			w.must(err)
			return ""
		}
		numbered := func(i uint64) []byte { return binary.BigEndian.AppendUint64(make([]byte, 64<<10), i) }
		if got := submit(fair.Submission(numbered(0))); got != "" {
			t.Fatalf("an idle node rejects a fair submission: %s", got)
		}
		for i := uint64(0); submit(numbered(i)) != mempool.Busy; {
			i++
		}
		limit := w.nodes[0].TxLimit()
		for name, c := range map[string]struct {
			data []byte
			want mempool.Reason
		}{
			"largest":               {make([]byte, limit), mempool.Busy},
			"oversized":             {make([]byte, limit+1), mempool.TooLarge},
			"too large for a list":  {fair.Submission(make([]byte, limit-32)), mempool.TooLarge},
			"accepted a moment ago": {numbered(0), mempool.Duplicate},
			"accepted for a list":   {fair.Submission(numbered(0)), mempool.Duplicate},
		} {
			if got := submit(c.data); got != c.want {
				t.Errorf("%s: got %q, want %q", name, got, c.want)
			}
		}
	})
}

// No virtual time passes between the submissions, so the rate of new namespaces is not replenished.
func TestWideAreaOnlyAcceptedBlobsAndTransactionsOpenNamespaces(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=4,p2p.uplink_mbit=4,blobs.disk_gb=0.000001"+smallDisk, func(t *testing.T, w *wan) {
		data, err := blob.Pack([][]byte{randomBlob(1000)})
		w.must(err)
		ns := types.NamespaceID(0)
		for ; ns < 1000; ns++ {
			_, err := w.views[0].SubmitBlob(t.Context(), ns, data)
			if !errors.Is(err, api.ErrBlobQuota) && !errors.Is(err, api.ErrBlobBusy) {
				t.Fatalf("blob %d, which exceeds the quota: %v", ns, err)
			}
		}
		var limit error
		for ; limit == nil; ns++ {
			_, limit = w.views[0].Submit(t.Context(), payload.Transaction{Namespace: ns, Data: []byte{1}})
		}
		if opened := ns - 1001; opened < 400 || opened > 500 {
			t.Errorf("after the rejected blobs, transactions opened %d namespaces, want those of one second", opened)
		}
		if _, err := w.views[0].SubmitBlob(t.Context(), ns, data); err == nil || err.Error() != limit.Error() {
			t.Errorf("a blob in one more namespace: got %v, want %v", err, limit)
		}
	})
}

// Each namespace adds a row to a proposal, which the leader uploads to every operator.
func TestWideAreaFloodOfNamespacesDoesNotSlowTheChain(t *testing.T) {
	testsize.FullOnly(t)
	t.Parallel()
	runWAN(t, "n=7,mbit=2,p2p.uplink_mbit=2,entry=1,tx=1000,kB=5", func(t *testing.T, w *wan) {
		w.play("for=1")
		w.floodNodes(40, 8, 1<<30, false)
		w.play("for=3")
		if r := w.play("for=3"); r.Accepted < 4 || r.Latency > 0.9 || r.BlocksPerSecond < 4.5 {
			t.Error("want the established namespace to get 4 kB/s within 0.9 s, and at least 4.5 blocks/s")
		}
	})
}

// One transaction is larger than the whole limit, which the flood keeps full.
func TestWideAreaFloodDoesNotLockOutALargeTransaction(t *testing.T) {
	testsize.FullOnly(t)
	t.Parallel()
	runWAN(t, "n=4,mbit=4,p2p.uplink_mbit=4", func(t *testing.T, w *wan) {
		submit := func(ns types.NamespaceID, size int) error {
			_, err := w.views[0].Submit(t.Context(), payload.Transaction{Namespace: ns, Data: randomBlob(size)})
			return err
		}
		for submit(7, 16_000) == nil {
		}
		w.must(submit(42, w.nodes[0].TxLimit()))
	})
}
