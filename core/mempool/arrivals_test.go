package mempool

import (
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

// Every later transaction has a namespace of its own.
func TestLendDoesNotStarveOldNamespaceForNewOnes(t *testing.T) {
	const rollup = 1 << 40
	for _, size := range []int{8, 64 << 10} {
		p, last := New(DefaultLimits()), tx(rollup, 2, size)
		mustAdd(t, p, tx(rollup, 1, size), last, tx(0, 0, 100))
		backlog, overtaken := p.Bytes(), 0
		for ns, hash := types.NamespaceID(1), last.Hash(); p.Has(hash); ns++ {
			if overtaken > 3*backlog {
				t.Fatalf("%d bytes overtook a transaction of %d bytes, in a pool of %d", overtaken, size, backlog)
			}
			mustAdd(t, p, tx(ns, 0, 100))
			txs, lent := p.Lend(1<<20, 1, p.Arrived())
			if p.Drop(lent); txs[0].Namespace != rollup {
				overtaken += cost(txs[0])
			}
		}
	}
}

func TestPeekListsPendingTransactionsInAnyState(t *testing.T) {
	p := New(DefaultLimits())
	all := []payload.Transaction{tx(1, 0, 10), tx(2, 1, 10), tx(3, 2, 10), tx(4, 3, 10), tx(5, 4, 500), tx(6, 5, 10)}
	mustAdd(t, p, all...)
	h := hashes(all)
	p.Drop([]types.Hash{h[0], h[2]})
	p.MarkBatched(h[1:2])
	p.MarkProposed(slot(1), h[3:4])
	from := uint64(0)
	for i, want := range [][]types.Hash{{h[1], h[3]}, {h[4]}, nil} {
		var got []types.Hash
		if _, got, from = p.Peek(from, 5, 100, 10); !slices.Equal(got, want) {
			t.Errorf("call %d returned %v, want %v", i, got, want)
		}
	}
	if p.Oldest() != 1 || p.Ready() != 2 {
		t.Errorf("the oldest transaction is number %d, and %d are ready", p.Oldest(), p.Ready())
	}
	if p.Drop(h[2:]); len(p.arrivals) != 1 {
		t.Errorf("%d entries are listed for one transaction", len(p.arrivals))
	}
}

func TestLendServesNewNamespacesInOrderOfArrival(t *testing.T) {
	p, order := New(DefaultLimits()), []types.NamespaceID{9, 2, 7, 1}
	for _, ns := range order {
		mustAdd(t, p, tx(ns, 0, 100))
	}
	for _, want := range order {
		if txs, _ := p.Lend(1<<20, 1, p.Arrived()); txs[0].Namespace != want {
			t.Fatalf("got namespace %d, want %d", txs[0].Namespace, want)
		}
	}
}
