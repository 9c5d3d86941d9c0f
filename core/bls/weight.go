package bls

import (
	"encoding/binary"
	"math/big"

	"github.com/consensys/gnark-crypto/ecc/bn254"

	"github.com/espresso-avs/espresso/core/types"
)

// eigenvalue is of the curve's cheap endomorphism: (x, y) times it is (cubeRoot·x, y).
var eigenvalue, _ = new(big.Int).SetString("4407920970296243842393367215006156084916469457145843978461", 10)

// cubeRoot of one; the generator's x is 1.
var cubeRoot = new(bn254.G1Affine).ScalarMultiplicationBase(eigenvalue).X

// weight is a + b·eigenvalue: 2^128 different numbers, since no combination of the two that is this short is zero, at
// half of the doublings that a number of 128 bits would take.
type weight struct{ a, b uint64 }

func drawWeight(seed types.Hash, i int) weight {
	h := draw(seed, i)
	return weight{binary.BigEndian.Uint64(h[:8]), binary.BigEndian.Uint64(h[8:])}
}

// term is a point with its weight.
type term struct {
	weight
	times [3]bn254.G1Affine // 1, eigenvalue, and their sum, which is −eigenvalue²
}

func (w weight) of(p bn254.G1Affine) term {
	t := term{w, [3]bn254.G1Affine{p, p, p}}
	t.times[1].X.Mul(&p.X, &cubeRoot)
	t.times[2].X.Mul(&t.times[1].X, &cubeRoot)
	t.times[2].Y.Neg(&p.Y)
	return t
}

// weightedSum shares the doublings among all terms (Straus 1964). Its time depends on the weights, which are public.
func weightedSum(terms []term) (out bn254.G1Affine) {
	var sum bn254.G1Jac
	sum.FromAffine(&out)
	for bit := 63; bit >= 0; bit-- {
		if !sum.Z.IsZero() {
			sum.DoubleAssign()
		}
		for i := range terms {
			t := &terms[i]
			if digit := t.a>>bit&1 + 2*(t.b>>bit&1); digit > 0 {
				sum.AddMixed(&t.times[digit-1])
			}
		}
	}
	out.FromJacobian(&sum)
	return out
}
