package batches

import (
	"encoding/binary"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/internal/twohop"
)

// lanePool implements the methods of Pool that lendAtLeastOne calls.
type lanePool struct {
	Pool
	pending *mempool.Pool
}

func (p lanePool) Lend(limit, count int) ([]payload.Transaction, []types.Hash) {
	return p.pending.Lend(limit, count, p.pending.Arrived())
}

func (p lanePool) LendReserved(limit, count int) ([]payload.Transaction, []types.Hash) {
	return p.pending.LendReserved(limit, count)
}

func (p lanePool) Reclaim(txs []types.Hash) { p.pending.Reclaim(txs) }

func TestBatchesStarveNeitherReservedNorLargeFreeTransactions(t *testing.T) {
	for size, want := range map[int][2]int{5000: {10, 10}, 9950: {5, 10}} {
		pool := mempool.New(mempool.DefaultLimits())
		ex := &Exchange{cfg: Config{Pool: lanePool{pending: pool}, Bytes: 10_000}}
		var got [2]int
		for i := range uint16(10) {
			pool.Add(payload.Transaction{Data: binary.BigEndian.AppendUint16(make([]byte, size), i)})
			tx := payload.Transaction{Namespace: 1, Data: binary.BigEndian.AppendUint16(make([]byte, 100), i)}
			pool.AddReserved(tx, tx.Hash(), mempool.Lane{Rate: 1000})
			txs, _ := ex.lendAtLeastOne(1000, 1000)
			for _, tx := range txs {
				got[tx.Namespace]++
			}
		}
		if got != want {
			t.Errorf("with %d bytes, got %v free and reserved transactions, want %v", size, got, want)
		}
	}
}

func TestBatchIncludesLargeReservedTransactionAmongSmallOnes(t *testing.T) {
	pool := mempool.New(mempool.DefaultLimits())
	ex := &Exchange{cfg: Config{Pool: lanePool{pending: pool}, Bytes: 10_000}}
	pool.Add(payload.Transaction{Data: []byte("free")})
	for i, size := range []int{500, 5000} {
		tx := payload.Transaction{Data: make([]byte, size)}
		pool.AddReserved(tx, tx.Hash(), mempool.Lane{Account: types.Address{byte(i)}, Rate: 1000})
	}
	if ex.lendAtLeastOne(1000, 1000); pool.ReadySize() >= 5000 {
		t.Error("the free transaction took the place of the large reserved one")
	}
}

func TestBatchLimitsFreeDataSeparately(t *testing.T) {
	for reserved, wantFree := range map[int]int{0: 2, 3: 2, 30: 10} {
		pool := mempool.New(mempool.DefaultLimits())
		ex := &Exchange{cfg: Config{Pool: lanePool{pending: pool}, Bytes: 100_000}}
		for i := range 50 {
			data := append(make([]byte, 1000), byte(i))
			pool.Add(payload.Transaction{Data: data})
			if tx := (payload.Transaction{Namespace: 1, Data: data}); i < reserved {
				pool.AddReserved(tx, tx.Hash(), mempool.Lane{Rate: 100_000})
			}
		}
		var got [2]int
		txs, _ := ex.lendAtLeastOne(50_000, 2500)
		for _, tx := range txs {
			got[tx.Namespace]++
		}
		if want := [2]int{wantFree, reserved}; got != want {
			t.Errorf("got %v free and reserved transactions, want %v", got, want)
		}
	}
}

func (r *replica) LendReserved(limit, count int) ([]payload.Transaction, []types.Hash) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.pool.LendReserved(limit, count)
}

func TestCongestedAuthorOnlyAddsReservedData(t *testing.T) {
	for name, c := range map[string]struct {
		queued   time.Duration
		inFlight int // Enough for the first batch to fill the window.
	}{
		"long queue":  {twohop.MaxQueued, 0},
		"full window": {0, 250 << 10},
	} {
		synctest.Test(t, func(t *testing.T) {
			cl := newSlowCluster(t, 1, equalStakes(4), func(_, _ types.OperatorIndex, _ *twohop.Message) bool {
				return false
			})
			cl.links.queued.Store(int64(c.queued))
			author := cl.nodes[0]
			author.x.window.Sent(c.inFlight)
			for i := range 5 {
				must(t, author.submit(tx(1, strings.Repeat("a", 50_000+i))))
			}
			if time.Sleep(400 * time.Millisecond); cl.rounds()[0] != 1 {
				t.Fatalf("%s: %d batches of free data, want 1", name, cl.rounds()[0])
			}
			paid := tx(2, "paid")
			author.mu.Lock()
			err := author.pool.AddReserved(paid, paid.Hash(), mempool.Lane{Rate: 1000})
			author.mu.Unlock()
			must(t, err)
			time.Sleep(120 * time.Millisecond)
			if author.waitingInPool() != 4 || cl.rounds()[0] != 2 {
				t.Errorf("%s: want one more batch, with only the reserved transaction", name)
			}
		})
	}
}

func TestSteadyReservedDataDoesNotKeepFreeDataOut(t *testing.T) {
	for name, congest := range map[string]func(*cluster){
		"long queue":  func(cl *cluster) { cl.links.queued.Store(int64(twohop.MaxQueued)) },
		"full window": func(cl *cluster) { cl.nodes[0].x.window.Sent(1 << 20) },
	} {
		synctest.Test(t, func(t *testing.T) {
			cl := newSlowCluster(t, 1, equalStakes(4), nil)
			congest(cl)
			author := cl.nodes[0]
			for i := range 3 {
				must(t, author.submit(tx(1, strings.Repeat("a", 50_000+i))))
			}
			for i := range 12 {
				author.submitReserved(tx(2, strings.Repeat("p", 1+i)))
				time.Sleep(150 * time.Millisecond)
			}
			if waiting := author.waitingInPool(); waiting > 0 {
				t.Errorf("%s: %d transactions are in no batch", name, waiting)
			}
		})
	}
}

func (r *replica) submitReserved(paid payload.Transaction) {
	r.mu.Lock()
	defer r.mu.Unlock()
	must(r.w.t, r.pool.AddReserved(paid, paid.Hash(), mempool.Lane{Rate: 1000}))
	notify(r.filled)
}

func TestAuthorWakesForItsNextBatchAfterCongestionHasEnded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cl := newSlowCluster(t, 1, equalStakes(4), nil)
		author, interval := cl.nodes[0], twohop.Interval(64, 64)
		author.x.mu.Lock()
		author.x.nextBatch = time.Now().Add(interval)
		author.x.mu.Unlock()
		author.x.window.Sent(1 << 20)
		must(t, author.submit(tx(1, "last")))
		time.Sleep(interval / 4)
		author.x.window.Done(1<<20, time.Now(), time.Now(), time.Second, false)
		notify(author.x.freed)
		if time.Sleep(interval); author.waitingInPool() > 0 {
			t.Error("the transaction is in no batch")
		}
	})
}
