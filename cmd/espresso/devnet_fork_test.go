package main

import (
	"context"
	"testing"

	"github.com/espresso-avs/espresso/internal/app/devnet"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// Three keys that run on two nodes each fork the chain. The slasher must detect that by itself, and only those three
// may lose their stake. `espresso devnet --fork` also shows the recovery, which takes two more epochs.
func TestDevnetForkSlashesAllStakeOfOffenders(t *testing.T) {
	testsize.Slow(t)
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
