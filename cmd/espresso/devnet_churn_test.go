//go:build !race

package main

import (
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/devnet"
)

// One operator joins, one doubles its stake, one signs twice and one leaves. Later stake tables must reflect each
// change, and the light client must have every table. No view may be lost, so the view timeout is long enough for a
// busy machine. The test is too slow for the race detector.
func TestDevnetChurnAppearsInStakeTables(t *testing.T) {
	out := &events{}
	runDevnet(t, out, func(c *devnet.Config) {
		c.Churn, c.Load, c.Epoch, c.Timeout = true, 20, types.MinEpochBlocks, 10*time.Second
		c.BlockTime = time.Second // Faster blocks would need a longer slashable window, which is mined in advance.
	})
	out.last(t, "gap")
	if epochs := out.last(t, "roots")["epochs"].(float64); epochs <= 5 {
		t.Errorf("the light client holds %v tables, want more than 5", epochs)
	}
}

// This test is also too slow for the race detector, because it encodes megabytes per second.
func TestDevnetSendsLargePayloadsThroughCocoa(t *testing.T) {
	out := &events{}
	runDevnet(t, out, func(c *devnet.Config) { c.Cocoa, c.Load, c.TxBytes, c.For = true, 3, 200_000, 2*time.Second })
	if relayed := out.last(t, "relayed"); relayed["uploads"].(float64) < 1 || relayed["pushed_bytes"].(float64) < 1 {
		t.Fatalf("nothing went through the relay: %v", relayed)
	}
}
