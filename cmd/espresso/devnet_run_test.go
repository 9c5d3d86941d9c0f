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
	"github.com/espresso-avs/espresso/internal/testsize"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

// asEspresso makes the test binary behave as the product, so that a devnet of processes can run it.
const asEspresso = "ESPRESSO_TEST_BINARY_IS_ESPRESSO"

func TestMain(m *testing.M) {
	if os.Getenv(asEspresso) == "1" {
		main()
		return
	}
	if err := os.Setenv(asEspresso, "1"); err != nil { // for what tests start
		panic(err)
	}
	// Most devnets wait for Ethereum. Those that must carry a load are not parallel: starved, they rightly refuse it.
	testsize.AtOnce(3)
	os.Exit(m.Run())
}

// events collects what a devnet says with --json and shows each to a watcher.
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

// liveDevnet runs a devnet until it ends by itself or the context does. That takes tens of seconds on a busy machine,
// and minutes under the race detector.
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
	cfg.Epoch = 64 // so a run crosses epochs, and L1 need not be mined far
	change(&cfg)
	return cfg
}

// Real contracts, real nodes, real sockets: what was submitted is decided once and proven, checkpoints arrive, nobody
// is slashed. The same directory takes the chain up again where it stopped.
func TestADevnetProvesItsLoadAndResumes(t *testing.T) {
	dir := t.TempDir()
	life := func(length time.Duration) (*events, map[string]any) {
		out := &events{}
		cfg := testDevnet(func(c *devnet.Config) { c.Load, c.For, c.DataDir = 25, length, dir })
		if err := liveDevnet(t.Context(), cfg, out); err != nil {
			t.Fatal(err)
		}
		return out, out.last(t, "proven")
	}
	out, first := life(4 * time.Second)
	if out.last(t, "page")["url"] != out.values("endpoint", "api")[0]+"/" {
		t.Errorf("the page is at %v", out.last(t, "page"))
	}
	if first["transactions"].(float64) < 50 || first["checkpoints"].(float64) < 1 {
		t.Fatalf("too little was done: %v", first)
	}
	for _, part := range []string{"operators_ms", "block_ms", "checkpoint_ms"} {
		if out.last(t, "started")[part].(float64) <= 0 {
			t.Errorf("the start does not say %s", part)
		}
	}
	documented(t, dir)
	out, second := life(time.Second)
	if second["height"].(float64) <= first["height"].(float64) || second["transactions"].(float64) < 1 {
		t.Errorf("the second life ends with %v, the first with %v", second, first)
	}
	if out.has("deployed") || out.has("registered") {
		t.Error("a resumed devnet deploys or registers again")
	}
}

// documented checks what docs rely on: config-files work beside a devnet as they stand, with the key files that it
// leaves.
func documented(t *testing.T, dir string) {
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
		t.Errorf("config-files/deployments/devnet.json has %+v, the devnet made %+v", known, made)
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

// A key that signs twice loses exactly the configured tenth to a stranger's proof, and the same case is refused the
// second time. On the same devnet a builder sells a bundle, and its proposer is paid.
func TestADoubleSignerIsSlashedByTheConfiguredShare(t *testing.T) {
	t.Parallel()
	out := &events{}
	cfg := testDevnet(func(c *devnet.Config) { c.DoubleSign, c.Market, c.For = true, true, time.Second })
	if err := liveDevnet(t.Context(), cfg, out); err != nil {
		t.Fatal(err)
	}
	if part := out.last(t, "slashed")["part"].(float64); part != 0.1 {
		t.Errorf("slashed %v of the allocation, want a tenth", part)
	}
	out.last(t, "refused_again")
	out.last(t, "fee")
}

// Leaders that order nothing cannot keep anything out.
func TestTransactionsGetPastBribedLeaders(t *testing.T) {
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

// kill -9 of an operator's process: the chain goes on, the operator comes back by its own command line, and at the end
// all agree. Its vault would have refused a second signature for a slot; here the slasher shows that nobody saw one.
func TestAKilledOperatorRejoinsAndNobodyIsSlashed(t *testing.T) {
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
		case again == nil && height > died+1: // the others went on; the proof at the end waits for this one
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
	_ = again.Wait() // it was told to end
	out.last(t, "killed")
	out.last(t, "proven")
}
