package committee

import (
	"encoding/binary"

	"github.com/espresso-avs/espresso/core/types"
)

// Leaf returns the packed Merkle leaf of a member: index (4 bytes), operator (20), weight (8) and G1 key (64).
func Leaf(i types.OperatorIndex, m *Member) []byte {
	b := make([]byte, 0, 4+20+8+64)
	b = binary.BigEndian.AppendUint32(b, uint32(i))
	b = append(b, m.Operator[:]...)
	b = binary.BigEndian.AppendUint64(b, uint64(m.Weight))
	g1 := m.Key.G1()
	return append(b, g1[:]...)
}

// merkle returns all levels of the Merkle tree, leaves first. The leaves are padded with zero hashes to a power of two.
func merkle(members []Member) [][]types.Hash {
	width := 1
	for width < len(members) {
		width *= 2
	}
	level := make([]types.Hash, width)
	for i := range members {
		level[i] = types.LeafHash(Leaf(types.OperatorIndex(i), &members[i]))
	}
	tree := [][]types.Hash{level}
	for len(level) > 1 {
		up := make([]types.Hash, len(level)/2)
		for i := range up {
			up[i] = types.NodeHash(level[2*i], level[2*i+1])
		}
		tree, level = append(tree, up), up
	}
	return tree
}

// Root returns the Merkle root over the members' leaves.
func (c *Committee) Root() types.Hash { return c.tree[len(c.tree)-1][0] }

// Commitment returns the hash that headers contain: keccak256(abi.encode(root, n, total, aggregate G1 x, y)).
func (c *Committee) Commitment() types.Hash {
	var words [5 * 32]byte
	root, g1 := c.Root(), c.key.G1()
	copy(words[:], root[:])
	binary.BigEndian.PutUint64(words[56:], uint64(len(c.members)))
	binary.BigEndian.PutUint64(words[88:], uint64(c.total))
	copy(words[96:], g1[:])
	return types.Keccak(words[:])
}

// MultiProof returns a Merkle proof for several members at once. The indexes must be strictly ascending and less than
// N. The proof lists the siblings that the verifier cannot compute, level by level starting at the leaves, and in
// ascending order within a level.
func (c *Committee) MultiProof(indexes []types.OperatorIndex) []types.Hash {
	known := make([]int, len(indexes))
	for i, x := range indexes {
		known[i] = int(x)
	}
	var proof []types.Hash
	for _, level := range c.tree[:len(c.tree)-1] {
		var up []int
		for i := 0; i < len(known); i++ {
			if known[i]%2 == 0 && i+1 < len(known) && known[i+1] == known[i]+1 {
				i++
			} else {
				proof = append(proof, level[known[i]^1])
			}
			up = append(up, known[i]/2)
		}
		known = up
	}
	return proof
}
