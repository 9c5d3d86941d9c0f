package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/internal/app/devnet"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// events collects the output of a devnet with --json, and passes each event to watch.
type events struct {
	mu    sync.Mutex
	all   []map[string]any
	part  []byte
	watch func(map[string]any)

	reached sync.Map // The keys name the test's steps, such as the conditions of runningDevnet.until.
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

// testDevnet returns the configuration of a fast devnet with the sample's operator sets. A devnet that is resumed keeps
// the sets that it has.
func testDevnet(change func(*devnet.Config)) devnet.Config {
	cfg := devnet.DefaultConfig()
	cfg.JSON, cfg.SampleSets, cfg.LogLevel = true, true, "error"
	cfg.BlockTime, cfg.EveryT, cfg.EveryN, cfg.BeaconSteps = 200*time.Millisecond, time.Second, 100, 500
	cfg.Epoch = 64 // short, so that a run spans epochs and few L1 blocks are mined in advance
	change(&cfg)
	if _, err := os.Stat(filepath.Join(cfg.DataDir, "deployment.json")); err == nil {
		cfg.SampleSets = false
	}
	return cfg
}

// liveDevnet runs a devnet in this process until it finishes, ctx is canceled, or it stops making progress.
func liveDevnet(ctx context.Context, cfg devnet.Config, out *events) error {
	return whileAdvancing(ctx, out, func(ctx context.Context) error { return devnet.Run(ctx, cfg, thisProgram(out)) })
}

// runDevnet puts the test into the second tier, and runs a devnet until it finishes.
func runDevnet(t *testing.T, out *events, change func(*devnet.Config)) {
	t.Helper()
	testsize.Slow(t)
	if err := liveDevnet(t.Context(), testDevnet(change), out); err != nil {
		t.Fatal(err)
	}
}

// runningDevnet is a devnet that runs alongside a test.
type runningDevnet struct {
	*events
	t     *testing.T
	dir   string
	ended chan struct{}
	err   error // the devnet's result, once ended is closed
}

// startDevnet puts the test into the second tier, and runs a devnet in this process until the test ends. It returns
// after the first checkpoint.
func startDevnet(t *testing.T, change func(*devnet.Config)) *runningDevnet {
	t.Helper()
	testsize.Slow(t)
	dir := t.TempDir()
	cfg := testDevnet(func(c *devnet.Config) { c.DataDir = dir; change(c) })
	return runAlongside(t, dir, func(out *events) error { return liveDevnet(t.Context(), cfg, out) })
}

func runAlongside(t *testing.T, dir string, run func(*events) error) *runningDevnet {
	t.Helper()
	d := &runningDevnet{events: &events{}, t: t, dir: dir, ended: make(chan struct{})}
	go func() {
		defer close(d.ended)
		d.err = run(d.events)
	}()
	t.Cleanup(func() {
		if <-d.ended; t.Failed() {
			t.Log("the devnet ended with:", d.err)
		}
	})
	d.await("started")
	return d
}

func (d *runningDevnet) rpc() string { return d.values("l1", "http")[0] }
func (d *runningDevnet) api() string { return d.values("endpoint", "api")[0] }

// await waits until the devnet has printed an event.
func (d *runningDevnet) await(event string) {
	d.t.Helper()
	d.until("the event "+event, 50*time.Millisecond, func() bool { return d.has(event) })
}

// until polls until the condition holds. It needs no timeout, because a devnet ends if it makes no progress.
func (d *runningDevnet) until(what string, every time.Duration, holds func() bool) {
	d.t.Helper()
	for !holds() {
		select {
		case <-d.ended:
			d.t.Fatalf("the devnet ended while the test waited for %s: %v", what, d.err)
		case <-time.After(every):
		}
	}
	d.reached.Store(what, true)
}

// context returns a context that is canceled when the devnet ends.
func (d *runningDevnet) context() context.Context {
	ctx, cancel := context.WithCancel(d.t.Context())
	go func() {
		<-d.ended
		cancel()
	}()
	return ctx
}

// devnetProcess is `espresso devnet` in a process of its own, so that a test can read the services' log.
type devnetProcess struct {
	*runningDevnet
	stopFile string
	logFile  string
}

// startDevnetProcess runs `espresso devnet` with the flags in a directory, and returns after the first checkpoint.
func startDevnetProcess(t *testing.T, dir, flags string) *devnetProcess {
	t.Helper()
	files := t.TempDir()
	d := &devnetProcess{stopFile: filepath.Join(files, "stop"), logFile: filepath.Join(files, "log")}
	args := append(strings.Fields("devnet --json "+flags), "--data-dir", dir, "--until-file", d.stopFile)
	args = append(args, "--l1-port", freePort(t), "--api-port", freePorts(t, devnet.DefaultConfig().Operators))
	d.runningDevnet = runAlongside(t, dir, func(out *events) error {
		log, err := os.Create(d.logFile)
		if err != nil {
			return err
		}
		defer log.Close()
		err = whileAdvancing(t.Context(), out, func(ctx context.Context) error {
			process := exec.CommandContext(ctx, os.Args[0], args...)
			process.Stdout, process.Stderr = out, log
			process.Cancel = func() error { return process.Process.Signal(os.Interrupt) }
			process.WaitDelay = time.Minute
			return process.Run()
		})
		if err != nil {
			text, _ := os.ReadFile(d.logFile)
			err = errors.Join(err, errors.New(string(text)))
		}
		return err
	})
	return d
}

// freePorts returns the first of n consecutive unused ports. Other tests could compete for a devnet's default ports.
func freePorts(t *testing.T, n int) string {
	for {
		cfg := devnet.Config{Operators: n, L1Port: 1}
		if cfg.APIPort, _ = strconv.Atoi(freePort(t)); cfg.ChoosePorts() == nil {
			return strconv.Itoa(cfg.APIPort)
		}
	}
}

// finish lets the devnet verify its run, and waits until it has exited with code 0.
func (d *devnetProcess) finish() {
	d.t.Helper()
	if err := os.WriteFile(d.stopFile, nil, 0o600); err != nil {
		d.t.Fatal(err)
	}
	if <-d.ended; d.err != nil {
		d.t.Fatal(d.err)
	}
}

// checkWarnings fails the test if the services have logged a warning or an error with a message that is not expected.
func (d *devnetProcess) checkWarnings(expected ...string) {
	d.t.Helper()
	text, err := os.ReadFile(d.logFile)
	if err != nil {
		d.t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		var entry struct{ Level, Message string }
		_ = json.Unmarshal([]byte(line), &entry) // Any other output has no level, and is an error.
		if entry.Level != "info" && !slices.Contains(expected, entry.Message) {
			d.t.Errorf("the devnet logged %s", line)
		}
	}
}
