package proposer

import (
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

func TestPoolBatchesExpiredTransactionsAgainOnlyAfterReadingTheirEpochs(t *testing.T) {
	p, txs := testPool(), numbered(0, 3, 100, false)
	hashes := payload.Hashes(txs)
	p.setRoute(routeBatch)
	p.Restore(txs[0])
	p.Restore(txs[1])
	p.Lend(1000, 10)
	p.Requeue(5, hashes, txs) // The last transaction is from another operator's batch.
	p.SettleSlots(hashes[:1], types.Rank{Epoch: 4})
	if _, got := p.Lend(1000, 10); len(got) > 0 {
		t.Fatalf("%d transactions that may be final were batched again", len(got))
	}
	p.SettleSlots(nil, types.Rank{Epoch: 5})
	if _, got := p.Lend(1000, 10); !slices.Equal(got, hashes[1:]) {
		t.Errorf("got %v, want the two transactions that were not ordered", got)
	}
}
