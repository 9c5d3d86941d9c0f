package steward

import (
	"math/big"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

func TestDivideSplitsBySignedWeight(t *testing.T) {
	a, b, c := types.Address{1}, types.Address{2}, types.Address{3}
	parts := Divide(big.NewInt(100), map[types.Address]uint64{c: 2, a: 1, b: 0})
	if len(parts) != 2 || types.Address(parts[0].Operator) != a || parts[0].Amount.Int64() != 33 ||
		parts[1].Amount.Int64() != 66 {
		t.Fatalf("divided into %+v", parts)
	}
	if parts := Divide(big.NewInt(100), map[types.Address]uint64{a: 0}); len(parts) != 0 {
		t.Fatalf("nobody signed: %+v", parts)
	}
}
