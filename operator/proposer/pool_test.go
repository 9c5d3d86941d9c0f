package proposer

import (
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

type chainFunc func(txs []types.Hash) (decided []types.Hash)

func (f chainFunc) Decided(txs []types.Hash) ([]types.Hash, error) { return f(txs), nil }

func TestPoolRejectsTransactionDecidedDuringAdd(t *testing.T) {
	p, tx := testPool(), numbered(0, 1, 10, false)[0]
	var decided []types.Hash
	p.chain = chainFunc(func(txs []types.Hash) []types.Hash {
		before := decided
		if decided = txs; before == nil {
			p.SettleSlots(txs, types.Rank{})
		}
		return before
	})
	if err := p.Add(tx, tx.Hash()); err == nil || p.Waits(tx.Hash()) {
		t.Fatalf("it waits: %v", err)
	}
}

// A new transaction only goes to the next leader. It is replicated to a quorum in a batch after leaders had a chance to
// order it, or if the chain has stalled.
func TestPoolBatchesTransactionsThatLeadersSkipped(t *testing.T) {
	for name, c := range map[string]struct {
		views uint64 // The views between two of the pool's age checks.
		ticks int    // The age checks until the transaction is ready for a batch.
		limit int    // The maximum payload size.
	}{
		"many views a tick":               {10, 2, 1000},
		"two views a tick":                {2, 3, 1000},
		"the chain stands":                {0, 5, 1000},
		"one view a tick":                 {1, 5, 1000},
		"more waits than a payload holds": {1, 1, 100},
	} {
		t.Run(name, func(t *testing.T) {
			p := testPool()
			tx := numbered(0, 1, 10, false)[0]
			if err := p.Add(tx, tx.Hash()); err != nil {
				t.Fatal(err)
			}
			for tick := 1; tick <= c.ticks; tick++ {
				if txs, _ := p.Lend(100, 1); len(txs) > 0 {
					t.Fatalf("old after %d ticks, want %d", tick-1, c.ticks)
				}
				if !p.advance(uint64(tick)*c.views, true, c.limit) {
					t.Fatal("nothing waits")
				}
			}
			if txs, _ := p.takeToForward(types.Slot{View: 7}, 100, 1); len(txs) > 0 {
				t.Error("an old transaction is offered to a leader")
			}
			if txs, _ := p.Lend(100, 1); len(txs) != 1 {
				t.Errorf("not old after %d ticks", c.ticks)
			}
		})
	}
}
