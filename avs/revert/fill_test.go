package revert

import (
	"math/big"
	"testing"
)

func TestFillConvertsWeiToETH(t *testing.T) {
	got := fill("{0:eth}, {1:eth}, {2:eth}, {0}", []any{big.NewInt(5e17), big.NewInt(2e18), new(big.Int)})
	if want := "0.5 ETH, 2 ETH, 0 ETH, 500000000000000000"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
