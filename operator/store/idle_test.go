package store

import (
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// An idle chain produces thousands of blocks per hour. Each should take about 400 bytes, half of them hashes and the
// certificate, and leave nothing to prune.
func TestDecideStoresEmptyBlocksCompactly(t *testing.T) {
	s := testStore(t)
	c := chain(1)
	for i := 2; i <= 2_000; i++ {
		parent := c[i-1]
		b := &types.Block{Words: types.Words{Slot: parent.Block.Slot, Height: types.Height(i), Parent: parent.Hash,
			Justify: parent.Block.Slot}, Cert: c[1].Block.Cert}
		b.Slot.View++
		b.Header.Payload, b.Header.TreeRoot = types.Keccak(), parent.Tree.Root()
		first, second := types.Keccak(parent.Hash[:]), types.Keccak(parent.Hash[:1])
		copy(b.Cert.Sig[copy(b.Cert.Sig[:], first[:]):], second[:])
		c = append(c, Decided{Block: b, Hash: b.Hash(), Tree: parent.Tree.Append(b.Hash())})
	}
	decideAll(t, s, c)
	if err := s.db.Flush(); err != nil {
		t.Fatal(err)
	}
	total := s.db.Metrics().Total()
	if each := total.TablesSize / int64(len(c)); each > 450 {
		t.Errorf("a block leaves %d bytes", each)
	}
	if keys, err := s.keys([]byte{kindUse}, after([]byte{kindUser}), 10); err != nil || len(keys) != 2 {
		t.Errorf("%d rows of who needs payloads, %v, want the two of the only one", len(keys), err)
	}
}
