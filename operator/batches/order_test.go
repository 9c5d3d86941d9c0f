package batches

import (
	"testing"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
)

// lateChain is a Chain that finds no transactions, and runs a function during each lookup.
type lateChain func()

func (meanwhile lateChain) Decided([]types.Hash) ([]types.Hash, error) {
	meanwhile()
	return nil, nil
}

func TestOrderedHandlesConcurrentFinalization(t *testing.T) {
	block, txs := types.Hash{1}, []types.Hash{{2}, {3}} // two transactions, although the pool caches only one
	x, err := New(Config{Dir: t.TempDir(), Decided: 1}, 1)
	must(t, err)
	x.cfg.Chain = lateChain(func() { must(t, x.NoteDecided(block, txs)) })
	x.NoteBlock(block, batch.Tags(txs))
	if got, err := x.Ordered([]types.Hash{block}, txs); err != nil || !got[0] || !got[1] {
		t.Errorf("ordered: %v, %v", got, err)
	}
}
