package bls

import (
	"math"
	"math/big"
	"math/rand/v2"
	"testing"

	"github.com/consensys/gnark-crypto/ecc/bn254"
	"github.com/consensys/gnark-crypto/ecc/bn254/fr"

	"github.com/espresso-avs/espresso/core/types"
)

// The scalars of batch verification rely on the curve's endomorphism, which requires the eigenvalue to be a cube root
// of one.
func TestWeightsSplitIntoShortHalves(t *testing.T) {
	cube := new(big.Int).Exp(eigenvalue, big.NewInt(3), fr.Modulus())
	if cube.Cmp(big.NewInt(1)) != 0 {
		t.Fatalf("the eigenvalue's cube is %s", cube)
	}
	p := MapToG1(types.Hash{1})
	var turned bn254.G1Affine
	turned.ScalarMultiplication(&p, eigenvalue)
	if !turned.Y.Equal(&p.Y) || turned.X.Equal(&p.X) {
		t.Fatal("the eigenvalue is not the endomorphism's")
	}
	if w := drawWeight(types.Hash{2}, 1); w.a == w.b || w == drawWeight(types.Hash{2}, 2) {
		t.Fatalf("weight %v", w)
	}
}

// Signers control their points, so the inputs include a repeated point and a point together with its negation.
func TestWeightedSumMatchesLibrary(t *testing.T) {
	p := MapToG1(types.Hash{1})
	points := []bn254.G1Affine{p, *new(bn254.G1Affine).Neg(&p), *new(bn254.G1Affine).Double(&p), MapToG1(types.Hash{2})}
	random := rand.New(rand.NewPCG(1, 2))
	half := func() uint64 { return []uint64{0, 1, 1 << 63, math.MaxUint64, random.Uint64()}[random.IntN(5)] }
	for round := range 2000 {
		var terms []term
		var want bn254.G1Affine
		for range round % 5 {
			w, q := weight{half(), half()}, points[random.IntN(len(points))]
			terms = append(terms, w.of(q))
			r := new(big.Int).SetUint64(w.b)
			want.Add(&want, q.ScalarMultiplication(&q, r.Mul(r, eigenvalue).Add(r, new(big.Int).SetUint64(w.a))))
		}
		if got := weightedSum(terms); !got.Equal(&want) {
			t.Fatalf("round %d: %s, want %s", round, &got, &want)
		}
	}
}
