package proposer

import (
	"context"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/batches"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// fakeLinks reports a fixed round-trip time, and that all peers are connected.
type fakeLinks struct {
	batches.Peers
	roundTrip time.Duration
}

func (l fakeLinks) RoundTrip() time.Duration     { return l.roundTrip }
func (fakeLinks) IsConnected(types.Address) bool { return true }

// testRouter returns the router of operator 0, whose stake is too small to be drawn as a collector.
func testRouter(t *testing.T, n int, roundTrip time.Duration) *router {
	t.Helper()
	members := make([]committee.Member, n)
	for i := range members {
		key, err := bls.NewSecretKey(rand.NewChaCha8([32]byte{byte(i)}))
		if err != nil {
			t.Fatal(err)
		}
		members[i] = committee.Member{Operator: types.Address{1, byte(i)}, Key: key.Public(),
			Weight: 1 + types.Weight(min(i, 1))<<40}
	}
	com, err := committee.New(0, types.Hash{1}, members)
	if err != nil {
		t.Fatal(err)
	}
	com = com.WithTerms(committee.Terms{Expires: com.Expires(), Protocol: types.ProtocolLatest})
	return &router{self: members[0].Operator, pool: testPool(), peers: fakeLinks{roundTrip: roundTrip},
		limit: 1 << 20, timeout: 3 * time.Second, now: time.Now,
		indexed:   func() types.Height { return 9 },
		authors:   func(n int) int { return n },
		view:      func() types.Rank { return types.Rank{View: 1} },
		committee: func() (*committee.Committee, bool) { return com, true }}
}

func addAll(t *testing.T, p *Pool, txs []payload.Transaction) {
	t.Helper()
	for _, tx := range txs {
		if err := p.Add(tx, tx.Hash()); err != nil {
			t.Fatal(err)
		}
	}
}

func TestRouterChoosesRouteFromLinksAndLoad(t *testing.T) {
	for name, c := range map[string]struct {
		n, pendingKB int
		roundTrip    time.Duration
		twoHops      bool
		want         route
	}{
		"fast links or an old protocol":   {16, 200, time.Second, false, routeLeader},
		"short views":                     {16, 1, 20 * time.Millisecond, true, routeLeader},
		"short views and a high load":     {16, 200, 20 * time.Millisecond, true, routeBatch},
		"long views in a small committee": {8, 1, 100 * time.Millisecond, true, routeBatch},
		"long views":                      {16, 1, 100 * time.Millisecond, true, routeCollector},
		"long views and a high load":      {16, 200, 100 * time.Millisecond, true, routeBatch},
	} {
		r := testRouter(t, c.n, c.roundTrip)
		addAll(t, r.pool, numbered(0, c.pendingKB, 1000, false))
		com, _ := r.committee()
		if !c.twoHops {
			com = nil
		}
		r.update(com, true)
		lent, _ := r.pool.Lend(2000, 1)
		if r.pool.route != c.want || (len(lent) > 0) != (c.want == routeBatch) ||
			r.pool.ready() != (c.want == routeLeader) {
			t.Errorf("%s: route %d and %d transactions lent, want route %d", name, r.pool.route, len(lent), c.want)
		}
	}
}

func TestRouterSkipsCollectorsWhileFewAuthorsAreActive(t *testing.T) {
	r, now := testRouter(t, 16, time.Second), time.Unix(1, 0)
	r.now = func() time.Time { return now }
	for i, step := range []struct {
		authors int
		want    route
	}{{13, routeBatch}, {14, routeCollector}, {4, routeCollector}, {4, routeBatch}} {
		r.authors, now = func(int) int { return step.authors }, now.Add(crowdedTime/2)
		if r.update(r.committee()); r.pool.route != step.want {
			t.Errorf("step %d: route %d, want %d", i, r.pool.route, step.want)
		}
	}
}

func TestRouterRotatesCollectors(t *testing.T) {
	r, used := testRouter(t, 16, time.Second), map[types.Address]bool{}
	com, _ := r.committee()
	for term := range time.Duration(100) {
		start := time.Unix(0, 0).Add(term * collectorTerm)
		first, _ := r.collector(com, start)
		if last, ok := r.collector(com, start.Add(collectorTerm-1)); !ok || last != first {
			t.Fatalf("the collector changed within term %d", term)
		}
		used[first] = true
	}
	if len(used) < 12 {
		t.Errorf("only %d of 15 operators were collectors in 100 terms", len(used))
	}
}

// collectorFunc responds to the requests for a collector.
type collectorFunc func(body []byte) ([]byte, error)

func (f collectorFunc) Request(_ context.Context, _ types.Address, _ p2p.Protocol, body []byte) ([]byte, error) {
	return f(body)
}

func TestRouterBatchesTransactionsThatCollectorDropped(t *testing.T) {
	for name, c := range map[string]struct {
		response []byte
		err      error
		orders   bool
		want     time.Duration // When the node batches the transaction itself, or 0 if it never does.
	}{
		"honest":      {response: []byte{1}, orders: true},
		"censoring":   {response: []byte{1}, want: 3300 * time.Millisecond},
		"full":        {response: []byte{0}, want: 100 * time.Millisecond},
		"unreachable": {err: p2p.ErrNoPeer, want: 100 * time.Millisecond},
	} {
		synctest.Test(t, func(t *testing.T) {
			r, txs := testRouter(t, 16, time.Second), numbered(0, 1, 100, false)
			r.requester = collectorFunc(func([]byte) ([]byte, error) {
				if c.orders {
					time.AfterFunc(time.Second, func() { r.pool.SettleSlots(payload.Hashes(txs), types.Rank{}) })
				}
				return c.response, c.err
			})
			addAll(t, r.pool, txs)
			ctx, cancel := context.WithCancel(t.Context())
			var running sync.WaitGroup
			running.Go(func() { _ = r.run(ctx) })
			defer running.Wait()
			defer cancel()
			var got time.Duration
			for began := time.Now(); got == 0 && time.Since(began) < 5*time.Second; {
				time.Sleep(100 * time.Millisecond)
				if lent, _ := r.pool.Lend(1000, 1); len(lent) > 0 {
					got = time.Since(began)
				}
			}
			if got != c.want {
				t.Errorf("%s collector: batched after %v, want %v", name, got, c.want)
			}
		})
	}
}

// A node outside the committee cannot create batches, and a leader on a slow link has no time to receive a backlog.
func TestRouterOutsideCommitteeUsesOneCollectorAfterAnother(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := testRouter(t, 16, 20*time.Millisecond)
		com, _ := r.committee()
		r.committee = func() (*committee.Committee, bool) { return com, false }
		var received atomic.Int32
		r.requester = collectorFunc(func(body []byte) ([]byte, error) {
			_, txs, err := decodeForward(body)
			received.Add(int32(len(txs)))
			return []byte{1}, err
		})
		addAll(t, r.pool, append(numbered(0, 200, 1000, false), numbered(200, 1, 2*busyBytes, false)...))
		ctx, cancel := context.WithCancel(t.Context())
		var running sync.WaitGroup
		running.Go(func() { _ = r.run(ctx) })
		defer running.Wait()
		defer cancel()
		if time.Sleep(time.Minute); received.Load() != 201 {
			t.Fatalf("collectors got %d transactions while the index was behind, want 201", received.Load())
		}
		r.pool.SettleSlots(nil, r.view())
		if time.Sleep(5 * time.Second); received.Load() != 2*201 {
			t.Errorf("collectors got %d transactions, want the omitted ones again", received.Load())
		}
		if r.collect(numbered(300, 1, 10, false), []types.Hash{{1}}) {
			t.Error("a node without batches acts as a collector")
		}
	})
}

// rejectingCollectors rejects every request, and records its recipient.
type rejectingCollectors chan types.Address

func (c rejectingCollectors) Request(_ context.Context, to types.Address, _ p2p.Protocol, _ []byte) ([]byte, error) {
	c <- to
	return []byte{0}, nil
}

func TestRouterOutsideCommitteeTriesLeadersAndThenNextCollector(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, asked := testRouter(t, 64, time.Second), make(rejectingCollectors, 1000)
		com, _ := r.committee()
		r.committee, r.requester = func() (*committee.Committee, bool) { return com, false }, asked
		addAll(t, r.pool, numbered(0, 1, 100, false))
		ctx, cancel := context.WithCancel(t.Context())
		var running sync.WaitGroup
		running.Go(func() { _ = r.run(ctx) })
		defer running.Wait()
		defer cancel()
		first := <-asked
		if time.Sleep(collectedTime / 2); !r.pool.ready() || len(asked) > 0 {
			t.Error("the rejected transaction does not wait for a leader")
		}
		if second := <-asked; second == first {
			t.Errorf("collector %s was tried twice in a row", first)
		}
	})
}

func TestCollectorBatchesTransactionsUpToLimit(t *testing.T) {
	r := testRouter(t, 16, time.Second)
	r.limit = 10_000
	send := func(txs []payload.Transaction) bool {
		response, err := r.serveCollect(t.Context(), p2p.Caller{}, encodeForward(types.Slot{}, txs))
		return err == nil && response[0] == 1
	}
	txs := numbered(0, 3, 1000, false)
	if first, again := send(txs), send(txs); !first || !again || send(numbered(3, 8, 1000, false)) {
		t.Fatal("want 3 kB to be accepted twice, and 8 kB more to be rejected")
	}
	r.update(r.committee())
	if lent, _ := r.pool.Lend(1<<20, 100); len(lent) != 3 {
		t.Errorf("%d of 3 transactions go into the collector's batch", len(lent))
	}
}
