package main

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/internal/app/devnet"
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
	end := make(chan time.Time)
	d := startDevnet(t, func(c *devnet.Config) {
		c.Hubs, c.SampleSets, c.Load, c.End = true, false, 10, end
		c.Epoch, c.Interval, c.Timeout = 16, 100*time.Millisecond, time.Second
	})
	d.await("hubs")
	checkRejectionsAtALeaf(d, 3)
	close(end)
	if <-d.ended; d.err != nil {
		t.Fatal(d.err)
	}
	if checkHubsDevnet(t, d.events, d.dir, 4) == 0 || d.last(t, "proven")["transactions"].(float64) < 10 ||
		!d.has("hubs_proven") {
		t.Errorf("too few epochs with hubs, or too few transactions: %v", d.all)
	}
}

// checkRejectionsAtALeaf checks that commands which cannot work with a leaf fail with the reason.
func checkRejectionsAtALeaf(d *runningDevnet, leaf int) {
	t, s, node := d.t, newShell(d.t), d.nodesBetween(leaf, leaf+1)
	d.until("a final block with hubs", 50*time.Millisecond, func() bool {
		height, _ := node.Height(t.Context())
		header, err := node.Header(t.Context(), height)
		if err != nil {
			return false
		}
		words := header.Words()
		return words.WithHubs()
	})
	on := " --url " + d.values("endpoint", "api")[leaf] + " --rpc " + d.rpc() + " --deployment " +
		filepath.Join(d.dir, "deployment.json")
	if _, _, err := s.run("client submit --namespace 42 --text hi --encrypt" + on); err == nil ||
		!strings.HasSuffix(err.Error(), "a network with hubs does not support encrypted transactions") {
		t.Errorf("an encrypted transaction: %v", err)
	}
	key := filepath.Join(d.dir, "operator-0", "bls")
	line := "espresso devnet sign-twice --bls-keystore " + key + ".json --bls-password-file " + key + ".password" + on
	app := newApp()
	app.Writer, app.ErrWriter = io.Discard, io.Discard
	if err := app.RunContext(t.Context(), strings.Fields(line)); err == nil ||
		!strings.Contains(err.Error(), "has no socket") {
		t.Errorf("a double vote that is sent to the leaf: %v", err)
	}
}

// nodesBetween returns a client for the operators from first up to, but not including, end.
func (d *runningDevnet) nodesBetween(first, end int) *client.Client {
	d.t.Helper()
	nodes, err := client.New(d.values("endpoint", "api")[first:end])
	if err != nil {
		d.t.Fatal(err)
	}
	return nodes
}
