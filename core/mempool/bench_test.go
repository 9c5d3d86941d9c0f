package mempool

import (
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// BenchmarkThroughPool measures the lifecycle of one transaction: it is added, taken for a 1 MiB block, finalized and
// forgotten. It uses 512-byte transactions from 16 rollups.
func BenchmarkThroughPool(b *testing.B) {
	p := New(DefaultLimits())
	view := 0
	drain := func() {
		view++
		txs := p.Take(slot(view), 1<<20)
		p.Drop(hashes(txs))
		p.ReturnUndecided(slot(view).Rank())
	}
	b.SetBytes(512)
	b.ReportAllocs()
	for i := range b.N {
		if _, err := p.Add(tx(types.NamespaceID(i%16), i, 512)); err != nil {
			b.Fatal(err)
		}
		if i%2000 == 1999 {
			drain()
		}
	}
}
