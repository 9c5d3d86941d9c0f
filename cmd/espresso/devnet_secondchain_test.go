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
	if !testsize.Full() {
		t.Skip("this scenario waits for several epochs; set TEST_SIZE=full")
	}
	t.Parallel()
	out := &events{}
	cfg := testDevnet(func(c *devnet.Config) {
		c.SecondChain, c.Epoch, c.BlockTime, c.For = true, 0, time.Second, time.Second
	})
	if err := liveDevnet(t.Context(), cfg, out); err != nil {
		t.Fatal(err)
	}
	proof, status := out.last(t, "second_chain_proof"), out.last(t, "second_chain_status")
	if status["height"].(float64) < proof["height"].(float64) || status["ethereum_height"].(float64) == 0 ||
		status["gain_eth"] == "0" {
		t.Errorf("the proof %v and the status %v", proof, status)
	}
}
