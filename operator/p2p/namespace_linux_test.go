package p2p_test

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/prometheus/client_golang/prometheus"
)

// insideNamespace is the environment variable that is set in a process running inside a network namespace.
const insideNamespace = "ESPRESSO_TEST_NAMESPACE"

// inNamespace reruns the calling test in a new network namespace with the given addresses, and reports whether the
// caller is that second run. If namespaces are not available, the test uses loopback instead.
func inNamespace(t *testing.T, addresses ...string) (inside, loopback bool) {
	t.Helper()
	if os.Getenv(insideNamespace) == t.Name() {
		ip(t, "link", "set", "lo", "up")
		for _, a := range addresses {
			args := []string{"address", "add", a, "dev", "lo"}
			if strings.Contains(a, ":") {
				args = append(args, "nodad") // Skip duplicate address detection, which is unnecessary here.
			}
			ip(t, args...)
		}
		return true, false
	}
	attr := &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWUSER | syscall.CLONE_NEWNET,
		UidMappings: []syscall.SysProcIDMap{{ContainerID: 0, HostID: os.Getuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{ContainerID: 0, HostID: os.Getgid(), Size: 1}}}
	try := exec.CommandContext(t.Context(), "ip", "link", "set", "lo", "up")
	try.SysProcAttr = attr
	if out, err := try.CombinedOutput(); err != nil {
		t.Logf("no network namespace here, so this runs on loopback: %v %s", err, out)
		return true, true
	}
	again := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$", "-test.v")
	again.SysProcAttr, again.Env = attr, append(os.Environ(), insideNamespace+"="+t.Name())
	if out, err := again.CombinedOutput(); err != nil {
		t.Fatalf("in the namespace: %v\n%s", err, out)
	}
	return false, false
}

func ip(t *testing.T, args ...string) {
	t.Helper()
	if out, err := exec.CommandContext(t.Context(), "ip", args...).CombinedOutput(); err != nil {
		t.Fatalf("ip %v: %v %s", args, err, out)
	}
}

func TestNetworkConnectsOperatorsBehindOneAddress(t *testing.T) {
	inside, loopback := inNamespace(t, "192.0.2.1/32")
	if !inside {
		return
	}
	listen := "192.0.2.1:0"
	if loopback {
		listen = "127.0.0.1:0"
	}
	_, nodes := mesh(t, 12, func(c *p2p.Config) { c.Listen = []string{listen} })
	if sent := nodes[0].Broadcast(p2p.ClassConsensus, []byte("to everybody")); sent != 11 {
		t.Fatalf("%d operators reached, want 11", sent)
	}
	for _, n := range nodes[1:] {
		n.next(t)
	}
}

// By default, libp2p stops all IPv6 dials after 100 consecutive failures. This network must keep dialing.
func TestNetworkKeepsDialingIPv6AfterFailures(t *testing.T) {
	inside, loopback := inNamespace(t, "2600:1::1/128")
	if !inside {
		return
	}
	host := "2600:1::1"
	if loopback {
		host = "::1"
	}
	w := newCluster(t, 3)
	a := w.start(t, 0, func(c *p2p.Config) {
		c.Listen = []string{"[" + host + "]:0"}
		c.Limits.Backoff, c.Limits.BackoffTo = time.Millisecond, time.Millisecond
	})
	b := w.start(t, 1, func(c *p2p.Config) { c.Listen = []string{"[" + host + "]:0"} })
	broken, err := net.Listen("tcp", "["+host+"]:0")
	if err != nil {
		t.Fatal(err)
	}
	defer broken.Close()
	go func() {
		for c, err := broken.Accept(); err == nil; c, err = broken.Accept() {
			c.Close()
		}
	}()
	gone := p2p.Peer{Operator: operatorAddress(2),
		Socket: fmt.Sprintf("/ip6/%s/tcp/%d/p2p/%s", host, broken.Addr().(*net.TCPAddr).Port, b.ID())}
	if err := a.SetPeers([]p2p.Peer{gone}); err != nil {
		t.Fatal(err)
	}
	eventually(t, "a hundred dials failed", func() bool {
		return total(t, a.reg, "espresso_p2p_failed_dials_total") > 110
	})
	if err := a.SetPeers([]p2p.Peer{{Operator: operatorAddress(1), Socket: b.Socket()}}); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the living one connected", func() bool { return a.Connected() == 1 })
}

// total returns the value of a counter without labels.
func total(t *testing.T, reg *prometheus.Registry, name string) float64 {
	t.Helper()
	families, err := reg.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		if f.GetName() == name {
			return f.GetMetric()[0].GetCounter().GetValue()
		}
	}
	return 0
}
