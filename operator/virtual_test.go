package operator

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/internal/testutil/simnet"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
)

// The links of a cluster in virtual time are those of a data center.
const (
	lanDelay = time.Millisecond
	lanMbit  = 10_000
)

// runCluster calls test with n nodes that have not started yet. They run in virtual time, on a simulated local network,
// so no timeout depends on the speed of the machine. If change is not nil, it changes each node's configuration.
// The test runs again in a new process, and can only call runCluster once.
func runCluster(t *testing.T, n int, change func(*Config), test func(t *testing.T, w *cluster)) {
	t.Helper()
	if os.Getenv(operatortest.DirVariable) == "" {
		operatortest.RunInNewProcess(t, "GOMAXPROCS=1", "NO_PROXY=*")
		return
	}
	operatortest.RunInVirtualTime(t, func(t *testing.T) {
		w := newCluster(t, n, change)
		w.useSimulatedLinks(t.Context())
		test(t, w)
		w.stopAll()
	})
}

// useSimulatedLinks gives each node a simulated host. All HTTP clients of the process and the servers that the test
// starts share one more host, so nothing uses a real socket.
func (cl *cluster) useSimulatedLinks(ctx context.Context) {
	cl.links = simnet.New(func(int, int) time.Duration { return lanDelay })
	go cl.links.Run(ctx)
	outside := cl.addHost()
	for range cl.nodes {
		host := cl.addHost()
		cl.hosts, cl.start.Sockets = append(cl.hosts, host), append(cl.start.Sockets, hostPort(host, 9470))
	}
	httpx.DialContext = func(ctx context.Context, _, address string) (net.Conn, error) {
		return outside.Dial(ctx, address)
	}
	httpx.ListenTCP = outside.Listen
	httpx.SharedTransport = httpx.NewClient(httpx.ClientOptions{}).Transport
	http.DefaultTransport = httpx.SharedTransport
}

// addHost adds a host to the simulated local network.
func (cl *cluster) addHost() *simnet.Host {
	host := cl.links.AddHost(lanMbit)
	host.SkipTLS()
	return host
}

// serverAddress is where a test can start a server for the nodes, such as a relay. It is a port of the first host.
const serverAddress = "10.1.0.1:8000"

// listenForNodes returns the listener at serverAddress.
func (cl *cluster) listenForNodes() net.Listener {
	cl.t.Helper()
	listener, err := httpx.ListenTCP(serverAddress)
	if err != nil {
		cl.t.Fatal(err)
	}
	return listener
}

// attach makes a node use a simulated host instead of real sockets.
func (cl *cluster) attach(host *simnet.Host, cfg *Config, deps *Dependencies) {
	cfg.P2P.Listen, deps.simulation.Network = []string{hostPort(host, 9470)}, host
	deps.Listen = func() net.Listener {
		listener, err := host.Listen(hostPort(host, 8770))
		if err != nil {
			cl.t.Fatal(err)
		}
		return listener
	}
}

func hostPort(host *simnet.Host, port int) string { return fmt.Sprint(host.Addr(), ":", port) }
