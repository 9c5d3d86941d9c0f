package rolebench

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"runtime/pprof"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/keycache"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/internal/inspect"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
	"github.com/espresso-avs/espresso/operator/vault"
)

// nodeVariable is only set in the node's process.
const nodeVariable = "ROLES_NODE"

// nodeSetup is the first input of the node's process. Each further input requests a usage.
type nodeSetup struct {
	Scenario scenario
	Self     types.OperatorIndex
	Dir      string
	Sockets  []string // Only the node and the peers that the driver listens for have one.
}

// usage is a report from the node's process.
type usage struct {
	CPU         time.Duration // User and system time.
	PeakBytes   int           // The largest resident set so far.
	Connections int
	Indexed     types.Height
	Ready       bool // Set once the node accepts consensus messages.
}

// process is the driver's side of the node's process.
type process struct {
	t        *testing.T
	requests *json.Encoder
	reports  *json.Decoder
}

// startProcess starts the node, which stops when the test ends.
func startProcess(t *testing.T, setup nodeSetup) *process {
	reports, childEnd, err := os.Pipe()
	must(t, err)
	cmd := exec.CommandContext(context.WithoutCancel(t.Context()), os.Args[0], "-test.run", "^TestNodeProcess$")
	cmd.Env, cmd.ExtraFiles = append(os.Environ(), nodeVariable+"=1"), []*os.File{childEnd}
	cmd.Stdout = t.Output()
	cmd.Stderr = cmd.Stdout
	requests, err := cmd.StdinPipe()
	must(t, err)
	must(t, cmd.Start())
	t.Cleanup(func() {
		must(t, requests.Close())
		must(t, cmd.Wait())
		must(t, reports.Close())
	})
	must(t, childEnd.Close())
	p := &process{t, json.NewEncoder(requests), json.NewDecoder(reports)}
	must(t, p.requests.Encode(setup))
	return p
}

func (p *process) usage() (u usage) {
	must(p.t, p.requests.Encode(true))
	must(p.t, p.reports.Decode(&u))
	return u
}

// TestNodeProcess runs the node until its input ends. It writes a CPU profile if ROLES_PROFILE names a directory.
func TestNodeProcess(t *testing.T) {
	if os.Getenv(nodeVariable) == "" {
		t.Skip("the other tests start this one in a new process")
	}
	requests, reports := json.NewDecoder(os.Stdin), json.NewEncoder(os.NewFile(3, "reports"))
	var setup nodeSetup
	must(t, requests.Decode(&setup))
	node := newNode(t, setup)
	debug.SetGCPercent(400) // Match the setting for a busy node in internal/app/daemon.
	if dir := os.Getenv("ROLES_PROFILE"); dir != "" {
		file, err := os.Create(filepath.Join(dir, setup.Scenario.String()))
		must(t, err)
		must(t, pprof.StartCPUProfile(file))
		defer pprof.StopCPUProfile()
	}
	done := make(chan struct{})
	t.Cleanup(func() { <-done })
	go func() {
		defer close(done)
		if err := node.Run(t.Context()); err != nil {
			t.Errorf("the node stopped: %v", err)
		}
	}()
	for parts := inspect.PartsOf(node); requests.Decode(new(bool)) != io.EOF; {
		must(t, reports.Encode(measure(t, parts)))
	}
}

// newNode creates a node with the sample configuration, and an L1 that finalizes a block every 12 seconds.
func newNode(t *testing.T, s nodeSetup) *operator.Node {
	c := newChain(t, s.Scenario)
	c.start.Sockets = s.Sockets
	cfg := operatortest.WithSampleSettings(operator.DefaultConfig())
	cfg.DataDir, cfg.Key.Vault, cfg.Key.Doppelganger = s.Dir, filepath.Join(s.Dir, "vault"), 0
	address, _, _ := strings.Cut(s.Sockets[s.Self], "/p2p/")
	cfg.P2P.Listen, cfg.API.Listen = []string{address}, "127.0.0.1:0"
	cfg.Consensus.ViewTimeout *= time.Duration(s.Scenario.Slow)
	must(t, vault.Init(cfg.Key.Vault, c.keys[s.Self], c.start.Domain))
	signer, err := vault.Open(cfg.Key.Vault, c.keys[s.Self], c.start.Domain)
	must(t, err)
	members := c.table.Members()
	var keys []keycache.Points
	for _, m := range members {
		keys = append(keys, keycache.Points{G1: m.Key.G1(), G2: m.Key.G2()})
	}
	keycache.Prepare(keys) // A real node also validates all keys at startup, when it reads them from L1.
	l1 := operatortest.NewChangingL1(members, s.Sockets, members)
	l1.Every = 12 * time.Second
	node, err := operator.New(cfg, operator.Dependencies{Start: c.start, L1: l1, Members: members, Keeper: signer,
		Now: time.Now, Log: zerolog.New(os.Stderr).Level(zerolog.WarnLevel),
		Unasked: true}) // The driver does not serve the check of the safety record.
	must(t, err)
	return node
}

func measure(t *testing.T, node *inspect.Node) usage {
	var r syscall.Rusage
	must(t, syscall.Getrusage(syscall.RUSAGE_SELF, &r))
	u := usage{CPU: time.Duration(r.Utime.Nano() + r.Stime.Nano()), Connections: node.Network.Connected(),
		Indexed: node.Progress.IndexedHeight()}
	select {
	case <-node.Doppelganger.Cleared():
		u.Ready = true
	default:
	}
	status, err := os.ReadFile("/proc/self/status") // Rusage.Maxrss would include the driver's memory before exec.
	must(t, err)
	_, peak, _ := strings.Cut(string(status), "VmHWM:")
	_, err = fmt.Sscan(peak, &u.PeakBytes)
	must(t, err)
	u.PeakBytes <<= 10
	return u
}
