package types

import (
	"math/bits"
	"slices"
)

// Tree is the frontier of the block tree, an append-only Merkle tree over the hashes of all blocks. It follows RFC
// 9162, section 2.1, with keccak256 and the prefixes 0x00 (leaf) and 0x01 (node). The block at height h is leaf h. A
// Tree is immutable, and Append returns a new one.
type Tree struct {
	size  uint64
	peaks []Hash // Roots of the perfect subtrees, largest first.
}

// EmptyTree returns a tree without leaves. Its root is the keccak256 hash of the empty string.
func EmptyTree() Tree { return Tree{} }

// Size returns the number of leaves.
func (t Tree) Size() uint64 { return t.size }

// Append returns the tree with the next block's hash added.
func (t Tree) Append(block Hash) Tree {
	done := t.Completes(block)
	left := len(t.peaks) - len(done) + 1
	return Tree{t.size + 1, append(append(make([]Hash, 0, left+1), t.peaks[:left]...), done[len(done)-1])}
}

// Completes returns the nodes that appending block would complete: its leaf, followed by the root of each perfect
// subtree that ends at that leaf. Callers store them by level and position for use by TreePath.
func (t Tree) Completes(block Hash) []Hash {
	out := []Hash{LeafHash(block[:])}
	for s, i := t.size, len(t.peaks)-1; s&1 == 1; s, i = s>>1, i-1 {
		out = append(out, NodeHash(t.peaks[i], out[len(out)-1]))
	}
	return out
}

// Root returns the Merkle tree hash as defined in RFC 9162.
func (t Tree) Root() Hash {
	if len(t.peaks) == 0 {
		return Keccak()
	}
	root := t.peaks[len(t.peaks)-1]
	for i := len(t.peaks) - 2; i >= 0; i-- {
		root = NodeHash(t.peaks[i], root)
	}
	return root
}

// EncodeTree returns the canonical encoding of a frontier.
func EncodeTree(t Tree) []byte {
	w := Writer{}
	w.Tree(t)
	return w.Bytes()
}

// Tree appends the frontier of a block tree: its size and the roots of its perfect subtrees.
func (w *Writer) Tree(t Tree) {
	w.U64(t.size)
	for _, p := range t.peaks {
		w.Raw(p[:])
	}
}

// Tree reads the frontier of a block tree: its size and the roots of its perfect subtrees.
func (r *Reader) Tree() Tree {
	t := Tree{size: r.U64()}
	for range bits.OnesCount64(t.size) {
		t.peaks = append(t.peaks, r.Hash())
	}
	return t
}

// LeafHash returns keccak256(0x00 ‖ data).
func LeafHash(data []byte) Hash { return Keccak([]byte{0}, data) }

// NodeHash returns keccak256(0x01 ‖ left ‖ right).
func NodeHash(left, right Hash) Hash { return Keccak([]byte{1}, left[:], right[:]) }

// TreeProof returns the inclusion proof for leaves[index], from the bottom up (RFC 9162, section 2.1.3.1).
func TreeProof(leaves []Hash, index uint64) []Hash {
	if len(leaves) <= 1 {
		return nil
	}
	k := split(uint64(len(leaves)))
	if index < k {
		return append(TreeProof(leaves[:k], index), subtree(leaves[k:]))
	}
	return append(TreeProof(leaves[k:], index-k), subtree(leaves[:k]))
}

// TreePath is like TreeProof, but reads stored subtree roots instead of hashing all size leaves. The node function
// returns the root of the perfect subtree at a level (0 for leaves) and position.
func TreePath(size, index uint64, node func(level int, place uint64) (Hash, error)) ([]Hash, error) {
	var path []Hash
	for first := uint64(0); size > 1; {
		k := split(size)
		sibling, width := first+k, size-k
		if index >= k {
			sibling, width = first, k
		}
		h, err := treeRange(sibling, width, node)
		if err != nil {
			return nil, err
		}
		path = append(path, h)
		if index >= k {
			first, size, index = first+k, size-k, index-k
		} else {
			size = k
		}
	}
	slices.Reverse(path)
	return path, nil
}

// treeRange returns the root over the leaves [first, first+size). first must be a multiple of size rounded up to a
// power of two.
func treeRange(first, size uint64, node func(int, uint64) (Hash, error)) (Hash, error) {
	if level := bits.Len64(size) - 1; size == 1<<level {
		return node(level, first>>level)
	}
	k := split(size)
	left, err := treeRange(first, k, node)
	if err != nil {
		return Hash{}, err
	}
	right, err := treeRange(first+k, size-k, node)
	return NodeHash(left, right), err
}

func subtree(leaves []Hash) Hash {
	t := EmptyTree()
	for _, l := range leaves {
		t = t.Append(l)
	}
	return t.Root()
}

// split returns the largest power of two below n.
func split(n uint64) uint64 { return 1 << (bits.Len64(n-1) - 1) }

// VerifyTree reports whether proof shows that block is the leaf at index in a tree with the given root and size (RFC
// 9162, section 2.1.3.2).
func VerifyTree(root Hash, size, index uint64, block Hash, proof []Hash) bool {
	if index >= size {
		return false
	}
	fn, sn := index, size-1
	node := LeafHash(block[:])
	for _, p := range proof {
		if sn == 0 {
			return false
		}
		if fn&1 == 1 || fn == sn {
			node = NodeHash(p, node)
			for fn&1 == 0 && fn != 0 {
				fn >>= 1
				sn >>= 1
			}
		} else {
			node = NodeHash(node, p)
		}
		fn >>= 1
		sn >>= 1
	}
	return sn == 0 && node == root
}
