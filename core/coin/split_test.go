package coin_test

import (
	"math/rand/v2"
	"testing"

	"github.com/espresso-avs/espresso/core/coin"
	"github.com/espresso-avs/espresso/core/types"
)

// One third of the stake must never suffice for the coin (secrecy), and more than two thirds must always suffice
// (liveness). The test checks every subset of small committees.
func TestSplitPreservesStakeThresholds(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1)) // A fixed seed makes failures reproducible.
	most := 0.0
	for range 400 {
		weights := make([]types.Weight, 1+rng.IntN(12))
		var total types.Weight
		for i := range weights {
			weights[i] = types.Weight(1 + rng.Uint64N(1<<rng.IntN(60)))
			total += weights[i]
		}
		s := coin.NewSplit(weights)
		most = max(most, float64(s.Total)/float64(len(weights)))
		for set := range 1 << len(weights) {
			var signers types.Bitmap
			var w types.Weight
			for i := range weights {
				if set>>i&1 == 1 {
					signers, w = signers.With(types.OperatorIndex(i)), w+weights[i]
				}
			}
			if 3*w < total && s.Enough(signers) {
				t.Fatalf("%v: %v toss with less than a third", weights, signers)
			}
			if 3*(total-w) < total && !s.Enough(signers) {
				t.Fatalf("%v: %v cannot toss", weights, signers)
			}
		}
	}
	t.Logf("at most %.1f shares an operator", most)
}

func TestSplitGivesEqualOperatorsOneShare(t *testing.T) {
	for _, n := range []int{1, 2, 3, 4, 7, 16, 100, types.MaxOperators} {
		weights := make([]types.Weight, n)
		for i := range weights {
			weights[i] = 32_000_000_000
		}
		if s := coin.NewSplit(weights); s.Total != n || s.Need > n/3+1 {
			t.Errorf("n=%d: %d shares, %d make the coin", n, s.Total, s.Need)
		}
	}
}

// The number of shares must stay small even if the stake is very unequal.
func TestSplitsOfLargeTablesAreSmall(t *testing.T) {
	rng := rand.New(rand.NewPCG(2, 2)) // A fixed seed makes failures reproducible.
	weights := make([]types.Weight, types.MaxOperators)
	for i := range weights {
		weights[i] = types.Weight(1 + rng.Uint64N(1<<(20+rng.IntN(30))))
	}
	if s := coin.NewSplit(weights); s.Total > 3*len(weights) {
		t.Fatalf("%d shares for %d operators", s.Total, len(weights))
	} else {
		t.Logf("%d shares for %d operators, %d make the coin", s.Total, len(weights), s.Need)
	}
}
