//go:build unix

package servicetest

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"maps"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/internal/clock"
)

// workspace is a directory, and the processes that run in it until a test ends.
type workspace struct {
	t         *testing.T
	binary    string
	dir       string
	env       []string
	processes []*process
}

func newWorkspace(t *testing.T, binary string) *workspace {
	w := &workspace{t: t, binary: binary, dir: t.TempDir()}
	// The processes inherit no variables, so they cannot find the developer's credentials or proxies.
	w.env = []string{"HOME=" + w.dir}
	// Dozens of nearly idle processes would spend much of their time on waking threads and collecting small heaps.
	w.env = append(w.env, "GOMAXPROCS=1", "GOGC=300")
	return w
}

func (w *workspace) path(name string) string { return filepath.Join(w.dir, name) }

// newPath returns a path that has not been used.
func (w *workspace) newPath() string { return w.path(rand.Text()[:12]) }

func (w *workspace) write(content []byte) (path string) {
	path = w.newPath()
	must(w.t, os.WriteFile(path, content, 0o600))
	return path
}

// object is a configuration file, or a section of one.
type object = map[string]any

// with returns a copy of base with the given keys added. A nil value removes its key.
func with(base, changes object) object {
	out := maps.Clone(base)
	maps.Copy(out, changes)
	maps.DeleteFunc(out, func(_ string, value any) bool { return value == nil })
	return out
}

// config writes a configuration file, and returns the flag that selects it.
func (w *workspace) config(settings object) string { return "--config=" + w.write(encode(settings)) }

func (w *workspace) newCommand(ctx context.Context, args []string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, w.binary, args...)
	cmd.Dir, cmd.Env = w.dir, w.env
	cmd.Cancel, cmd.WaitDelay = func() error { return cmd.Process.Signal(syscall.SIGTERM) }, time.Minute
	return cmd
}

// espresso runs a command that must succeed, and returns its standard output.
func (w *workspace) espresso(args ...string) []byte {
	ctx, cancel := withWaitLimit(w.t.Context(), waitLimit)
	defer cancel()
	var messages bytes.Buffer
	cmd := w.newCommand(ctx, args)
	cmd.Stderr = &messages
	out, err := cmd.Output()
	if err != nil {
		w.t.Fatalf("espresso %s: %v\n%s%s", strings.Join(args, " "), err, out, &messages)
	}
	return out
}

// process is a running service.
type process struct {
	cmd    *exec.Cmd
	log    string
	cancel func()
	exited chan struct{}
}

// start runs a service until the test ends. If the test fails, it logs the end of the service's output.
func (w *workspace) start(args ...string) *process { return w.startWith(args, (*exec.Cmd).Start) }

// startWith is like start, with a function that replaces exec.Cmd.Start.
func (w *workspace) startWith(args []string, start func(*exec.Cmd) error) *process {
	ctx, cancel := context.WithCancel(w.t.Context())
	p := &process{cmd: w.newCommand(ctx, args), log: w.newPath() + ".log", cancel: cancel, exited: make(chan struct{})}
	log, err := os.Create(p.log)
	must(w.t, err)
	defer log.Close()
	p.cmd.Stdout, p.cmd.Stderr = log, log
	must(w.t, start(p.cmd))
	go func() {
		_ = p.cmd.Wait() // ProcessState has the result.
		close(p.exited)
	}()
	w.t.Cleanup(func() {
		if <-p.exited; w.t.Failed() {
			text := p.output()
			w.t.Logf("output of %s:\n%s", args[:2], text[max(0, len(text)-4000):])
		}
	})
	w.processes = append(w.processes, p)
	return p
}

func (p *process) output() []byte {
	text, _ := os.ReadFile(p.log) // start has created the file.
	return text
}

// stop sends SIGTERM, and returns an error unless the process exits with code 0.
func (p *process) stop() error {
	p.cancel()
	<-p.exited
	return require(p.cmd.ProcessState.Success(), "%s", p.cmd.ProcessState)
}

// await repeats a step until it succeeds. It fails at once if one of the workspace's processes has exited.
func (w *workspace) await(what string, s step) {
	w.t.Helper()
	w.awaitWithGrace(what, waitLimit, s)
}

// awaitWithGrace is like await, with the given allowance for a busy machine.
func (w *workspace) awaitWithGrace(what string, grace time.Duration, s step) {
	w.t.Helper()
	ctx, cancel := withWaitLimit(w.t.Context(), grace)
	defer cancel()
	for err := s(ctx); err != nil; err = s(ctx) {
		for _, p := range w.processes {
			select {
			case <-p.exited:
				w.t.Fatalf("%s: %s ended with %s", what, p.cmd.Args[1:3], p.cmd.ProcessState)
			default:
			}
		}
		if clock.Sleep(ctx, pollInterval) != nil {
			w.t.Fatalf("%s: timed out: %v", what, err)
		}
	}
}

var portsUsed atomic.Int64

// freeAddress returns a loopback address that it has not returned before. The port is below the range of outgoing
// connections, so it stays free while its server is down.
func freeAddress(t *testing.T) string {
	const first, count = 10_000, 20_000
	for range count {
		address := fmt.Sprint("127.0.0.1:", first+(int64(os.Getpid())*4099+portsUsed.Add(1))%count)
		if listener, err := net.Listen("tcp", address); err == nil && listener.Close() == nil {
			return address
		}
	}
	t.Fatal("found no free port")
	return ""
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// require returns an error unless a condition holds.
func require(holds bool, format string, args ...any) error {
	if holds {
		return nil
	}
	return fmt.Errorf(format, args...)
}
