package tcpbench

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"syscall"
	"testing"
	"time"

	"gopkg.in/yaml.v3"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/operator"
)

// site is one operator with its machine and its internet connection.
type site struct {
	network *network
	index   int
	host    namespace // The operator's machine.
	edge    namespace // The machine with the public address: the home router, or else host.
	machine *machine  // Nil unless the test controls the disk and the clock.

	configFile string
	config     operator.Config
	api        string // The API's URL.
	client     *client.Client
	log        *nodeLog

	wrapper []string // A command that executes its remaining arguments. It applies from the next start.
	process *exec.Cmd
	ended   chan struct{} // Closed once process has ended.
}

// newSite creates an operator's machine, and rewrites its configuration for that machine.
func (n *network) newSite(t *testing.T, i int, configFile string) *site {
	t.Helper()
	s := &site{network: n, index: i, host: newNamespace(t), configFile: configFile, log: new(nodeLog)}
	if slices.Contains(n.machines, i) {
		s.machine = newMachine()
	}
	test, own := n.testAddress(), n.ipv4(i)
	if !n.apiOnLine {
		test, own = fmt.Sprintf("10.%d.%d.1", n.id, i), fmt.Sprintf("10.%d.%d.2", n.id, i)
		n.own.sh(t, `ip link add name %[1]s type veth peer name local0 netns %[2]s
			ip address add %[3]s/24 dev %[1]s; ip link set %[1]s up`, fmt.Sprintf("local%d-%d", n.id, i),
			s.host.path(), test)
		s.host.sh(t, "ip address add %s/24 dev local0; ip link set local0 up", own)
	}
	var err error
	s.config, err = operator.LoadConfig(configFile)
	must(t, err)
	if n.configure != nil {
		n.configure(&s.config)
	}
	if slices.Contains(n.noIPv4, i) {
		s.config.P2P.Listen = []string{"/ip6/::/tcp/9470"}
	}
	s.config.L1RPC, s.config.API.Listen = []string{forward(t, test, s.config.L1RPC[0])}, own+":8770"
	s.api = "http://" + s.config.API.Listen
	s.client, err = client.New([]string{s.api},
		client.WithHTTP(&http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 64}}))
	must(t, err)
	t.Cleanup(func() {
		if s.process != nil {
			s.stop(syscall.SIGKILL)
			t.Logf("operator %d: peak memory %d MiB", i, s.process.ProcessState.SysUsage().(*syscall.Rusage).Maxrss>>10)
		}
	})
	return s
}

// connect gives the site its internet connection, and returns the device for the router.
func (s *site) connect(t *testing.T) *os.File {
	t.Helper()
	n := s.network
	if s.edge = s.host; slices.Contains(n.homes, s.index) {
		s.addHomeRouter(t)
	}
	device := openTUN(t, s.edge, "wan")
	if !slices.Contains(n.noIPv4, s.index) {
		s.edge.sh(t, "ip address add %s/24 dev wan", n.ipv4(s.index))
	}
	if slices.Contains(n.ipv6, s.index) {
		s.edge.sh(t, "ip address add %s/64 dev wan nodad", n.ipv6Address(s.index))
	}
	s.limit(t, "wan", n.mbit, usualQueue)
	return device
}

// usualQueue is how long a packet can wait in front of a limited link.
const usualQueue = 200 * time.Millisecond

// limit sets the speed at which a device of the edge sends. All packets wait in one queue, as in a simple home router.
func (s *site) limit(t *testing.T, device string, mbit float64, queue time.Duration) {
	t.Helper()
	s.edge.sh(t, "tc qdisc replace dev %s root tbf rate %gmbit burst 16kb latency %dms", device, mbit,
		queue.Milliseconds())
}

// addHomeRouter puts a NAT router between the host and the internet.
func (s *site) addHomeRouter(t *testing.T) {
	t.Helper()
	s.edge = newNamespace(t)
	s.edge.sh(t, `ip link add name lan type veth peer name lan netns %s
		ip address add 192.168.1.1/24 dev lan; ip link set lan up
		echo 1 >/proc/sys/net/ipv4/ip_forward`, s.host.path())
	s.host.sh(t, "ip address add 192.168.1.2/24 dev lan; ip link set lan up; ip route add default via 192.168.1.1")
	s.edge.sh(t, `nft 'table ip home {
		chain ports { type nat hook prerouting priority dstnat; }
		chain outgoing { type nat hook postrouting priority srcnat; oifname wan masquerade; }
		chain input { type filter hook input priority filter; iifname wan drop; }
		chain passing { type filter hook forward priority filter; ct state invalid drop; }
	}'`)
	s.forwardPort(t, true)
}

// forwardPort selects whether the home router passes new connections to the operator, or drops them.
func (s *site) forwardPort(t *testing.T, open bool) {
	t.Helper()
	s.edge.sh(t, "nft flush chain ip home ports")
	if open {
		s.edge.sh(t, "nft add rule ip home ports iifname wan tcp dport 9470 dnat to 192.168.1.2")
	}
}

// start writes s.config, and runs the operator until stop is called or the network ends.
func (s *site) start(t *testing.T) {
	t.Helper()
	text, err := yaml.Marshal(s.config)
	must(t, err)
	must(t, os.WriteFile(s.configFile, text, 0o600))
	args := append(slices.Clone(s.wrapper), s.network.binary, "operator", "run", "--config", s.configFile)
	process, ended := exec.Command(args[0], args[1:]...), make(chan struct{})
	output := s.log.pipe(t)
	defer func() { _ = output.Close() }()
	process.Stderr = output
	wait, err := s.launch(process)
	must(t, err)
	s.process, s.ended = process, ended
	go func() {
		defer close(ended)
		wait()
	}()
}

// launch starts a process on the operator's machine. It returns a function that waits until the process has ended.
func (s *site) launch(process *exec.Cmd) (wait func(), err error) {
	if s.machine != nil {
		return s.machine.launch(s.host, process)
	}
	return func() { _ = process.Wait() }, s.host.do(process.Start)
}

// stop sends a signal to the operator, and waits until it has ended.
func (s *site) stop(signal syscall.Signal) {
	_ = s.process.Process.Signal(signal) // It may have ended already.
	<-s.ended
}
