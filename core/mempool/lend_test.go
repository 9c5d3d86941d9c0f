package mempool

import (
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

func datas(txs []payload.Transaction, _ ...[]types.Hash) (out []string) {
	for _, tx := range txs {
		out = append(out, string(tx.Data))
	}
	return out
}

// A transaction that Lend has handed out for a batch is not taken for proposals, and is rejected as a duplicate. It
// returns to its original position if the batch is abandoned.
func TestLendExcludesTransactionsFromProposals(t *testing.T) {
	p := New(DefaultLimits())
	hash := map[string]types.Hash{}
	for _, d := range []string{"a", "b", "c", "d"} {
		h, err := p.Add(payload.Transaction{Namespace: 1, Data: []byte(d)})
		if err != nil {
			t.Fatal(err)
		}
		hash[d] = h
	}
	if got := datas(p.Lend(1<<20, 2, p.Arrived())); !slices.Equal(got, []string{"a", "b"}) {
		t.Fatalf("lent %v", got)
	}
	if _, err := p.Add(payload.Transaction{Namespace: 1, Data: []byte("a")}); err == nil {
		t.Error("a lent transaction is accepted again")
	}
	p.MarkBatched([]types.Hash{hash["c"], hash["a"], {9}}) // Another operator has also batched c.
	if p.Ready() != 1 || p.Len() != 4 {
		t.Errorf("%d ready of %d", p.Ready(), p.Len())
	}
	p.ReturnUndecided(types.Rank{Epoch: 9}) // Transactions that are in a batch belong to no proposal.
	slot := types.Slot{View: 1}
	if got := datas(p.Take(slot, 1<<20)); !slices.Equal(got, []string{"d"}) {
		t.Errorf("taken %v", got)
	}
	p.Drop([]types.Hash{hash["b"], hash["d"]})
	p.Reclaim([]types.Hash{hash["a"], hash["b"], hash["c"], hash["d"]})
	if got := datas(p.Take(types.Slot{View: 2}, 1<<20)); !slices.Equal(got, []string{"a", "c"}) {
		t.Errorf("taken %v after the batches were given up", got)
	}
	p.Drop([]types.Hash{hash["a"], hash["c"]})
	if p.Len() != 0 || p.Bytes() != 0 {
		t.Errorf("%d transactions, %d bytes are left", p.Len(), p.Bytes())
	}
}

// Old transactions go into batches, and new ones are forwarded to leaders. Each namespace keeps its order.
func TestPoolLendsOldAndForwardsNewTransactions(t *testing.T) {
	p := New(DefaultLimits())
	add := func(ns types.NamespaceID, d string) {
		if _, err := p.Add(payload.Transaction{Namespace: ns, Data: []byte(d)}); err != nil {
			t.Fatal(err)
		}
	}
	add(1, "old")
	mark := p.Arrived()
	add(1, "behind the old one")
	add(2, "young")
	slot := types.Slot{View: 1}
	if got := datas(p.TakeToForward(slot, 1<<20, 9, mark)); !slices.Equal(got, []string{"young"}) {
		t.Errorf("offered %v", got)
	}
	if got := datas(p.Lend(1<<20, 9, mark)); !slices.Equal(got, []string{"old"}) {
		t.Errorf("lent %v", got)
	}
	if got := datas(p.TakeToForward(slot, 1<<20, 9, mark)); !slices.Equal(got, []string{"behind the old one"}) {
		t.Errorf("offered %v", got)
	}
	p.ReturnUndecided(types.Rank{View: 1})
	if got := datas(p.Lend(1<<20, 9, p.Arrived())); len(got) != 2 {
		t.Errorf("lent %v of what leaders passed over", got)
	}
}
