//go:build !race

package main

import (
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/devnet"
)

// One operator joins, one doubles its stake, one signs twice, one leaves: all of it shows in later stake tables, and
// the light client has every table. A view may last long here, for the machine is busy. It plays without the race
// detector, under which five nodes and an L1 do in a minute what takes them seconds.
func TestAChurnShowsInTheTablesAndOnL1(t *testing.T) {
	out := &events{}
	cfg := testDevnet(func(c *devnet.Config) {
		c.Churn, c.Load, c.Epoch, c.Timeout = true, 20, types.MinEpochBlocks, 10*time.Second
	})
	if err := liveDevnet(t.Context(), cfg, out); err != nil {
		t.Fatal(err)
	}
	out.last(t, "gap")
	if epochs := out.last(t, "roots")["epochs"].(float64); epochs <= 5 {
		t.Errorf("the light client holds %v tables, want more than 5", epochs)
	}
}

// The relay's process inside the devnet: large payloads go through it, and everything is proven as without. Not under
// the race detector either: it encodes megabytes a second.
func TestADevnetsLargePayloadsGoThroughCocoa(t *testing.T) {
	out := &events{}
	cfg := testDevnet(func(c *devnet.Config) { c.Cocoa, c.Load, c.TxBytes, c.For = true, 10, 200_000, 2*time.Second })
	if err := liveDevnet(t.Context(), cfg, out); err != nil {
		t.Fatal(err)
	}
	if relayed := out.last(t, "relayed"); relayed["uploads"].(float64) < 1 || relayed["pushed_bytes"].(float64) < 1 {
		t.Fatalf("nothing went through the relay: %v", relayed)
	}
}
