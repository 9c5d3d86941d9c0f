package calldata

import (
	"math/big"

	"github.com/espresso-avs/espresso/core/types"
)

var (
	// field is the order of BN254's base field, which is 3 mod 4.
	field, _ = new(big.Int).SetString("21888242871839275222246405745257275088696311157297823662689037894645226208583",
		10)
	// root is (field + 1) / 4. Raising a square to this power gives its root that is itself a square.
	root = new(big.Int).Rsh(new(big.Int).Add(field, big.NewInt(1)), 2)
)

// Hint returns precomputed roots for hashing a digest to the BN254 curve. They save the contract one modular
// exponentiation per candidate x, and cannot change the result. For each x that is not on the curve, the hint has a
// square root of -(x^3+3), which exists because -1 is not a square. For the x that is, it has a fourth root of x^3+3.
func Hint(digest types.Hash) []*big.Int {
	x := new(big.Int).SetBytes(digest[:])
	x.Mod(x, field)
	var hint []*big.Int
	for {
		beta := new(big.Int).Exp(x, big.NewInt(3), field)
		beta.Add(beta, big.NewInt(3)).Mod(beta, field)
		y := new(big.Int).Exp(beta, root, field)
		if square(y).Cmp(beta) == 0 {
			return append(hint, new(big.Int).Exp(y, root, field))
		}
		// Because beta is not a square, y is a square root of -beta.
		hint = append(hint, y)
		x.Add(x, big.NewInt(1)).Mod(x, field)
	}
}

func square(y *big.Int) *big.Int {
	s := new(big.Int).Mul(y, y)
	return s.Mod(s, field)
}
