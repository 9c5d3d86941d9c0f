package restaking

import (
	"math/big"
	"slices"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/crypto"
)

// Distribution is what everybody has earned until a day, as EigenLayer publishes it, and the Merkle tree over it whose
// root is on the chain.
type Distribution struct {
	earners []earner // ascending
	layers  [][]common.Hash
}

type earner struct {
	address common.Address
	tokens  []earning // ascending
	layers  [][]common.Hash
}

type earning struct {
	token  common.Address
	amount *big.Int
}

// The first byte of a leaf keeps earners and tokens apart.
const earnerLeaf, tokenLeaf = 0, 1

func distribution(all map[common.Address]map[common.Address]*big.Int) *Distribution {
	d := new(Distribution)
	for address, tokens := range all {
		e := earner{address: address}
		for token, amount := range tokens {
			e.tokens = append(e.tokens, earning{token, amount})
		}
		slices.SortFunc(e.tokens, func(a, b earning) int { return a.token.Cmp(b.token) })
		var leaves []common.Hash
		for _, t := range e.tokens {
			amount := common.BigToHash(t.amount)
			leaves = append(leaves, crypto.Keccak256Hash([]byte{tokenLeaf}, t.token[:], amount[:]))
		}
		e.layers = merkle(leaves)
		d.earners = append(d.earners, e)
	}
	slices.SortFunc(d.earners, func(a, b earner) int { return a.address.Cmp(b.address) })
	var leaves []common.Hash
	for _, e := range d.earners {
		leaves = append(leaves, crypto.Keccak256Hash([]byte{earnerLeaf}, e.address[:], root(e.layers).Bytes()))
	}
	d.layers = merkle(leaves)
	return d
}

// Root is what the RewardsCoordinator has of this distribution.
func (d *Distribution) Root() common.Hash { return root(d.layers) }

func (d *Distribution) find(address common.Address) (int, bool) {
	return slices.BinarySearchFunc(d.earners, address, func(e earner, a common.Address) int { return e.address.Cmp(a) })
}

// merkle makes all layers of a tree, leaves first, filled up to a power of two with zeros.
func merkle(leaves []common.Hash) [][]common.Hash {
	for len(leaves)&(len(leaves)-1) != 0 {
		leaves = append(leaves, common.Hash{})
	}
	layers := [][]common.Hash{leaves}
	for len(leaves) > 1 {
		above := make([]common.Hash, len(leaves)/2)
		for i := range above {
			above[i] = crypto.Keccak256Hash(leaves[2*i][:], leaves[2*i+1][:])
		}
		layers, leaves = append(layers, above), above
	}
	return layers
}

func root(layers [][]common.Hash) common.Hash { return layers[len(layers)-1][0] }

// branch proves a leaf: its siblings from the bottom to the top.
func branch(layers [][]common.Hash, leaf int) []byte {
	proof := []byte{}
	for _, layer := range layers[:len(layers)-1] {
		proof = append(proof, layer[leaf^1][:]...)
		leaf /= 2
	}
	return proof
}
