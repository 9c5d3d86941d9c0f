package operatortest

import (
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/store"
)

// DecideAcrossL1Jump stores three blocks. The second has a payload, and the third names an L1 block that is 90 later.
func DecideAcrossL1Jump(t *testing.T, disk *store.Store, stepMs uint64) {
	t.Helper()
	tree, parent := types.EmptyTree(), types.Hash{}
	for h, l1 := range []uint64{10, 10, 100} {
		b := &types.Block{Words: types.Words{Height: types.Height(h), Parent: parent,
			Header: types.Header{L1: types.L1Ref{Number: l1}, TimestampMs: uint64(h) * stepMs}}}
		if h == 1 {
			b.Header.Payload, b.Header.PayloadSize, b.Namespaces = types.Hash{1}, 5,
				[]types.Namespace{{ID: 1, End: 5, Count: 1}}
		}
		parent = b.Hash()
		tree = tree.Append(parent)
		if err := disk.Decide([]store.Decided{{Block: b, Hash: parent, Tree: tree}}, nil, types.QC{}); err != nil {
			t.Fatal(err)
		}
	}
}
