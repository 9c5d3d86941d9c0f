package bls

import (
	"encoding/binary"
	"math/big"

	"github.com/consensys/gnark-crypto/ecc/bn254"

	"github.com/espresso-avs/espresso/core/types"
)

// eigenvalue is the eigenvalue of the curve's efficient endomorphism. Multiplying (x, y) by it gives (cubeRoot·x, y).
var eigenvalue, _ = new(big.Int).SetString("4407920970296243842393367215006156084916469457145843978461", 10)

// cubeRoot is a cube root of one in the base field. It can be read off directly because the generator's x is 1.
var cubeRoot = new(bn254.G1Affine).ScalarMultiplicationBase(eigenvalue).X

// weight is a signature's coefficient in a batch verification, the scalar a + b·eigenvalue. It takes 2^128 distinct
// values, because no nontrivial combination with such small coefficients is zero. Multiplying by it needs half as many
// doublings as multiplying by a 128-bit scalar.
type weight struct{ a, b uint64 }

func drawWeight(seed types.Hash, i int) weight {
	h := draw(seed, i)
	return weight{binary.BigEndian.Uint64(h[:8]), binary.BigEndian.Uint64(h[8:])}
}

// term is a curve point with the scalar by which weightedSum multiplies it.
type term struct {
	weight
	times [3]bn254.G1Affine // The point times 1, eigenvalue, and 1+eigenvalue = −eigenvalue².
}

func (w weight) of(p bn254.G1Affine) term {
	t := term{w, [3]bn254.G1Affine{p, p, p}}
	t.times[1].X.Mul(&p.X, &cubeRoot)
	t.times[2].X.Mul(&t.times[1].X, &cubeRoot)
	t.times[2].Y.Neg(&p.Y)
	return t
}

// weightedSum returns the sum of the terms and shares the doublings among them (Straus 1964). It is not constant-time,
// which is safe because the weights are public.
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
