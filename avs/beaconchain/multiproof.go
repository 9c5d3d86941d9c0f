package beaconchain

import (
	"errors"
	"fmt"
	"slices"
)

// A multiproof is a set of Merkle tree nodes that is enough to compute the root. Its shape is a list of bits in
// depth-first order. A 0 is an inner node whose two children follow, and a 1 is a node whose value is given (EIP-8364).

// position is the generalized index of a node. The root is 1, and the children of k are 2k and 2k+1.
type position uint64

// shapeOf returns the shape (the tree structure, as bits in depth-first order) of the smallest multiproof that contains
// the wanted nodes. None of them may be an ancestor of another.
func shapeOf(wanted []position) (shape []bool) {
	above := map[position]bool{}
	for _, at := range wanted {
		for at >>= 1; at > 0 && !above[at]; at >>= 1 {
			above[at] = true
		}
	}
	var visit func(at position)
	visit = func(at position) {
		shape = append(shape, !above[at])
		if above[at] {
			visit(2 * at)
			visit(2*at + 1)
		}
	}
	visit(1)
	return shape
}

// pack encodes the bits that describe a multiproof's tree structure for the beacon node API, starting with the most
// significant bit of each byte.
func pack(shape []bool) []byte {
	out := make([]byte, (len(shape)+7)/8)
	for i, given := range shape {
		if given {
			out[i/8] |= 0x80 >> (i % 8)
		}
	}
	return out
}

// partialTree holds the nodes of a multiproof and all nodes that can be computed from them.
type partialTree map[position]Root

var errMultiproof = errors.New("the beacon node's proof does not match the request")

// newPartialTree computes a Merkle tree up to its root from a multiproof, which consists of the tree's structure
// (shape) and the values of the given nodes.
func newPartialTree(shape []bool, given []Root) (partialTree, error) {
	if len(shape) != 2*len(given)-1 {
		return nil, fmt.Errorf("%w: %d nodes for %d bits", errMultiproof, len(given), len(shape))
	}
	tree := partialTree{}
	var fill func(at position) Root
	fill = func(at position) Root {
		var node Root
		if shape[0] {
			node, given, shape = given[0], given[1:], shape[1:]
		} else {
			shape = shape[1:]
			left := fill(2 * at)
			node = hashPair(left, fill(2*at+1))
		}
		tree[at] = node
		return node
	}
	fill(1)
	return tree, nil
}

// branch returns the siblings on the path from a node up to its ancestor to, from the bottom up.
func (t partialTree) branch(from, to position) (out []Root) {
	for ; from > to; from >>= 1 {
		out = append(out, t[from^1])
	}
	return out
}

// These functions return positions in a state's tree. An SSZ list has its elements in the left subtree, and its length
// in the right one.
func fieldAt(field int) position   { return 1<<stateDepth + position(field) }
func validatorAt(i int) position   { return fieldAt(validatorsField)*2<<validatorDepth + position(i) }
func balanceAt(i int) position     { return fieldAt(balancesField)*2<<balanceDepth + position(i/4) }
func leafAt(i, field int) position { return validatorAt(i)*8 + position(field) }

// positionsOf returns the nodes of a state's Merkle tree that are needed to prove the validators' fields and balances.
func positionsOf(validators []int) (out []position) {
	for _, i := range validators {
		for field := range 8 {
			out = append(out, leafAt(i, field))
		}
		out = append(out, balanceAt(i))
	}
	slices.Sort(out)
	return slices.Compact(out) // Four validators share one leaf of balances.
}
