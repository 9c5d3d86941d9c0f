package explorer_test

import (
	"context"
	"encoding/json"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/explorer"
)

// chain generates blocks that all have the same signers and namespaces.
type chain struct {
	tip        atomic.Uint64
	reads      atomic.Int64
	namespaces []types.Namespace
}

func (c *chain) Tip() types.Height { return types.Height(c.tip.Load()) }

func (c *chain) Block(_ context.Context, h types.Height) (*types.Block, error) {
	c.reads.Add(1)
	b := &types.Block{Namespaces: c.namespaces}
	b.Height, b.Slot.View = h, types.View(2*h) // every other view had no block
	b.Header.TimestampMs, b.Cert.Signers = 1_000_000+100*uint64(h), types.NewBitmap(0, 2)
	return b, nil
}

func (c *chain) Committee(context.Context, types.Epoch) (*committee.Committee, error) {
	return nil, errors.New("not found")
}

// newExplorer returns an explorer with a clock that tick advances by one second.
func newExplorer(c explorer.Chain) (e *explorer.Explorer, moments *atomic.Int64, tick func()) {
	var clock atomic.Int64
	moments = new(atomic.Int64)
	return explorer.New(explorer.Config{
		Chain:  c,
		Moment: func() schema.Moment { moments.Add(1); return schema.Moment{Now: uint64(clock.Load())} },
		Peers:  func() map[types.Address]explorer.Peer { return nil },
		News:   func() explorer.News { return explorer.News{} },
		Now:    func() time.Time { return time.UnixMilli(clock.Load()) },
	}), moments, func() { clock.Add(1000) }
}

func snapshot(t *testing.T, e *explorer.Explorer) *explorer.Snapshot {
	t.Helper()
	s, err := e.Snapshot(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func decode[T any](t *testing.T, raw []byte) (out T) {
	t.Helper()
	if err := json.Unmarshal(raw, &out); err != nil {
		t.Fatalf("%v in %.200s", err, raw)
	}
	return out
}

func TestSnapshotCostDoesNotGrowWithViewers(t *testing.T) {
	for _, viewers := range []int{1, 1000} {
		c := &chain{}
		c.tip.Store(100)
		e, moments, tick := newExplorer(c)
		for range 3 {
			var all sync.WaitGroup
			for range viewers {
				all.Go(func() {
					if _, err := e.Snapshot(t.Context()); err != nil {
						t.Error(err)
					}
				})
			}
			all.Wait()
			c.tip.Add(10)
			tick()
		}
		if reads := c.reads.Load(); reads != 120 || moments.Load() != 3 {
			t.Errorf("%d viewers, 3 seconds: %d blocks read, %d snapshots; want 120 and 3", viewers, reads,
				moments.Load())
		}
	}
}

func TestLiveReturnsOnlyNewBlocks(t *testing.T) {
	c := &chain{namespaces: []types.Namespace{{ID: 7, End: 10, Count: 1}, {ID: 1<<64 - 1, End: 30, Count: 2}}}
	c.tip.Store(50)
	e, _, tick := newExplorer(c)
	all := decode[schema.Live](t, snapshot(t, e).Live(0))
	if len(all.Blocks) != 49 || all.Blocks[0].Height != 1 || all.Blocks[48].Height != 49 {
		t.Fatalf("at first %d blocks", len(all.Blocks))
	}
	c.tip.Store(60)
	tick()
	s := snapshot(t, e)
	news := decode[schema.Live](t, s.Live(50))
	if len(news.Blocks) != 10 || news.Blocks[0].Height != 50 || news.Blocks[9].Height != 59 {
		t.Errorf("after block 49: %+v", news.Blocks)
	}
	if b := news.Blocks[0]; b.Transactions != 3 || len(b.Signers) != 2 || b.Signers[1] != 2 || b.View != 100 {
		t.Errorf("block 50 is %+v", b)
	}
	if n := len(news.Seconds); n != 3 || news.Seconds[0].Timestamp != 1004 || news.Seconds[0].Blocks != 10 {
		t.Errorf("seconds %+v", news.Seconds)
	}
	if none := decode[schema.Live](t, s.Live(1<<62)); len(none.Blocks) != 0 {
		t.Errorf("a viewer from another chain gets %d blocks", len(none.Blocks))
	}
	totals := decode[schema.Totals](t, s.Totals())
	want := schema.NamespaceTotals{
		ID: 1<<64 - 1, Transactions: 120, Size: 1200, Blocks: 60, LastHeight: 60, LastTimestamp: 1_006_000,
	}
	if totals.From != 1 || totals.Blocks != 60 || totals.Spaces != 2 || totals.Namespaces[0] != want {
		t.Errorf("totals %+v", totals)
	}
	if one, heights := s.Namespace(1<<64-1, 3); one != want || len(heights) != 3 || heights[0] != 60 {
		t.Errorf("namespace %+v at %v", one, heights)
	}
}

// Neither blocks with many namespaces nor a long gap between requests may increase the memory that is used.
func TestWindowIsBounded(t *testing.T) {
	full := make([]types.Namespace, types.MaxNamespaces)
	for i := range full {
		full[i] = types.Namespace{ID: types.NamespaceID(i), End: uint32(i + 1), Count: 1}
	}
	for name, c := range map[string]struct {
		chain *chain
		most  uint64
	}{"many blocks": {&chain{}, 10_000}, "many namespaces": {&chain{namespaces: full}, 8}} {
		c.chain.tip.Store(1_000_000)
		e, _, tick := newExplorer(c.chain)
		for range 30 {
			snapshot(t, e)
			c.chain.tip.Add(100)
			tick()
		}
		if c.chain.reads.Load() > 30*1024 {
			t.Errorf("%s: %d blocks read in 30 seconds", name, c.chain.reads.Load())
		}
		totals := decode[schema.Totals](t, snapshot(t, e).Totals())
		if totals.Blocks != c.most || len(totals.Namespaces) > 100 ||
			totals.From+totals.Blocks-1 != c.chain.tip.Load() {
			t.Errorf("%s: %d blocks from %d, %d namespaces", name, totals.Blocks, totals.From, len(totals.Namespaces))
		}
	}
}

func TestSnapshotSucceedsAfterCanceledRequest(t *testing.T) {
	c := &chain{}
	c.tip.Store(100)
	e, _, _ := newExplorer(c)
	gone, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := e.Snapshot(gone); !errors.Is(err, context.Canceled) {
		t.Fatalf("canceled request: %v", err)
	}
	if s := snapshot(t, e); len(decode[schema.Live](t, s.Live(0)).Blocks) != 99 {
		t.Error("the next snapshot is incomplete")
	}
}

func TestTimeOfFindsAndCachesViewTimes(t *testing.T) {
	c := &chain{}
	c.tip.Store(1000)
	e, _, _ := newExplorer(c)
	for view, want := range map[types.View]uint64{1: 1_000_100, 2: 1_000_100, 3: 1_000_200, 2000: 1_100_000, 2001: 0} {
		if at, err := e.TimeOf(t.Context(), types.Rank{View: view}); err != nil || at != want {
			t.Errorf("view %d was at %d (%v), want %d", view, at, err, want)
		}
	}
	before := c.reads.Load()
	if _, err := e.TimeOf(t.Context(), types.Rank{View: 3}); err != nil || c.reads.Load() != before {
		t.Error("the time was not cached")
	}
}
