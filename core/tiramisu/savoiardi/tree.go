package savoiardi

import (
	"fmt"
	"math/bits"

	"github.com/espresso-avs/espresso/core/types"
)

// up replaces a level of a tree by the one above it, in place, once the hasher is flushed. An odd last node is promoted
// unchanged.
func (h *hasher) up(level []types.Hash) []types.Hash { return h.upTo(level, level) }

// upTo is up into other memory.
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

// root is the root over leaves, which it consumes. There is at least one.
func (h *hasher) root(leaves []types.Hash) types.Hash {
	for len(leaves) > 1 {
		leaves = h.up(leaves)
		h.flush()
	}
	return leaves[0]
}

// forest puts the roots of equal trees, whose leaves stand one tree after the other, into dst, level by level over all
// of them. It consumes leaves.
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

// tree keeps all levels, the leaves first, so that many ranges can be proven without hashing again.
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

// prove appends the nodes that join the leaves [lo, hi) to the root: bottom up, at every level the left one before the
// right one.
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

// proofLen is the exact number of nodes that prove gives for the leaves [lo, hi) of n.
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

// join is the root over n leaves of which nodes stand at lo and the proof holds the rest. It consumes nodes and takes
// exactly proofLen(n, lo, lo+len(nodes)) hashes from the proof, whose length the caller has checked; it returns what is
// left of it.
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

// ShardTreeRoot is the root over the roots of all shards.
func ShardTreeRoot(c Code, roots []types.Hash) (types.Hash, error) {
	if c.N < 1 || len(roots) != c.N {
		return types.Hash{}, fmt.Errorf("%w: %d shard roots, want %d", ErrLength, len(roots), c.N)
	}
	var h hasher
	return h.root(append([]types.Hash(nil), roots...)), nil
}
