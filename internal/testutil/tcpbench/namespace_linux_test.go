package tcpbench

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"runtime"
	"sync"
	"testing"

	"golang.org/x/sys/unix"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// checkIsolation returns an error unless this process has new network and PID namespaces. The first keeps the tests
// from changing the host's network. The second ends all processes when this one ends, even if it is killed.
var checkIsolation = sync.OnceValue(func() error {
	interfaces, err := net.Interfaces()
	if err != nil {
		return err
	}
	return isolated(os.Getpid(), interfaces)
})

func isolated(pid int, interfaces []net.Interface) error {
	if pid != 1 || len(interfaces) != 1 || interfaces[0].Flags&net.FlagUp != 0 {
		return errors.New("this test changes network settings, and only runs in new network and PID namespaces: " +
			"use `make network-test` or `make bench-tcp`")
	}
	return nil
}

func TestIsolatedRejectsANetworkThatIsInUse(t *testing.T) {
	down, up := net.Interface{Name: "lo"}, net.Interface{Name: "lo", Flags: net.FlagUp}
	must(t, isolated(1, []net.Interface{down}))
	for name, err := range map[string]error{
		"another interface": isolated(1, []net.Interface{down, {Name: "eth0"}}),
		"loopback is up":    isolated(1, []net.Interface{up}),
		"other processes":   isolated(2, []net.Interface{down}),
	} {
		if err == nil {
			t.Errorf("%s: got no error", name)
		}
	}
}

// namespace is a network namespace.
type namespace struct{ file *os.File }

// ownNamespace returns the namespace of the test itself. It ends the test if that may be the host's.
func ownNamespace(t *testing.T) namespace {
	t.Helper()
	must(t, checkIsolation())
	return openNamespace(t, func() error { return nil })
}

// newNamespace creates a namespace that exists until the test ends.
func newNamespace(t *testing.T) namespace {
	t.Helper()
	return openNamespace(t, func() error { return unix.Unshare(unix.CLONE_NEWNET) })
}

// openNamespace returns the namespace that a thread is in after enter. It selects Reno, because Linux's usual CUBIC
// may not be allowed in a namespace. Both slow down after a loss, unlike the BBR that the host may default to.
func openNamespace(t *testing.T, enter func() error) (ns namespace) {
	t.Helper()
	must(t, onNewThread(func() (err error) {
		if err = enter(); err == nil {
			ns.file, err = os.Open("/proc/thread-self/ns/net")
		}
		return err
	}))
	t.Cleanup(func() { _ = ns.file.Close() })
	ns.sh(t, "ip link set lo up; echo reno >/proc/sys/net/ipv4/tcp_congestion_control")
	return ns
}

// onNewThread calls f on a thread that no other goroutine uses afterward.
func onNewThread(f func() error) error {
	result := make(chan error)
	go func() {
		runtime.LockOSThread()
		result <- f()
	}()
	return <-result
}

// enter moves the calling thread, which must be locked, into the namespace.
func (ns namespace) enter() error { return unix.Setns(int(ns.file.Fd()), unix.CLONE_NEWNET) }

// do calls f in the namespace. The processes, devices and sockets that f creates belong to it.
func (ns namespace) do(f func() error) error {
	return onNewThread(func() error {
		if err := ns.enter(); err != nil {
			return err
		}
		return f()
	})
}

// path returns the name by which `ip` finds the namespace.
func (ns namespace) path() string { return fmt.Sprintf("/proc/%d/fd/%d", os.Getpid(), ns.file.Fd()) }

// sh runs a shell script in the namespace, and ends the test if a command fails.
func (ns namespace) sh(t *testing.T, format string, args ...any) {
	t.Helper()
	script := fmt.Sprintf(format, args...)
	must(t, ns.do(func() error {
		if out, err := exec.Command("sh", "-ec", script).CombinedOutput(); err != nil {
			return fmt.Errorf("%s: %w\n%s", script, err, out)
		}
		return nil
	}))
}

// dial opens a connection from inside the namespace to an IP address and port.
func (ns namespace) dial(ctx context.Context, network, address string) (conn net.Conn, err error) {
	err = ns.do(func() error {
		conn, err = new(net.Dialer).DialContext(ctx, network, address)
		return err
	})
	return conn, err
}
