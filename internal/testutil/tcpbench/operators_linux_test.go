package tcpbench

import (
	"bufio"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"
	"time"

	"gopkg.in/yaml.v3"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/operator"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func run(t *testing.T, name string, args ...string) {
	t.Helper()
	if out, err := exec.CommandContext(t.Context(), name, args...).CombinedOutput(); err != nil {
		t.Fatalf("%s %v: %v\n%s", name, args, err, out)
	}
}

// start runs a process until the test ends.
func start(t *testing.T, process *exec.Cmd) {
	t.Helper()
	process.Cancel = func() error { return process.Process.Signal(syscall.SIGTERM) }
	process.WaitDelay = 20 * time.Second
	process.SysProcAttr = cmp.Or(process.SysProcAttr, &syscall.SysProcAttr{})
	process.SysProcAttr.Pdeathsig = syscall.SIGTERM // A test that times out does not run its cleanup functions.
	must(t, process.Start())
	t.Cleanup(func() { _ = process.Wait() })
}

// startOperators sets up a chain with `espresso devnet`, and then moves each operator into its own network namespace.
// It returns a client for each operator.
func startOperators(t *testing.T, binary string, n, epochBlocks int, mbit float64) (nodes []*client.Client) {
	t.Helper()
	if interfaces, err := net.Interfaces(); err != nil || len(interfaces) != 1 {
		t.Fatalf("the benchmark changes network settings, and must run in a new network namespace (%v)", err)
	}
	run(t, "ip", "link", "set", "lo", "up")
	for i := range n {
		run(t, "ip", "address", "add", hostAddress(i)+"/32", "dev", "lo")
	}
	configs := prepareChain(t, binary, n, epochBlocks)
	for i := range n {
		run(t, "ip", "address", "del", hostAddress(i)+"/32", "dev", "lo")
	}
	startRouter(t, n)
	run(t, "ip", "address", "add", hostAddress(n)+"/24", "dev", deviceName(n))
	run(t, "ip", "link", "set", deviceName(n), "up")
	for i, path := range configs {
		cfg, err := operator.LoadConfig(path)
		must(t, err)
		cfg.L1RPC = []string{forward(t, hostAddress(n), cfg.L1RPC[0])}
		cfg.API.Listen = hostAddress(i) + ":8770"
		text, err := yaml.Marshal(cfg)
		must(t, err)
		must(t, os.WriteFile(path, text, 0o600))
		startInNamespace(t, i, mbit, binary, "operator", "run", "--config", path)
		node, err := client.New([]string{"http://" + cfg.API.Listen},
			client.WithHTTP(&http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 64}}))
		must(t, err)
		nodes = append(nodes, node)
	}
	return nodes
}

// prepareChain starts a devnet, and stops its operators once the chain runs. The devnet's Ethereum keeps running. It
// returns the operators' configuration files.
func prepareChain(t *testing.T, binary string, n, epochBlocks int) (configs []string) {
	t.Helper()
	dir := t.TempDir()
	var sockets []string
	for i := range n {
		sockets = append(sockets, hostAddress(i)+":9470")
	}
	text, err := json.Marshal(sockets)
	must(t, err)
	must(t, os.WriteFile(filepath.Join(dir, "sockets.json"), text, 0o600))
	devnet := exec.CommandContext(t.Context(), binary, "devnet", "--json", "--processes", "--data-dir", dir,
		"--operators", strconv.Itoa(n), "--epoch-blocks", strconv.Itoa(epochBlocks), "--log-level", "error")
	devnet.Stderr = os.Stderr
	out, err := devnet.StdoutPipe()
	must(t, err)
	start(t, devnet)
	var pids []int
	for lines, stopped := bufio.NewScanner(out), 0; stopped < n; {
		var line struct {
			Event string
			PID   int
			Args  []string
		}
		if !lines.Scan() {
			t.Fatal("the devnet has ended")
		}
		must(t, json.Unmarshal(lines.Bytes(), &line))
		switch {
		case line.Event == "process" && line.Args[0] == "operator":
			pids, configs = append(pids, line.PID), append(configs, line.Args[len(line.Args)-1])
		case line.Event == "started":
			for _, pid := range pids {
				must(t, syscall.Kill(pid, syscall.SIGTERM))
			}
		case line.Event == "killed":
			stopped++
		}
	}
	go func() { _, _ = io.Copy(io.Discard, out) }()
	return inOrderOfSockets(t, configs, sockets)
}

// inOrderOfSockets sorts configuration files by the socket on which their node listens.
func inOrderOfSockets(t *testing.T, configs, sockets []string) (sorted []string) {
	t.Helper()
	bySocket := map[string]string{}
	for _, path := range configs {
		cfg, err := operator.LoadConfig(path)
		must(t, err)
		bySocket[cfg.P2P.Listen[0]] = path
	}
	for _, socket := range sockets {
		sorted = append(sorted, bySocket[socket])
	}
	return sorted
}

// forward makes an HTTP service on loopback available at the given IP address, and returns its new URL.
func forward(t *testing.T, ip, service string) string {
	t.Helper()
	target, err := url.Parse(service)
	must(t, err)
	listener, err := net.Listen("tcp", ip+":0")
	must(t, err)
	proxy := &httputil.ReverseProxy{
		Rewrite:      func(r *httputil.ProxyRequest) { r.SetURL(target) },
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) },
	}
	server := &httptest.Server{Listener: listener, Config: &http.Server{ReadHeaderTimeout: time.Minute, Handler: proxy}}
	server.Start()
	t.Cleanup(server.Close)
	return server.URL
}

// startInNamespace runs a command in a new network namespace, whose only route is host i's device. The kernel limits
// the device's upload, and queues up to 200 ms of packets in one queue, like a simple home router.
func startInNamespace(t *testing.T, i int, mbit float64, command ...string) {
	t.Helper()
	script := fmt.Sprintf(`read moved && ip link set lo up && ip address add %[1]s/24 dev %[2]s &&
		ip link set %[2]s up && tc qdisc add dev %[2]s root tbf rate %[3]gmbit burst 16kb latency 200ms && exec "$@"`,
		hostAddress(i), deviceName(i), mbit)
	process := exec.CommandContext(t.Context(), "sh", append([]string{"-c", script, "sh"}, command...)...)
	process.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET}
	process.Stderr = os.Stderr
	moved, err := process.StdinPipe()
	must(t, err)
	t.Cleanup(func() { // This runs after the process has ended.
		if state := process.ProcessState; state != nil {
			t.Logf("operator %d: peak memory %d MiB", i, state.SysUsage().(*syscall.Rusage).Maxrss>>10)
		}
	})
	start(t, process)
	run(t, "ip", "link", "set", deviceName(i), "netns", strconv.Itoa(process.Process.Pid))
	_, err = io.WriteString(moved, "\n")
	must(t, err)
}
