package beaconchain

import (
	"errors"
	"math/bits"
)

// maxShape limits the size of a multiproof request, in bits. Each bit describes one node of the proof's tree.
const maxShape = 1 << 14

// Multiproof returns the nodes for a request to GET /eth/v0/beacon/proof/state/{id}?format=…. It is for development
// chains, and can only prove validators, balances and the roots of the state's fields.
func (s *State) Multiproof(format []byte) ([]Root, error) {
	if s.progressive() {
		return nil, errors.New("multiproofs of Gloas states are not supported")
	}
	given, err := givenIn(format)
	if err != nil {
		return nil, err
	}
	leaves, err := validatorSchema.leaves(s.parts[validatorsField])
	if err != nil {
		return nil, err
	}
	top, registry := levelsOf(s.fields, stateDepth), levelsOf(leaves, validatorDepth)
	balances := levelsOf(chunks(s.parts[balancesField]), balanceDepth)
	out := make([]Root, len(given))
	for k, at := range given {
		depth := bits.Len64(uint64(at)) - 1
		field := int(at>>max(depth-stateDepth, 0)) - 1<<stateDepth
		switch {
		case depth <= stateDepth:
			out[k] = top.node(depth, at)
		case field != validatorsField && field != balancesField:
			return nil, errors.New("only validators and balances can be proven")
		case depth == stateDepth+1 && at&1 == 1:
			out[k] = lengthRoot(len(leaves))
		case field == balancesField:
			out[k] = balances.node(depth-stateDepth-1, at)
		case depth <= stateDepth+1+validatorDepth:
			out[k] = registry.node(depth-stateDepth-1, at)
		default:
			below := depth - stateDepth - 1 - validatorDepth
			i := int(at>>below) & (1<<validatorDepth - 1)
			if i >= len(leaves) || below > 3 {
				return nil, errors.New("there is no such validator")
			}
			v := s.Validator(i)
			fields := v.fields()
			out[k] = levelsOf(fields[:], 3).node(below, at)
		}
	}
	return out, nil
}

// givenIn decodes the tree structure in a multiproof request, and returns the positions of the nodes whose values the
// proof must contain, from left to right.
func givenIn(format []byte) (out []position, err error) {
	bit, wrong := 0, errors.New("format is not a valid multiproof descriptor")
	var visit func(at position)
	visit = func(at position) {
		switch {
		case bit >= min(8*len(format), maxShape) || at >= 1<<62:
			err = wrong
		case format[bit/8]&(0x80>>(bit%8)) != 0:
			bit++
			out = append(out, at)
		default:
			bit++
			visit(2 * at)
			if err == nil {
				visit(2*at + 1)
			}
		}
	}
	if visit(1); err == nil && (bit+7)/8 != len(format) {
		err = wrong
	}
	return out, err
}

// levels holds the levels of a Merkle tree, starting with the leaves. It omits nodes that only cover empty leaves.
type levels [][]Root

func levelsOf(leaves []Root, depth int) levels {
	out := levels{leaves}
	for height := range depth {
		below := out[height]
		next := make([]Root, (len(below)+1)/2)
		for k := range next {
			right := zeros[height]
			if 2*k+1 < len(below) {
				right = below[2*k+1]
			}
			next[k] = hashPair(below[2*k], right)
		}
		out = append(out, next)
	}
	return out
}

// node returns the node that is down levels below the root, on the path that the low bits of at describe.
func (l levels) node(down int, at position) Root {
	height, k := len(l)-1-down, int(at&(1<<down-1))
	if height < 0 || k >= len(l[height]) {
		return zeros[max(height, 0)]
	}
	return l[height][k]
}
