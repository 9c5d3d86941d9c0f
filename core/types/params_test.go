package types_test

import (
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

func TestParamsAssignEveryHeightToOneEpoch(t *testing.T) {
	p := types.DefaultParams()
	p.EpochBlocks = 16
	if err := p.Validate(); err != nil {
		t.Fatal(err)
	}
	for h := types.Height(1); h < 200; h++ {
		e := p.EpochOf(h)
		if h < p.First(e) || h > p.Last(e) || p.Root(e)+5 != p.Last(e) || p.First(e+1) != p.Last(e)+1 {
			t.Fatalf("height %d in epoch %d of %d to %d, root %d", h, e, p.First(e), p.Last(e), p.Root(e))
		}
	}
	if p.EpochOf(0) != 0 || p.Last(0) != 16 || p.Root(0) != 11 {
		t.Fatalf("epoch 0 ends at %d, root %d", p.Last(0), p.Root(0))
	}
}

func TestParamsValidateReportsAllErrors(t *testing.T) {
	bad := types.Params{EpochBlocks: 15, DAPercent: 50, DADraws: 1025, MaxPayload: 1 << 31, BeaconSteps: 1 << 41}
	err := bad.Validate()
	if err == nil {
		t.Fatal("accepted")
	}
	for _, want := range []string{"epoch blocks", "root lag", "beacon steps", "minimum weight", "maximum payload",
		"DA draws", "DA percent"} {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("%q says nothing of %s", err, want)
		}
	}
	large := types.DefaultParams()
	large.EpochBlocks = types.MaxEpochBlocks + 1
	if large.Validate() == nil {
		t.Error("an epoch that no late node can hold")
	}
}

// The expected value is keccak256(abi.encode(bytes32, uint256)).
func TestCoinSeedMatchesABIEncoding(t *testing.T) {
	var words [64]byte
	words[0], words[63] = 7, 9
	if got, want := types.CoinSeed(types.Hash{7}, 9), types.Keccak(words[:]); got != want {
		t.Fatalf("%s, want %s", got, want)
	}
}
