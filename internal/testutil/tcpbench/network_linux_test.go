package tcpbench

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/operator"
)

// layout describes a network. The lists hold the numbers of operators.
type layout struct {
	operators int
	mbit      float64  // The speed of every uplink.
	devnet    []string // More flags for `espresso devnet`.
	homes     []int    // These are behind a NAT router, which forwards their port.
	ipv6      []int    // These have an IPv6 address.
	noIPv4    []int    // These have no IPv4 address, and register their IPv6 address.
	machines  []int    // These have a disk and a clock that the test controls.
	// apiOnLine makes the API and Ethereum use the operator's internet connection. Otherwise they use a local link,
	// which has no faults.
	apiOnLine bool
	// configure changes the configuration that the devnet wrote for an operator.
	configure func(*operator.Config)
}

// network is a chain whose operators each have their own network namespace. Several can run at the same time.
type network struct {
	layout
	id     int
	binary string
	own    namespace // The test's own namespace, which also has Ethereum.
	router *router
	sites  []*site
}

var networks atomic.Int32

// ipv4 returns the public address of host i, from the range that is reserved for benchmarks.
func (n *network) ipv4(i int) string { return fmt.Sprintf("198.18.%d.%d", n.id, i+1) }

func (n *network) ipv6Address(i int) string { return fmt.Sprintf("2001:db8:%d::%d", n.id, i+1) }

// testAddress returns the public address of the test itself.
func (n *network) testAddress() string { return n.ipv4(n.operators) }

// startNetwork sets up a chain with the binary in TCP_BINARY, and moves each operator into its own network namespace.
// It returns once all operators follow the chain. They run until the test ends.
func startNetwork(t *testing.T, l layout) *network {
	t.Helper()
	n := &network{layout: l, id: int(networks.Add(1)), binary: os.Getenv("TCP_BINARY"), own: ownNamespace(t)}
	dir := n.prepareChain(t)
	var devices []*os.File
	for i := range l.operators {
		s := n.newSite(t, i, filepath.Join(dir, fmt.Sprint("operator-", i), "operator.yaml"))
		n.sites, devices = append(n.sites, s), append(devices, s.connect(t))
	}
	device := fmt.Sprint("wan", n.id)
	n.router = startRouter(append(devices, openTUN(t, n.own, device)))
	n.own.sh(t, "ip address add %s/24 dev %s", n.testAddress(), device)
	for i := range l.operators + 1 {
		n.router.assign(n.ipv4(i), i)
		n.router.assign(n.ipv6Address(i), i)
	}
	for _, s := range n.sites {
		s.start(t)
	}
	n.awaitChain(t)
	return n
}

// clients returns a client for each operator.
func (n *network) clients() (nodes []*client.Client) {
	for _, s := range n.sites {
		nodes = append(nodes, s.client)
	}
	return nodes
}

// awaitChain waits until every node is connected to all others and has indexed 20 more blocks.
func (n *network) awaitChain(t *testing.T) {
	t.Helper()
	deadline, goal := time.Now().Add(3*time.Minute), uint64(0)
	for i := 0; i < len(n.sites); time.Sleep(200 * time.Millisecond) {
		s, err := n.sites[i].client.Status(t.Context())
		if err == nil && goal == 0 {
			goal = s.Height + 20
		}
		if err == nil && s.Peers == len(n.sites)-1 && s.Height >= goal {
			i++
		} else if time.Now().After(deadline) {
			t.Fatalf("operator %d does not follow the chain: %+v, %v", i, s, err)
		}
	}
}

// prepareChain starts a devnet whose operators register their public addresses, and returns its directory. Once the
// chain runs, it stops every service except Ethereum.
func (n *network) prepareChain(t *testing.T) (dir string) {
	t.Helper()
	var sockets []string
	for i := range n.operators {
		address := n.ipv4(i)
		if slices.Contains(n.noIPv4, i) {
			address = n.ipv6Address(i)
		}
		n.own.sh(t, "ip address add %s dev lo", address)
		defer n.own.sh(t, "ip address del %s dev lo", address)
		sockets = append(sockets, net.JoinHostPort(address, "9470"))
	}
	text, err := json.Marshal(sockets)
	must(t, err)
	dir = t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, "sockets.json"), text, 0o600))
	devnet := exec.CommandContext(t.Context(), n.binary, append([]string{"devnet", "--json", "--processes",
		"--data-dir", dir, "--operators", strconv.Itoa(n.operators), "--log-level", "error",
		"--l1-port", strconv.Itoa(8545 + n.id), "--api-port", strconv.Itoa(8770 + 100*n.id)}, n.devnet...)...)
	devnet.Stderr = os.Stderr
	out, err := devnet.StdoutPipe()
	must(t, err)
	must(t, devnet.Start())
	t.Cleanup(func() { _ = devnet.Wait() })
	stopServices(t, out)
	go func() { _, _ = io.Copy(io.Discard, out) }()
	return dir
}

// stopServices reads a devnet's events until its chain runs, and then stops the processes that it started.
func stopServices(t *testing.T, events io.Reader) {
	t.Helper()
	var pids []int
	for lines, stopped := bufio.NewScanner(events), 0; stopped == 0 || stopped < len(pids); {
		var line struct {
			Event string
			PID   int
		}
		if !lines.Scan() {
			t.Fatal("the devnet has ended")
		}
		must(t, json.Unmarshal(lines.Bytes(), &line))
		switch line.Event {
		case "process":
			pids = append(pids, line.PID)
		case "started":
			for _, pid := range pids {
				must(t, syscall.Kill(pid, syscall.SIGTERM))
			}
		case "killed":
			stopped++
		}
	}
}

// forward makes an HTTP service on loopback available at all addresses of the test, and returns its URL at the given
// one.
func forward(t *testing.T, ip, service string) string {
	t.Helper()
	target, err := url.Parse(service)
	must(t, err)
	listener, err := net.Listen("tcp", ":0")
	must(t, err)
	proxy := &httputil.ReverseProxy{
		Rewrite:      func(r *httputil.ProxyRequest) { r.SetURL(target) },
		ErrorLog:     log.New(io.Discard, "", 0), // Operators may close their connections at any time.
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) },
	}
	server := &httptest.Server{Listener: listener, Config: &http.Server{ReadHeaderTimeout: time.Minute, Handler: proxy}}
	server.Start()
	t.Cleanup(server.Close)
	return fmt.Sprintf("http://%s:%d", ip, listener.Addr().(*net.TCPAddr).Port)
}
