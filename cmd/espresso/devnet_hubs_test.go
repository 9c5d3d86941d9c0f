package main

import (
	"fmt"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/internal/app/devnet"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator"
)

// checkHubsDevnet checks that the second half of a finished devnet's operators did not listen, and that they were
// exactly the leaves in each epoch with hubs. It returns the number of such epochs in which all nodes reported a role.
func checkHubsDevnet(t *testing.T, out *events, dir string, operators int) (epochs int) {
	t.Helper()
	var want [2][]any
	for i := range operators {
		name, half := fmt.Sprint("operator-", i), 2*i/operators
		want[half] = append(want[half], name)
		cfg, err := operator.LoadConfig(filepath.Join(dir, name, "operator.yaml"))
		if err != nil || len(cfg.P2P.Listen) != 1-half {
			t.Errorf("%s listens on %v: %v", name, cfg.P2P.Listen, err)
		}
	}
	for _, e := range out.all {
		if e["event"] != "roles" || e["epoch"].(float64) < out.last(t, "hubs")["epoch"].(float64) {
			continue
		}
		roles := e["roles"].(map[string]any)
		hubs, _ := roles["hub"].([]any)
		leaves, _ := roles["leaf"].([]any)
		switch {
		case slices.Equal(hubs, want[0]) && slices.Equal(leaves, want[1]):
			epochs++
		case roles["mesh"] != nil || len(hubs)+len(leaves) == operators:
			t.Errorf("unexpected roles: %v", e)
		}
	}
	return epochs
}

func TestDevnetWithHubsOrdersTheLoadOfItsLeaves(t *testing.T) {
	out, dir := &events{}, t.TempDir()
	runDevnet(t, out, func(c *devnet.Config) {
		c.Hubs, c.SampleSets, c.DataDir, c.Load, c.For = true, false, dir, 10, time.Second
		c.Epoch, c.Interval, c.Timeout = 16, 100*time.Millisecond, time.Second
	})
	if checkHubsDevnet(t, out, dir, 4) == 0 || out.last(t, "proven")["transactions"].(float64) < 10 ||
		!out.has("hubs_proven") {
		t.Errorf("too few epochs with hubs, or too few transactions: %v", out.all)
	}
}

// The 16 leaves have no listener, and receive half of the load. The last one signs twice in an epoch with hubs.
// HUBS_SEED selects the accounts. Keys and timing differ in every run. docs/internals/hubs-performance.md has results.
func TestDevnetWithHubsRuns32OperatorsAndSlashesALeaf(t *testing.T) {
	testsize.FullOnly(t)
	const operators, epochs = 32, 4
	seed := testsize.Of(t, "HUBS_SEED", 1, 1)
	t.Log("HUBS_SEED is", seed)
	end, first, dir := make(chan time.Time, 1), -1.0, t.TempDir()
	out := &events{watch: func(e map[string]any) {
		switch e["event"] {
		case "hubs":
			first = e["epoch"].(float64)
		case "roles":
			if first >= 0 && e["epoch"].(float64) >= first+epochs && len(end) == 0 {
				end <- time.Now()
			}
			t.Logf("%.0f ms: epoch %v, most peers %v", e["at_ms"], e["epoch"], e["most_peers"])
		case "first_block", "slashed", "proven", "hubs_proven":
			t.Log(e)
		}
	}}
	runDevnet(t, out, func(c *devnet.Config) {
		c.Hubs, c.DoubleSign, c.SampleSets, c.Operators, c.Load = true, true, false, operators, 4
		c.Seed, c.DataDir, c.End = fmt.Sprint("hubs ", seed), dir, end
		c.Epoch, c.Interval, c.Timeout = 20, 500*time.Millisecond, 5*time.Second
		c.BlockTime, c.EveryT = 2*time.Second, 10*time.Second
	})
	if got := checkHubsDevnet(t, out, dir, operators); got < epochs-1 {
		t.Errorf("all nodes reported their roles in only %d epochs with hubs", got)
	}
	if part := out.last(t, "slashed")["part"].(float64); part < 0.099 || part > 0.101 {
		t.Errorf("the leaf lost %.3f of its allocation", part)
	}
	if got := out.last(t, "hubs_proven"); got["epochs"].(float64) < epochs-1 || got["most_signers"].(float64) < 28 {
		t.Errorf("too few epochs have a checkpoint, or none was posted with a full certificate: %v", got)
	}
}
