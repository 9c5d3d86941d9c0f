package savoiardi

import (
	"fmt"
	"math/bits"

	"github.com/espresso-avs/espresso/core/types"
)

// up computes the next level of a tree in place. The result is valid after the hasher is flushed. An odd last node
// moves up unchanged.
func (h *hasher) up(level []types.Hash) []types.Hash { return h.upTo(level, level) }

// upTo is like up, but writes the result to above.
func (h *hasher) upTo(above, level []types.Hash) []types.Hash {
	pairs := len(level) / 2
	for i := range pairs {
		h.node(&above[i], &level[2*i], &level[2*i+1])
	}
	if len(level)%2 == 1 {
		above[pairs] = level[len(level)-1]
		pairs++
	}
	return above[:pairs]
}

// root returns the Merkle root of one or more leaves. It overwrites leaves.
func (h *hasher) root(leaves []types.Hash) types.Hash {
	for len(leaves) > 1 {
		leaves = h.up(leaves)
		h.flush()
	}
	return leaves[0]
}

// forest writes the roots of len(dst) trees of equal size to dst. leaves holds the leaves of each tree in turn, and is
// overwritten. The trees are hashed together, level by level.
func (h *hasher) forest(dst, leaves []types.Hash) {
	count := len(leaves) / max(len(dst), 1)
	for n := count; n > 1; n = (n + 1) / 2 {
		for i := range dst {
			h.up(leaves[i*count : i*count+n])
		}
		h.flush()
	}
	for i := range dst {
		dst[i] = leaves[i*count]
	}
}

// tree holds all levels of a Merkle tree, leaves first, so that proofs need no further hashing.
type tree [][]types.Hash

func (h *hasher) tree(leaves []types.Hash) tree {
	t := append(make(tree, 0, bits.Len(uint(len(leaves)))+1), leaves)
	for len(leaves) > 1 {
		leaves = h.upTo(make([]types.Hash, (len(leaves)+1)/2), leaves)
		h.flush()
		t = append(t, leaves)
	}
	return t
}

func (t tree) root() types.Hash { return t[len(t)-1][0] }

// prove appends the nodes that connect the leaves [lo, hi) to the root. They are ordered from the bottom up, and left
// before right within a level.
func (t tree) prove(dst []types.Hash, lo, hi int) []types.Hash {
	for _, level := range t[:len(t)-1] {
		if lo&1 == 1 {
			dst = append(dst, level[lo-1])
		}
		if hi&1 == 1 && hi < len(level) {
			dst = append(dst, level[hi])
		}
		lo, hi = lo/2, (hi+1)/2
	}
	return dst
}

// proofLen returns the number of nodes that prove appends for the leaves [lo, hi) in a tree with n leaves.
func proofLen(n, lo, hi int) int {
	count := 0
	for ; n > 1; n = (n + 1) / 2 {
		if lo&1 == 1 {
			count++
		}
		if hi&1 == 1 && hi < n {
			count++
		}
		lo, hi = lo/2, (hi+1)/2
	}
	return count
}

// join computes the root of a tree with n leaves from the leaves in nodes, which start at index lo, and a proof. It
// overwrites nodes, and returns the root and the unused part of the proof. The caller must check that the proof has at
// least proofLen(n, lo, lo+len(nodes)) hashes.
func (h *hasher) join(n, lo int, nodes, proof []types.Hash) (types.Hash, []types.Hash) {
	for ; n > 1; n = (n + 1) / 2 {
		out, i := 0, 0
		if lo&1 == 1 {
			h.node(&nodes[0], &proof[0], &nodes[0])
			proof, out, i = proof[1:], 1, 1
		}
		for ; i+1 < len(nodes); i, out = i+2, out+1 {
			h.node(&nodes[out], &nodes[i], &nodes[i+1])
		}
		if i < len(nodes) {
			if lo+i+1 < n {
				h.node(&nodes[out], &nodes[i], &proof[0])
				proof = proof[1:]
			} else {
				nodes[out] = nodes[i]
			}
			out++
		}
		h.flush()
		nodes, lo = nodes[:out], lo/2
	}
	return nodes[0], proof
}

// ShardTreeRoot returns the Merkle root over the roots of all shards.
func ShardTreeRoot(c Code, roots []types.Hash) (types.Hash, error) {
	if c.N < 1 || len(roots) != c.N {
		return types.Hash{}, fmt.Errorf("%w: %d shard roots, want %d", ErrLength, len(roots), c.N)
	}
	var h hasher
	return h.root(append([]types.Hash(nil), roots...)), nil
}
