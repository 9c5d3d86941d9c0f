package store

import (
	"math/rand/v2"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// The heights of the second segment enclose those of the first one, and the last two blocks are in no segment.
func TestIndexKeepsBlocksThatWereAddedOutOfOrder(t *testing.T) {
	dir, random := t.TempDir(), rand.NewChaCha8([32]byte{})
	s, sample := openDir(t, dir), map[types.Height]types.Hash{}
	for _, block := range [][2]int{{50, 1 << 17}, {49, 1}, {60, 1 << 17}, {48, 1}, {55, 1}} {
		h, txs := types.Height(block[0]), make([]Tx, block[1])
		for i := range txs {
			_, _ = random.Read(txs[i].Hash[:])
		}
		must(t, s.PutTransactions(h, txs))
		sample[h] = txs[0].Hash
	}
	closeStore(t, s)
	s = openDir(t, dir)
	defer closeStore(t, s)
	for h, tx := range sample {
		if at, err := s.Transaction(tx); err != nil || at.Height != h {
			t.Errorf("the transaction of height %d is at %+v: %v", h, at, err)
		}
	}
	if s.repairs.total.Load() > 0 {
		t.Error("the index was rebuilt")
	}
}
