package main

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"syscall"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/internal/app/devnet"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

// Every transaction must be decided once and have a proof, checkpoints must reach L1, and no operator may be slashed. A
// second run in the same directory must resume the chain.
func TestDevnetProvesItsLoadAndResumes(t *testing.T) {
	dir := t.TempDir()
	runFor := func(length time.Duration) (*events, map[string]any) {
		out := &events{}
		runDevnet(t, out, func(c *devnet.Config) { c.Load, c.For, c.DataDir = 25, length, dir })
		return out, out.last(t, "proven")
	}
	out, first := runFor(4 * time.Second)
	if out.last(t, "page")["url"] != out.values("endpoint", "api")[0]+"/" {
		t.Errorf("the page is at %v", out.last(t, "page"))
	}
	if first["transactions"].(float64) < 50 || first["checkpoints"].(float64) < 1 {
		t.Fatalf("too few transactions or checkpoints: %v", first)
	}
	for _, part := range []string{"operators_ms", "block_ms", "checkpoint_ms"} {
		if out.last(t, "started")[part].(float64) <= 0 {
			t.Errorf("the started event lacks %s", part)
		}
	}
	checkArchive(t, dir)
	out, second := runFor(time.Second)
	if second["height"].(float64) <= first["height"].(float64) || second["transactions"].(float64) < 1 {
		t.Errorf("the second run ends with %v, the first with %v", second, first)
	}
	if out.has("deployed") || out.has("registered") {
		t.Error("a resumed devnet deploys or registers again")
	}
}

// checkArchive checks that the first operator, which the samples in config-files use, is the only one that keeps all
// history.
func checkArchive(t *testing.T, dir string) {
	t.Helper()
	for name, want := range map[string]bool{"operator-0": true, "operator-1": false} {
		cfg, err := operator.LoadConfig(filepath.Join(dir, name, "operator.yaml"))
		if err != nil || cfg.Storage.Archive != want {
			t.Errorf("%s: archive is %t, want %t: %v", name, cfg.Storage.Archive, want, err)
		}
	}
}

// checkSampleConfigs checks that the samples in config-files work unchanged alongside a devnet, with the key files
// that it writes.
func checkSampleConfigs(t *testing.T, dir string) {
	t.Helper()
	known, err := deploy.Load(filepath.Join("..", "..", "config-files", "deployments", "devnet.json"))
	if err != nil {
		t.Fatal(err)
	}
	made, err := deploy.Load(filepath.Join(dir, "deployment.json"))
	if err != nil {
		t.Fatal(err)
	}
	known.DeployedAtBlock = made.DeployedAtBlock
	if !reflect.DeepEqual(known, made) {
		t.Errorf("config-files/deployments/devnet.json has %+v, the devnet deployed %+v", known, made)
	}
	for _, program := range []string{"operator", "aggregator", "slasher", "builder"} {
		password, err := keystore.ReadPasswordFile(filepath.Join(dir, "keys", program+".password"))
		if err == nil {
			_, err = keystore.LoadECDSA(filepath.Join(dir, "keys", program+".json"), password)
		}
		if err != nil {
			t.Error(err)
		}
	}
}

// Without --sample-sets, a key that signs two votes for one slot also loses exactly the configured 10%, and the same
// evidence is rejected the second time. The same devnet tests that a bundle of transactions sent to a block builder is
// included, and that the builder's fee is paid.
func TestDevnetSlashesDoubleSignerByTheConfiguredShare(t *testing.T) {
	t.Parallel()
	out := &events{}
	runDevnet(t, out, func(c *devnet.Config) {
		c.SampleSets, c.DoubleSign, c.Market, c.For = false, true, true, time.Second
	})
	if part := out.last(t, "slashed")["part"].(float64); part != 0.1 {
		t.Errorf("slashed %v of the allocation, want 10%%", part)
	}
	out.last(t, "refused_again")
	out.last(t, "builder")
	out.last(t, "fee")
}

// The scenario counts the fallback eras that each transaction needs, so it does not depend on the machine's speed.
func TestDevnetIncludesTransactionsDespiteBribedLeaders(t *testing.T) {
	testsize.FullOnly(t)
	t.Parallel()
	out := &events{}
	runDevnet(t, out, func(c *devnet.Config) { c.Bribed, c.BlockTime = true, time.Second })
	if past := out.last(t, "got_past"); past["fallback_eras"].(float64) < 1 {
		t.Fatalf("%v", past)
	}
	out.last(t, "proven")
}

// blocksAfterRestart is how long a devnet continues with a restarted operator. It is more than an epoch.
const blocksAfterRestart = 70

// An operator's process is killed with SIGKILL and restarted with its own command line. The chain must continue
// meanwhile, all operators must agree at the end, and there must be no evidence of a second signature.
func TestDevnetKilledOperatorRejoinsWithoutBeingSlashed(t *testing.T) {
	testsize.Slow(t)
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var pid int
	var args []string
	var again *exec.Cmd
	out, end := &events{}, make(chan time.Time, 1)
	died := 0.0      // the chain's height when the operator was killed
	restarted := 0.0 // the height when it was restarted
	out.watch = func(e map[string]any) {
		height, _ := e["height"].(float64)
		switch {
		case e["event"] == "process" && e["program"] == "operator-1":
			pid = int(e["pid"].(float64))
			for _, a := range e["args"].([]any) {
				args = append(args, a.(string))
			}
		case height > 0 && died == 0:
			died = height
			_ = syscall.Kill(pid, syscall.SIGKILL)
		case again == nil && height > died+1: // the chain continued without the operator
			again = exec.CommandContext(ctx, self, args...)
			if err := again.Start(); err != nil {
				t.Errorf("start the operator again: %v", err)
			}
			restarted = height
		case again != nil && height > restarted+blocksAfterRestart && len(end) == 0:
			end <- time.Now()
		}
	}
	cfg := testDevnet(func(c *devnet.Config) {
		c.Processes, c.Load, c.End, c.Timeout, c.DataDir = true, 10, end, time.Second, t.TempDir()
	})
	if err := liveDevnet(ctx, cfg, out); err != nil {
		t.Fatal(err)
	}
	if again == nil {
		t.Fatal("the operator was never started again")
	}
	cancel()
	_ = again.Wait() // it was canceled
	out.last(t, "killed")
	out.last(t, "proven")
}
