package main

import (
	"context"
	"testing"

	"github.com/espresso-avs/espresso/internal/app/devnet"
)

// Three keys that run twice fork the chain: the slasher finds it by itself, and they lose everything, nobody else. How
// the honest go on takes two epochs more: `espresso devnet --fork`.
func TestAForkCostsItsMakersEverything(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	out := &events{watch: func(e map[string]any) {
		if e["event"] == "slashed" {
			cancel()
		}
	}}
	cfg := testDevnet(func(c *devnet.Config) {
		c.Fork = true
		c.SpeedUpFork()
	})
	if err := liveDevnet(ctx, cfg, out); err != nil {
		t.Fatal(err)
	}
	if n := len(out.last(t, "slashed")["operators"].([]any)); n != 3 {
		t.Errorf("%d operators lost their stake", n)
	}
	out.last(t, "fork")
}
