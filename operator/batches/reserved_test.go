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
		inFlight int
		batches  int
	}{
		"long queue":  {twohop.MaxQueued, 0, 1},
		"full window": {0, 1 << 20, 0},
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
			if time.Sleep(400 * time.Millisecond); cl.rounds()[0] != c.batches {
				t.Fatalf("%s: %d batches of free data, want %d", name, cl.rounds()[0], c.batches)
			}
			paid := tx(2, "paid")
			author.mu.Lock()
			err := author.pool.AddReserved(paid, paid.Hash(), mempool.Lane{Rate: 1000})
			author.mu.Unlock()
			must(t, err)
			time.Sleep(120 * time.Millisecond)
			if author.waitingInPool() != 5-c.batches || cl.rounds()[0] != c.batches+1 {
				t.Errorf("%s: want one more batch, with only the reserved transaction", name)
			}
		})
	}
}
