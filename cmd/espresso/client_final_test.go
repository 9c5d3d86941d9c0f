package main

import (
	"bytes"
	"context"
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/internal/app/devnet"
)

// With real operators and contracts, all four ways to wait for finality (server, execution, proof and ethereum) must
// report the same block for a transaction.
func TestClientFinalReportsTheSameBlockAtEveryLevel(t *testing.T) {
	t.Parallel()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	dir, checked := t.TempDir(), make(chan struct{})
	out := &events{}
	out.watch = func(e map[string]any) {
		if e["event"] == "started" {
			go func() {
				defer close(checked)
				defer stop()
				finalInFourWays(t, dir, out.values("endpoint", "api")[0], out.values("l1", "http")[0])
			}()
		}
	}
	err := liveDevnet(ctx, testDevnet(func(c *devnet.Config) { c.DataDir = dir }), out)
	select {
	case <-checked:
	default:
		t.Fatalf("the devnet ended before it had started: %v", err)
	}
}

func finalInFourWays(t *testing.T, dir, api, rpc string) {
	say := func(args ...string) map[string]any {
		var said bytes.Buffer
		app := newApp()
		app.Writer = &said
		if err := app.RunContext(t.Context(), append([]string{"espresso", "client"}, args...)); err != nil {
			t.Errorf("client %v: %v", args, err)
			return nil
		}
		lines, last := strings.Split(strings.TrimSpace(said.String()), "\n"), map[string]any{}
		if err := json.Unmarshal([]byte(lines[len(lines)-1]), &last); err != nil {
			t.Errorf("client %v: %v in %s", args, err, said.String())
		}
		return last
	}
	sent := say("submit", "--url", api, "--json", "--namespace", "42", "--text", "hello")
	if sent == nil {
		return
	}
	blocks := map[any]bool{}
	for _, g := range client.FinalityLevels() {
		found := say("final", "--url", api, "--json", "--tx", sent["hash"].(string), "--by", g.Name, "--wait", "2m",
			"--namespace", "42", "--from", "0", "--deployment", filepath.Join(dir, "deployment.json"), "--rpc", rpc)
		if found["by"] != g.Name {
			t.Errorf("by %s: %v", g.Name, found)
		}
		blocks[found["block"]] = true
	}
	if len(blocks) != 1 {
		t.Errorf("the block is %v", blocks)
	}
}
