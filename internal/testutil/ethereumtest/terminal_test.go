package ethereumtest

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

// stepLimit only ends a step that hangs. The slowest step takes about a minute on an idle machine.
const stepLimit = 10 * time.Minute

// terminal runs commands in a directory that stands for one machine.
type terminal struct {
	t         *testing.T
	dir       string
	variables string // assignments that precede every command
}

func newTerminal(t *testing.T, root, name string) *terminal {
	m := &terminal{t: t, dir: filepath.Join(root, name)}
	must(t, os.Mkdir(m.dir, 0o700))
	return m
}

// set assigns a shell variable for all later commands.
func (m *terminal) set(name, value string) { m.variables += name + "=" + value + "\n" }

func (m *terminal) path(name string) string { return filepath.Join(m.dir, name) }

func (m *terminal) read(name string) []byte {
	content, err := os.ReadFile(m.path(name))
	must(m.t, err)
	return content
}

func (m *terminal) write(name string, content []byte) {
	must(m.t, os.MkdirAll(filepath.Dir(m.path(name)), 0o700))
	must(m.t, os.WriteFile(m.path(name), content, 0o600))
}

func (m *terminal) prepare(ctx context.Context, c command) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "bash", "-uc", m.variables+"exec "+string(c))
	cmd.Dir, cmd.Env = m.dir, append(os.Environ(), "HOME="+m.dir, "XDG_STATE_HOME=")
	cmd.Cancel, cmd.WaitDelay = func() error { return cmd.Process.Signal(syscall.SIGTERM) }, time.Minute
	return cmd
}

// run executes a command that must succeed and print each of the given texts. It returns the standard output.
func (m *terminal) run(c command, want ...string) string {
	m.t.Helper()
	return m.expect(0, c, want...)
}

// anyCode makes expect accept every exit code.
const anyCode = -1

// expect is like run, but takes the exit code. The amount of space between words does not matter.
func (m *terminal) expect(code int, c command, want ...string) string {
	m.t.Helper()
	ctx, cancel := context.WithTimeout(m.t.Context(), stepLimit)
	defer cancel()
	var stdout, stderr bytes.Buffer
	cmd, began := m.prepare(ctx, c), time.Now()
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	err := cmd.Run()
	output := strings.TrimSpace(stderr.String() + stdout.String())
	m.t.Logf("%s$ %s (%v)\n%s", filepath.Base(m.dir), c, time.Since(began).Round(time.Second), output)
	if got := cmd.ProcessState.ExitCode(); got != code && code != anyCode {
		m.t.Errorf("the command exited with code %d, want %d (%v)", got, code, err)
	}
	for _, text := range want {
		if !strings.Contains(strings.Join(strings.Fields(output), " "), text) {
			m.t.Errorf("the command did not print %q", text)
		}
	}
	return strings.TrimSpace(stdout.String())
}

// serviceFailed is set if a service has exited by itself, which ends all waits.
var serviceFailed atomic.Bool

// service is a command that runs in the background until it is stopped or the test ends.
type service struct {
	terminal *terminal
	log      string
	command  command
	stop     func() // sends SIGTERM, and waits until the process has exited
}

// start starts a service that logs to NAME.log. The end of that file is printed if the test fails.
func (m *terminal) start(name string, c command) *service {
	s := &service{terminal: m, log: name + ".log", command: c}
	s.start()
	m.t.Cleanup(func() {
		s.stop()
		if text := m.read(s.log); m.t.Failed() {
			m.t.Logf("%s:\n%s", m.path(s.log), text[max(0, len(text)-4000):])
		}
	})
	return s
}

func (s *service) start() {
	t := s.terminal.t
	ctx, cancel := context.WithCancel(t.Context())
	exited := make(chan struct{})
	s.stop = func() {
		cancel()
		<-exited
	}
	cmd := s.terminal.prepare(ctx, commandf("%s >>%s 2>&1", s.command, s.log))
	t.Logf("%s$ %s &", filepath.Base(s.terminal.dir), s.command)
	go func() {
		defer close(exited)
		if err := cmd.Run(); ctx.Err() == nil {
			t.Errorf("a service exited (%v): see %s", err, s.terminal.path(s.log))
			serviceFailed.Store(true)
		}
	}()
}

func commandf(format string, args ...any) command { return command(fmt.Sprintf(format, args...)) }

// until waits for a condition.
func until(t *testing.T, what string, holds func() bool) {
	t.Helper()
	began := time.Now()
	for !holds() {
		if time.Since(began) > stepLimit || serviceFailed.Load() {
			t.Fatalf("stopped waiting for %s", what)
		}
		time.Sleep(250 * time.Millisecond)
	}
	t.Logf("waited %v for %s", time.Since(began).Round(time.Second), what)
}
