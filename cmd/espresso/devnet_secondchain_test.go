package main

import (
	"testing"
	"time"

	"github.com/espresso-avs/espresso/internal/app/devnet"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// The devnet itself checks that the contract returns the submitted transaction, that the stake tables on both chains
// are equal, and that the aggregator has lost no ETH.
func TestDevnetVerifiesANamespaceOnASecondChain(t *testing.T) {
	testsize.FullOnly(t)
	t.Parallel()
	out := &events{}
	runDevnet(t, out, func(c *devnet.Config) {
		c.Operators, c.SecondChain, c.Epoch, c.BlockTime, c.For = 2, true, 0, time.Second, time.Second
	})
	proof, status := out.last(t, "second_chain_proof"), out.last(t, "second_chain_status")
	if status["height"].(float64) < proof["height"].(float64) || status["ethereum_height"].(float64) == 0 ||
		status["gain_eth"] == "0" {
		t.Errorf("the proof %v and the status %v", proof, status)
	}
}
