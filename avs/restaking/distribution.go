package restaking

import (
	"math/big"
	"slices"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/crypto"
)

// Distribution holds the cumulative earnings of all earners up to a day, as EigenLayer publishes them, and the Merkle
// tree whose root is on chain.
type Distribution struct {
	earners []earner // Sorted by address.
	layers  [][]common.Hash
}

type earner struct {
	address common.Address
	tokens  []earning // Sorted by token address.
	layers  [][]common.Hash
}

type earning struct {
	token  common.Address
	amount *big.Int
}

// The first byte of a leaf distinguishes earner leaves from token leaves.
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

// Root returns the distribution's Merkle root, as it is stored in RewardsCoordinator.
func (d *Distribution) Root() common.Hash { return root(d.layers) }

func (d *Distribution) find(address common.Address) (int, bool) {
	return slices.BinarySearchFunc(d.earners, address, func(e earner, a common.Address) int { return e.address.Cmp(a) })
}

// merkle returns all layers of a Merkle tree, starting with the leaves, which it pads with zeros to a power of two.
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

// branch returns the Merkle proof of a leaf, which is its siblings from the bottom up.
func branch(layers [][]common.Hash, leaf int) []byte {
	proof := []byte{}
	for _, layer := range layers[:len(layers)-1] {
		proof = append(proof, layer[leaf^1][:]...)
		leaf /= 2
	}
	return proof
}
