package mempool_test

import (
	"testing"

	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

// Transactions are taken twice for one slot, and the leader rejects the second set. Only that set may be requeued, or a
// transaction would be ordered twice.
func TestReleaseRequeuesOnlyGivenTransactions(t *testing.T) {
	p := mempool.New(mempool.DefaultLimits())
	slot := types.Slot{View: 7}
	first, second := payload.Transaction{Namespace: 1, Data: []byte("first")}, payload.Transaction{Namespace: 1,
		Data: []byte("second")}
	add := func(tx payload.Transaction) {
		t.Helper()
		if _, err := p.Add(tx); err != nil {
			t.Fatal(err)
		}
	}
	add(first)
	if got := p.Take(slot, 1000); len(got) != 1 {
		t.Fatalf("took %d", len(got))
	}
	add(second)
	if got := p.Take(slot, 1000); len(got) != 1 {
		t.Fatalf("took %d", len(got))
	}
	p.Release(slot, []types.Hash{second.Hash(), second.Hash(), {1}})
	again := p.Take(types.Slot{View: 8}, 1000)
	if len(again) != 1 || again[0].Hash() != second.Hash() {
		t.Fatalf("took %v again", again)
	}
	p.Drop([]types.Hash{first.Hash()})
	p.Release(slot, []types.Hash{first.Hash()})
	p.ReturnUndecided(types.Rank{View: 8})
	if p.Ready() != 1 || p.Len() != 1 {
		t.Fatalf("%d ready of %d, want the second alone", p.Ready(), p.Len())
	}
}
