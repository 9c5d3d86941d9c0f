package main

import (
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/internal/app/devnet"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

func TestDevnetBotProfitsOnlyOnAnOrdinaryRollup(t *testing.T) {
	testsize.FullOnly(t)
	t.Parallel()
	profited := map[any]bool{}
	out := &events{watch: func(e map[string]any) {
		if e["event"] == "front_running" {
			t.Log(e)
			profited[e["rollup"]] = !strings.HasPrefix(e["profit_wei"].(string), "-")
		}
	}}
	runDevnet(t, out, func(c *devnet.Config) { c.FrontRun, c.Epoch, c.BlockTime = true, 32, time.Second })
	last := out.last(t, "front_running")
	if !profited["ordinary"] || profited["encrypted"] || last["read_early"] != 0.0 {
		t.Errorf("the bot profited on %v, and its last result is %v", profited, last)
	}
}
