package availability

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

func TestReaderFitsItsRangesToThePeersSpeed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const count, size, slow = 100, 20_000, 100_000
		w := newRangeCluster(t, 4, 1)
		for range 2 * count {
			w.add(size)
		}
		var bytesPerSecond atomic.Int64
		w.act(func(ctx context.Context, raw []byte) ([]byte, error) {
			response, err := w.layers[3].ServeRange(ctx, raw)
			if err != nil { // The request is for a single payload.
				return w.layers[3].Serve(ctx, raw)
			}
			took := time.Duration(len(response)) * time.Second / time.Duration(bytesPerSecond.Load())
			return response, clock.Sleep(ctx, took)
		}, 3)
		reader := w.reader(1 << 30)
		read := func(first int, speed int64) time.Duration {
			bytesPerSecond.Store(speed)
			began := time.Now()
			w.asked, w.ranges = nil, nil
			for i := first; i < first+count; i++ {
				d, err := reader.Read(t.Context(), w.blocks[i])
				w.wantPayload(i, d, err)
			}
			return time.Since(began)
		}
		if took, once := read(0, slow), count*size/slow*time.Second; took > once*3/2 {
			t.Errorf("the reads took %v of virtual time, although one copy takes %v", took, once)
		}
		if read(count, 100*slow); len(w.ranges) == 0 || len(w.asked)+len(w.ranges) > 12 {
			t.Errorf("the fast peer got %d requests for ranges and %d others", len(w.ranges), len(w.asked))
		}
	})
}

func TestReaderDoesNotReadFurtherAheadAfterARangeFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const count, size = 4, 20_000
		w := newRangeCluster(t, 4, 1)
		for range count {
			w.add(size)
		}
		w.act(func(context.Context, []byte) ([]byte, error) { return nil, ErrUnavailable }, 3)
		reader := w.reader(1 << 30)
		reader.window = count * size
		reader.readAhead(t.Context(), [][]*types.Block{w.blocks}, count*size)
		if len(w.ranges) == 0 || reader.window != count*size {
			t.Errorf("after %d failed requests, the window is %d, want %d", len(w.ranges), reader.window, count*size)
		}
	})
}
