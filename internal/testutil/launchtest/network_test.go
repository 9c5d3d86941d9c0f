//go:build unix

package launchtest

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/big"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

// network is a devnet with --processes, together with the further services that a test starts.
type network struct {
	t      *testing.T
	dir    string // the working directory of all commands; the devnet's files are in net
	binary string
	port   int // Ethereum's port, which is followed by those of the operators' APIs

	devnet   *service
	services map[string]*service
}

// service is a process that the test or its devnet has started.
type service struct {
	args   []string
	pid    int
	exited chan error // nil if the devnet started the process
}

// devnetEvent holds the fields of the devnet's JSON output that the tests use.
type devnetEvent struct {
	Event, Program   string
	Pid, Checkpoints int
	Args             []string
}

// startNetwork starts a devnet with the given flags, and waits until it has posted a few checkpoints.
func startNetwork(t *testing.T, flags ...string) *network {
	n := &network{t: t, dir: t.TempDir(), binary: filepath.Join(buildBinary(t), "espresso"), port: freePorts(t),
		services: map[string]*service{}}
	t.Cleanup(func() { showLogs(t, n.dir) })
	n.devnet = n.start("devnet", append([]string{"devnet", "--processes", "--json", "--data-dir", "net",
		"--until-file", "stop", "--l1-port", fmt.Sprint(n.port), "--api-port", fmt.Sprint(n.port + 1)}, flags...)...)
	n.until("three checkpoints", func() bool {
		return slices.ContainsFunc(n.events("summary"), func(e devnetEvent) bool { return e.Checkpoints >= 3 })
	})
	for _, e := range n.events("process") {
		n.services[e.Program] = &service{args: e.Args, pid: e.Pid}
	}
	return n
}

func (n *network) l1() string           { return fmt.Sprint("http://127.0.0.1:", n.port) }
func (n *network) address(i int) string { return fmt.Sprint("127.0.0.1:", n.port+1+i) }
func (n *network) api(i int) string     { return "http://" + n.address(i) }

func (n *network) path(name string) string { return filepath.Join(n.dir, name) }

func (n *network) write(name, format string, args ...any) {
	must(n.t, os.WriteFile(n.path(name), fmt.Appendf(nil, format, args...), 0o600))
}

func (n *network) read(name string) []byte {
	content, err := os.ReadFile(n.path(name))
	must(n.t, err)
	return content
}

func (n *network) events(name string) (out []devnetEvent) {
	for line := range bytes.Lines(n.read("devnet.out")) {
		var e devnetEvent
		if json.Unmarshal(line, &e) == nil && e.Event == name { // The last line can be incomplete.
			out = append(out, e)
		}
	}
	return out
}

func (n *network) command(ctx context.Context, program string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir, cmd.Env = n.dir, append(os.Environ(), "XDG_STATE_HOME="+n.path("state"))
	cmd.Cancel, cmd.WaitDelay = func() error { return cmd.Process.Signal(syscall.SIGTERM) }, 2*stopLimit
	return cmd
}

// try runs a program to its end, and returns its standard output and its standard error.
func (n *network) try(program string, args ...string) (stdout, stderr []byte, err error) {
	ctx, cancel := context.WithTimeout(n.t.Context(), stepLimit)
	defer cancel()
	var messages bytes.Buffer
	cmd := n.command(ctx, program, args...)
	cmd.Stderr = &messages
	if stdout, err = cmd.Output(); err != nil {
		err = fmt.Errorf("%s %s: %w\n%s", filepath.Base(program), strings.Join(args, " "), err, &messages)
	}
	return stdout, messages.Bytes(), err
}

// espresso runs a command that must succeed.
func (n *network) espresso(args ...string) []byte {
	n.t.Helper()
	stdout, _, err := n.try(n.binary, args...)
	must(n.t, err)
	return stdout
}

// start runs espresso until the test ends. It appends the standard output to NAME.out, and the log to NAME.log.
func (n *network) start(name string, args ...string) *service {
	open := func(suffix string) *os.File {
		file, err := os.OpenFile(n.path(name+suffix), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
		must(n.t, err)
		n.t.Cleanup(func() { _ = file.Close() }) // Only the process writes to it.
		return file
	}
	cmd := n.command(n.t.Context(), n.binary, args...)
	cmd.Stdout, cmd.Stderr = open(".out"), open(".log")
	must(n.t, cmd.Start())
	s := &service{args: args, pid: cmd.Process.Pid, exited: make(chan error, 1)}
	go func() {
		s.exited <- cmd.Wait()
		close(s.exited)
	}()
	n.t.Cleanup(func() { <-s.exited })
	n.services[name] = s
	return s
}

// kill sends SIGKILL to a service, and waits until it has exited.
func (n *network) kill(name string) {
	s := n.services[name]
	if err := syscall.Kill(s.pid, syscall.SIGKILL); err != nil {
		n.t.Fatalf("%s had already exited: %v", name, err)
	}
	n.until(name+" to exit", func() bool { return errors.Is(syscall.Kill(s.pid, 0), syscall.ESRCH) })
}

func (n *network) restart(name string) { n.start(name, n.services[name].args...) }

// until waits for a condition. It fails at once if the devnet exits.
func (n *network) until(what string, holds func() bool) {
	n.t.Helper()
	for limit := time.After(stepLimit); !holds(); {
		select {
		case err := <-n.devnet.exited:
			n.t.Fatalf("the devnet exited while waiting for %s: %v", what, err)
		case <-limit:
			n.t.Fatalf("timed out waiting for %s", what)
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// awaitFinalHead waits until the current head of Ethereum is finalized.
func (n *network) awaitFinalHead() {
	l1 := dial(n.t, fmt.Sprint("127.0.0.1:", n.port))
	head, err := l1.BlockNumber(n.t.Context())
	must(n.t, err)
	n.until("Ethereum's head to be final", func() bool {
		final, err := l1.HeaderByNumber(n.t.Context(), big.NewInt(int64(rpc.FinalizedBlockNumber)))
		return err == nil && final.Number.Uint64() >= head
	})
}

// addressOf returns the Ethereum address in a keystore.
func (n *network) addressOf(file string) common.Address {
	info, err := keystore.Inspect(n.path(file))
	must(n.t, err)
	return common.HexToAddress(info.Public)
}

// finish stops the devnet, and requires that its own checks of the run pass.
func (n *network) finish() {
	n.write("stop", "")
	select {
	case err := <-n.devnet.exited:
		must(n.t, err)
	case <-time.After(stepLimit):
		n.t.Fatal("the devnet did not finish")
	}
}
