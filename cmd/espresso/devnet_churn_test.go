//go:build !race

package main

import (
	"context"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/devnet"
)

// One operator joins, one doubles its stake, one signs twice and one leaves. Later stake tables must reflect each
// change, and the light client must have every table. No view may be lost, so the view timeout is long enough for a
// busy machine. The test is too slow for the race detector.
func TestDevnetChurnAppearsInStakeTables(t *testing.T) {
	out, dir := &events{}, t.TempDir()
	runDevnet(t, out, func(c *devnet.Config) {
		c.DataDir = dir
		c.Churn, c.Load, c.Epoch, c.Timeout = true, 20, types.MinEpochBlocks, 10*time.Second
		c.BlockTime = time.Second // Faster blocks would need a longer slashable window, which is mined in advance.
	})
	out.last(t, "gap")
	if epochs := out.last(t, "roots")["epochs"].(float64); epochs <= 5 {
		t.Errorf("the light client holds %v tables, want more than 5", epochs)
	}

	// The devnet resumes with all five nodes, and keeps the changes.
	cfg := testDevnet(func(c *devnet.Config) { c.DataDir, c.Operators, c.BlockTime = dir, 5, time.Second })
	resumed(t, cfg, func(_ context.Context, out *events) error {
		if out.has("registered") || out.has("second_set") {
			t.Error("the resumed devnet has changed an operator's stake")
		}
		return nil
	})
}

// This test is also too slow for the race detector, because it encodes megabytes per second.
func TestDevnetSendsLargePayloadsThroughCocoa(t *testing.T) {
	out := &events{}
	runDevnet(t, out, func(c *devnet.Config) { c.Cocoa, c.Load, c.TxBytes, c.For = true, 3, 200_000, 2*time.Second })
	if relayed := out.last(t, "relayed"); relayed["uploads"].(float64) < 1 || relayed["pushed_bytes"].(float64) < 1 {
		t.Fatalf("nothing went through the relay: %v", relayed)
	}
}
