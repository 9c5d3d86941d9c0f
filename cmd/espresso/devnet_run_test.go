package main

import (
	"bytes"
	"context"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/internal/app/devnet"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

// asEspresso is the environment variable that makes the test binary behave as espresso, so that a devnet with
// --processes can run it.
const asEspresso = "ESPRESSO_TEST_BINARY_IS_ESPRESSO"

func TestMain(m *testing.M) {
	if os.Getenv(asEspresso) == "1" {
		main()
		return
	}
	if err := os.Setenv(asEspresso, "1"); err != nil { // inherited by child processes
		panic(err)
	}
	// Most devnets spend their time waiting for Ethereum. Tests with a load do not run in parallel, because overloaded
	// operators reject transactions.
	testsize.AtOnce(3)
	os.Exit(m.Run())
}

// events collects the output of a devnet with --json, and passes each event to watch.
type events struct {
	mu    sync.Mutex
	all   []map[string]any
	part  []byte
	watch func(map[string]any)
}

func (e *events) Write(b []byte) (int, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.part = append(e.part, b...)
	for {
		line, rest, ok := bytes.Cut(e.part, []byte("\n"))
		if !ok {
			return len(b), nil
		}
		e.part = append([]byte(nil), rest...)
		var event map[string]any
		if err := json.Unmarshal(line, &event); err != nil {
			return 0, err
		}
		e.all = append(e.all, event)
		if e.watch != nil {
			e.watch(event)
		}
	}
}

func (e *events) last(t *testing.T, name string) map[string]any {
	t.Helper()
	e.mu.Lock()
	defer e.mu.Unlock()
	for i := len(e.all) - 1; i >= 0; i-- {
		if e.all[i]["event"] == name {
			return e.all[i]
		}
	}
	t.Fatalf("no event %q among %v", name, e.all)
	return nil
}

func (e *events) has(name string) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return slices.ContainsFunc(e.all, func(o map[string]any) bool { return o["event"] == name })
}

// liveDevnet runs a devnet until it finishes or ctx is canceled. That takes tens of seconds on a busy machine, and
// minutes under the race detector.
func liveDevnet(ctx context.Context, cfg devnet.Config, out *events) error {
	limit := testsize.Pick(2*devl1test.Limit, 4*devl1test.Limit)
	return devl1test.Within(ctx, limit, func(ctx context.Context) error {
		return devnet.Run(ctx, cfg, thisProgram(out))
	})
}

func testDevnet(change func(*devnet.Config)) devnet.Config {
	cfg := devnet.DefaultConfig()
	cfg.JSON, cfg.BlockTime, cfg.EveryT, cfg.EveryN, cfg.LogLevel = true, 200*time.Millisecond, time.Second, 100,
		"error"
	cfg.Epoch = 64 // short, so that a run spans epochs and few L1 blocks are mined in advance
	change(&cfg)
	return cfg
}

// Every transaction must be decided once and have a proof, checkpoints must reach L1, and no operator may be slashed. A
// second run in the same directory must resume the chain.
func TestDevnetProvesItsLoadAndResumes(t *testing.T) {
	dir := t.TempDir()
	runFor := func(length time.Duration) (*events, map[string]any) {
		out := &events{}
		cfg := testDevnet(func(c *devnet.Config) { c.Load, c.For, c.DataDir = 25, length, dir })
		if err := liveDevnet(t.Context(), cfg, out); err != nil {
			t.Fatal(err)
		}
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
	checkSampleConfigs(t, dir)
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

// A key that signs two votes for one slot loses exactly the configured 10%, and the same evidence is rejected the
// second time. The same devnet also tests that a bundle of transactions sent to a block builder is included, and that
// the builder's fee is paid.
func TestDevnetSlashesDoubleSignerByTheConfiguredShare(t *testing.T) {
	t.Parallel()
	out := &events{}
	cfg := testDevnet(func(c *devnet.Config) { c.DoubleSign, c.Market, c.For = true, true, time.Second })
	if err := liveDevnet(t.Context(), cfg, out); err != nil {
		t.Fatal(err)
	}
	if part := out.last(t, "slashed")["part"].(float64); part != 0.1 {
		t.Errorf("slashed %v of the allocation, want 10%%", part)
	}
	out.last(t, "refused_again")
	out.last(t, "builder")
	out.last(t, "fee")
}

func TestDevnetIncludesTransactionsDespiteBribedLeaders(t *testing.T) {
	t.Parallel()
	out := &events{}
	cfg := testDevnet(func(c *devnet.Config) { c.Bribed, c.Timeout = true, 400*time.Millisecond })
	if err := liveDevnet(t.Context(), cfg, out); err != nil {
		t.Fatal(err)
	}
	if past := out.last(t, "got_past"); past["fallback_eras"].(float64) < 1 {
		t.Fatalf("%v", past)
	}
	out.last(t, "proven")
}

// An operator's process is killed with SIGKILL and restarted with its own command line. The chain must continue
// meanwhile, all operators must agree at the end, and there must be no evidence of a second signature.
func TestDevnetKilledOperatorRejoinsWithoutBeingSlashed(t *testing.T) {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var pid int
	var args []string
	var again *exec.Cmd
	out := &events{}
	died := 0.0 // the chain's height when the operator was killed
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
		}
	}
	cfg := testDevnet(func(c *devnet.Config) {
		c.Processes, c.Load, c.For, c.Timeout, c.DataDir = true, 10, 12*time.Second, time.Second, t.TempDir()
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
