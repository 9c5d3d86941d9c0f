package main

import (
	"math/big"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/espresso-avs/espresso/internal/app/bridge"
)

func TestAttestersShowComparesCapsWithStake(t *testing.T) {
	s := &bridge.Status{Balance: new(hexutil.Big), TotalWeight: big.NewInt(8e9), Replaceable: true,
		Warnings: []string{"something is wrong"},
		Attesters: []bridge.AttesterStatus{
			{Weight: 4e9, Cap: 4e9, Stake: &bridge.Stake{Total: 5e9, Own: 1e9}},
			{Weight: 4e9, Cap: 4e9}, // Its stake could not be read.
		},
		Proposal: &bridge.Proposal{Attesters: []common.Address{{1}, {2}}, Caps: []uint64{3e9, 9e9},
			Stakes: []bridge.Stake{{Total: 3e9, Own: 3e9}, {Total: 2e9, Own: 2e9}}},
	}
	text := describeAttesters(s)
	for _, want := range []string{
		"with 50.0% of the weight\n             stake 5 ETH, of which 1 ETH is its own; cap 4 ETH\n",
		"weights    follow the attesters' stake",
		"with 75.0% of the weight\n             stake 2 ETH, of which 2 ETH is its own; cap 9 ETH\n",
		"warning    something is wrong\n",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("the output lacks %q:\n%s", want, text)
		}
	}
	if s.FixedWeights = true; strings.Contains(describeAttesters(s), "follow the attesters' stake") {
		t.Error("a bridge with fixed weights is described as an older one")
	}
}
