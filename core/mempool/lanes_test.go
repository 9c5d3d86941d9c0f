package mempool

import (
	"math"
	"math/rand/v2"
	"testing"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

func addToLane(p *Pool, account byte, rate int, tx payload.Transaction) error {
	return p.AddReserved(tx, tx.Hash(), Lane{types.Address{account}, rate})
}

func TestLanesShareThreeQuartersByRate(t *testing.T) {
	for _, count := range []int{1, 10} {
		p := New(DefaultLimits())
		for i := range 1000 {
			mustAdd(t, p, tx(0, i, 100))
			addToLane(p, 1, 10_000, tx(1, i, 100))
			addToLane(p, 2, 20_000, tx(2, i, 100))
		}
		var got [3]int
		for round := range 1000 / count {
			txs, _ := p.Lend(1<<20, count, math.MaxUint64)
			for _, tx := range txs {
				got[tx.Namespace]++
			}
			if round == 0 && got[0] > 0 {
				t.Error("free data went first")
			}
		}
		for ns, want := range []int{250, 250, 500} {
			if got[ns] < want-5 || got[ns] > want+5 {
				t.Errorf("with %d at a time, the queues got %v", count, got)
			}
		}
	}
}

func TestLaneHasItsOwnMemory(t *testing.T) {
	p := New(Limits{Bytes: 10_000, NamespaceBytes: 10_000, TxBytes: 1000})
	for i := range 10 {
		mustAdd(t, p, tx(types.NamespaceID(i), i, 1000-Overhead))
		want := map[bool]Reason{true: Busy}[i >= 3]
		if err := addToLane(p, 1, 100, tx(0, 100+i, 1000-Overhead)); reasonOf(err) != want {
			t.Fatalf("transaction %d: got %v, want %q", i, err, want)
		}
	}
	if err := addToLane(p, 2, 100, tx(0, 200, 500)); err != nil {
		t.Fatalf("a full pool and a full lane lock out another lane: %v", err)
	}
}

func TestAddReservedPromotesQueuedFreeCopy(t *testing.T) {
	p, own := New(DefaultLimits()), tx(1, 2, 100)
	mustAdd(t, p, tx(1, 1, 100), own)
	if first, second := addToLane(p, 1, 1000, own), addToLane(p, 1, 1000, own); first != nil ||
		reasonOf(second) != Duplicate {
		t.Fatalf("got %v, and then %v", first, second)
	}
	free, _ := p.LendFree(1<<20, 10)
	if _, reserved := p.LendReserved(1<<20, 10); len(free) != 1 || len(reserved) != 1 || reserved[0] != own.Hash() {
		t.Fatalf("got %d free and %d reserved transactions", len(free), len(reserved))
	}
}

func TestLanesLoseNothingAndLeaveNoState(t *testing.T) {
	for seed := range uint64(50) {
		r, p := rand.New(rand.NewPCG(seed, 0)), New(Limits{Bytes: 1 << 20, NamespaceBytes: 1 << 20, TxBytes: 1000})
		var all []types.Hash
		for step := range 500 {
			n, lane := r.IntN(40), r.IntN(3)
			next := tx(types.NamespaceID(n%3), n, 10+n)
			one := []types.Hash{next.Hash()}
			all = append(all, one...)
			add := func() { addToLane(p, byte(lane), 1000*lane, next) }
			[]func(){add, add, add,
				func() { p.Take(slot(step), 60) },
				func() { p.Lend(60, 2, math.MaxUint64) },
				func() { p.MarkBatched(one) },
				func() { p.Reclaim(all) },
				func() { p.Drop(one) },
				func() { p.ReturnUndecided(slot(step).Rank()) },
			}[r.IntN(9)]()
		}
		p.Reclaim(all)
		p.ReturnUndecided(slot(500).Rank())
		ready, txs := p.Ready(), p.Take(slot(501), 1<<20)
		if len(txs) != p.Len() || ready != p.Len() {
			t.Fatalf("seed %d: of %d transactions, %d were ready and %d were taken", seed, p.Len(), ready, len(txs))
		}
		if p.Drop(all); len(p.queues)+len(p.lanes.queues) != 0 || p.bytes|p.lanes.bytes|p.readySize != 0 {
			t.Fatalf("seed %d: the empty pool has state: %+v", seed, p.lanes)
		}
	}
}
