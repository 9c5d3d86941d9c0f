package beaconchain

import (
	"crypto/sha256"
	"encoding/binary"
	"math/bits"
)

// Root is a node of an SSZ Merkle tree.
type Root = [32]byte

// zeros holds the root of an empty tree of each depth.
var zeros = func() (z [64]Root) {
	for k := range 63 {
		z[k+1] = hashPair(z[k], z[k])
	}
	return z
}()

func hashPair(a, b Root) Root {
	var both [64]byte
	copy(both[:], a[:])
	copy(both[32:], b[:])
	return sha256.Sum256(both[:])
}

// merkleize returns the root of a tree with the given leaves and depth, and the Merkle branch of each index, from the
// bottom up.
func merkleize(level []Root, depth int, indices ...int) (Root, [][]Root) {
	branches := make([][]Root, len(indices))
	for height := range depth {
		at := func(k int) Root {
			if k < len(level) {
				return level[k]
			}
			return zeros[height]
		}
		for k, i := range indices {
			branches[k] = append(branches[k], at(i>>height^1))
		}
		next := make([]Root, (len(level)+1)/2)
		for k := range next {
			next[k] = hashPair(level[2*k], at(2*k+1))
		}
		level = next
	}
	if len(level) == 0 {
		return zeros[depth], branches
	}
	return level[0], branches
}

// depthOf returns the depth of the smallest tree that holds the given number of leaves.
func depthOf(leaves uint64) int { return bits.Len64(max(leaves, 1) - 1) }

// chunks packs bytes into leaves.
func chunks(raw []byte) []Root {
	out := make([]Root, (len(raw)+31)/32)
	for k := range out {
		copy(out[k][:], raw[32*k:])
	}
	return out
}

func lengthRoot(n int) (r Root) {
	binary.LittleEndian.PutUint64(r[:], uint64(n))
	return r
}

func uintRoot(n uint64) (r Root) {
	binary.LittleEndian.PutUint64(r[:], n)
	return r
}

// flatten concatenates a Merkle branch into the format that the contracts take.
func flatten(branch []Root) (out []byte) {
	for _, r := range branch {
		out = append(out, r[:]...)
	}
	return out
}
