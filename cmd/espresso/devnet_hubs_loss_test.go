package main

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/espresso-avs/espresso/internal/app/devnet"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator"
)

// The test runs `espresso devnet --hubs --processes --kill hubs`, which fails unless the chain resumes, orders every
// transaction that a survivor has accepted, and serves the old payloads.
func TestDevnetSurvivesTheLossOfItsHubs(t *testing.T) {
	testsize.FullOnly(t)
	cfg := devnet.DefaultConfig()
	cfg.PrepareKillHubs()
	cfg.JSON, cfg.Hubs, cfg.Processes, cfg.Kill, cfg.DataDir = true, true, true, "hubs", t.TempDir()
	out := &events{watch: func(e map[string]any) {
		switch e["event"] {
		case "hubs", "roles", "hubs_killed", "hubs_replaced", "old_payloads", "proven", "hubs_survived":
			t.Log(e)
		}
	}}
	if err := devnet.Run(t.Context(), cfg, thisProgram(out)); err != nil {
		t.Fatal(err)
	}

	killed := out.last(t, "hubs_killed")
	if len(killed["hubs"].([]any)) != 16 || killed["survivors"] != 16.0 || killed["stake"].(float64) >= 1.0/3 {
		t.Errorf("want 16 killed hubs with less than a third of the stake, and 16 survivors: %v", killed)
	}
	if got := out.last(t, "proven"); got["refused"] != 0.0 || got["resubmitted"] != 0.0 {
		t.Errorf("transactions were rejected or lost: %v", got)
	}
	if out.last(t, "old_payloads")["blocks"] == 0.0 || out.last(t, "hubs_survived")["transactions"].(float64) < 100 {
		t.Error("too few payloads or transactions were verified")
	}
	for i := 24; i < cfg.Operators; i++ {
		node, err := operator.LoadConfig(filepath.Join(cfg.DataDir, fmt.Sprint("operator-", i), "operator.yaml"))
		if err != nil || len(node.P2P.Listen) > 0 {
			t.Errorf("operator %d listens on %v: %v", i, node.P2P.Listen, err)
		}
	}
}
