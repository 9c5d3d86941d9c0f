package main

import (
	"bytes"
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
	d := startDevnet(t, func(c *devnet.Config) { c.Operators = 2 })
	finalInFourWays(t, d.dir, d.api(), d.rpc())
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
