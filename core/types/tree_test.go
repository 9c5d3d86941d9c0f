package types_test

import (
	"reflect"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// oracle is RFC 9162's recursive definition of the Merkle tree hash.
func oracle(leaves []types.Hash) types.Hash {
	switch n := len(leaves); n {
	case 0:
		return types.Keccak()
	case 1:
		return types.LeafHash(leaves[0][:])
	default:
		k := 1
		for 2*k < n {
			k *= 2
		}
		return types.NodeHash(oracle(leaves[:k]), oracle(leaves[k:]))
	}
}

func TestTreeMatchesRFC9162(t *testing.T) {
	type key struct {
		level int
		place uint64
	}
	nodes := map[key]types.Hash{}
	tree := types.EmptyTree()
	var leaves []types.Hash
	for n := range uint64(70) {
		if tree.Root() != oracle(leaves) || tree.Size() != n {
			t.Fatalf("size %d: root differs", n)
		}
		r := types.NewReader(types.EncodeTree(tree))
		if back := r.Tree(); r.Finish() != nil || back.Root() != tree.Root() {
			t.Fatalf("size %d: frontier changed on the way", n)
		}
		for i := range leaves {
			proof := types.TreeProof(leaves, uint64(i))
			if kept, err := types.TreePath(n, uint64(i), func(level int, place uint64) (types.Hash, error) {
				return nodes[key{level, place}], nil
			}); err != nil || !slices.Equal(kept, proof) {
				t.Fatalf("size %d: leaf %d has another path in the kept subtrees", n, i)
			}
			if !types.VerifyTree(tree.Root(), n, uint64(i), leaves[i], proof) {
				t.Fatalf("size %d: leaf %d not proven", n, i)
			}
			if types.VerifyTree(tree.Root(), n, uint64(i), types.Hash{0xff}, proof) {
				t.Fatalf("size %d: a foreign leaf proven at %d", n, i)
			}
			if n > 1 && types.VerifyTree(tree.Root(), n, (uint64(i)+1)%n, leaves[i], proof) {
				t.Fatalf("size %d: leaf %d proven elsewhere", n, i)
			}
		}
		leaf := types.Keccak([]byte{byte(n)})
		for level, node := range tree.Completes(leaf) {
			nodes[key{level, n >> level}] = node
		}
		next := tree.Append(leaf)
		if n > 0 && !reflect.DeepEqual(tree.Root(), oracle(leaves)) {
			t.Fatal("Append changed its receiver")
		}
		tree, leaves = next, append(leaves, leaf)
	}
}

func TestBitmapIsCanonical(t *testing.T) {
	b := types.NewBitmap(9, 3, 3)
	if b.Count() != 2 || !b.Has(9) || b.Has(8) || b.Max() != 10 {
		t.Fatalf("%v", b)
	}
	if got := b.And(types.NewBitmap(3)); !reflect.DeepEqual(got, types.NewBitmap(3)) {
		t.Fatalf("common members %v", got)
	}
	var members []types.OperatorIndex
	for i := range b.All() {
		members = append(members, i)
	}
	if !reflect.DeepEqual(members, []types.OperatorIndex{3, 9}) {
		t.Fatalf("members %v", members)
	}
}

func TestBitmapSkipsLeadingZerosOfAnyLength(t *testing.T) {
	for i := range types.OperatorIndex(2200) {
		b := types.NewBitmap(i, i+9)
		if got := types.NewBitmap(0).Or(b); b.Count() != 2 || !reflect.DeepEqual(got, types.NewBitmap(0, i, i+9)) {
			t.Fatalf("operators %d and %d: counted %d, and the union with 0 is %v", i, i+9, b.Count(), got)
		}
	}
}
