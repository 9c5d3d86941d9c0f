package simulation

import (
	"encoding/binary"
	"errors"
	"testing"

	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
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
		} {
			if got := submit(c.data); got != c.want {
				t.Errorf("%s: got %q, want %q", name, got, c.want)
			}
		}
	})
}
