package main

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/internal/app/devnet"
	"github.com/espresso-avs/espresso/internal/released"
	"github.com/espresso-avs/espresso/internal/testsize"
)

// The rollup keeps its genesis, and with it the released contract and derivation rules. A deposit, a withdrawal and a
// transfer to the partner must still work. The test is not parallel, because the fixture's p2p ports are fixed.
func TestDevnetContinuesTheRollupOfEveryRelease(t *testing.T) {
	if !testsize.Full() {
		t.Skip("runs with TEST_SIZE=full")
	}
	for _, r := range released.All {
		if !r.Rollups {
			continue
		}
		dir := r.Unpack(t, ".")
		awaitSockets(t, dir)
		file := filepath.Join(dir, "rollup", "genesis.json")
		before, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		ctx, stop := context.WithCancel(t.Context())
		out := &events{watch: func(e map[string]any) {
			if e["event"] == "moved" {
				stop()
			}
		}}
		err = liveDevnet(ctx, testDevnet(func(c *devnet.Config) {
			c.DataDir, c.Rollup, c.Partner, c.BlockTime = dir, true, true, time.Second
		}), out)
		if stop(); err != nil {
			t.Fatalf("%s: %v", r.Release, err)
		}
		out.last(t, "bridge")
		out.last(t, "moved")
		if after, err := os.ReadFile(file); err != nil || !bytes.Equal(before, after) {
			t.Errorf("%s: the genesis was replaced: %v", r.Release, err)
		}
	}
}
