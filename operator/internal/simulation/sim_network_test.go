package simulation

import (
	"cmp"
	"context"
	"errors"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/internal/testutil/simnet"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/httplimit/pipetest"
	"github.com/espresso-avs/espresso/operator/internal/inspect"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
)

// simNetwork is a wide-area network with a modeled Ethereum and a host for users. Its nodes start as real ones do.
type simNetwork struct {
	*wan
	ethereum *simEthereum
	users    *simnet.Host // Runs the clients, the full nodes, the relay and the builder.
	local    sync.Map     // The *pipetest.Listener of each server that is reached without delay, by address.
}

// simHostKey is the key of the context value that holds the host from which a service connects.
type simHostKey struct{}

// newSimNetwork starts Ethereum, and routes all HTTP requests of the process through the simulation.
func newSimNetwork(w *wan, settings simL1Settings) *simNetwork {
	s := &simNetwork{wan: w}
	s.users = s.links.AddHost(1000)
	s.users.SetZone(simnet.AnyZone)
	httpx.DialContext, httpx.ListenTCP = s.dialSocket, s.listenSocket
	httpx.SharedTransport = httpx.NewClient(httpx.ClientOptions{}).Transport
	for i, host := range s.hosts { // A socket does not have to name the network key, which changes with the machine.
		if !s.setup.amongLast(i, s.setup.closed) {
			s.start.Sockets[i] = host.Addr().String() + ":9470"
		}
	}
	s.ethereum = newSimEthereum(w, settings)
	go func() { _ = http.Serve(s.listenLocally(simL1Address), s.ethereum) }()
	raw, err := s.ethereum.deployment.Encode()
	s.must(errors.Join(err, os.WriteFile(s.path("deployment.json"), raw, 0o600)))
	return s
}

func (s *simNetwork) path(name string) string {
	return filepath.Join(os.Getenv(operatortest.DirVariable), name)
}

func (s *simNetwork) listenLocally(address string) net.Listener {
	l := pipetest.New()
	s.local.Store(address, l)
	return l
}

func (s *simNetwork) dialSocket(ctx context.Context, network, address string) (net.Conn, error) {
	if l, ok := s.local.Load(address); ok {
		conn, err := l.(*pipetest.Listener).Client().Transport.(*http.Transport).DialContext(ctx, network, address)
		if err == nil && address != simL1Address {
			conn = signerPipe{conn}
		}
		return conn, err
	}
	host, _ := ctx.Value(simHostKey{}).(*simnet.Host)
	conn, err := cmp.Or(host, s.users).Dial(ctx, address)
	if err == nil {
		simnet.KeepAlive(conn, simKeepAlive)
	}
	return conn, err
}

func (s *simNetwork) listenSocket(address string) (net.Listener, error) {
	for _, host := range s.hosts {
		if strings.HasPrefix(address, host.Addr().String()+":") {
			return host.Listen(address)
		}
	}
	return s.users.Listen(address)
}

func (s *simNetwork) dialEthereum(log zerolog.Logger, line http.RoundTripper) *chain.Chain {
	l1, err := chain.New(chain.Config{URLs: []string{"http://" + simL1Address}, ChainID: s.start.Domain.ChainID,
		Log: log, Interval: s.ethereum.poll, Transport: line})
	s.must(err)
	return l1
}

// nodeLog returns the logger of node i, which is silent unless NODE_LOG is set.
func nodeLog(i int) zerolog.Logger {
	if level, err := zerolog.ParseLevel(os.Getenv(simLogVariable)); err == nil && level != zerolog.NoLevel {
		return zerolog.New(os.Stdout).Level(level).With().Timestamp().Int("node", i).Logger()
	}
	return zerolog.Nop()
}

// openNode creates node i as `espresso operator run` does. The caller provides the signer, the log and further hooks.
func (s *simNetwork) openNode(ctx context.Context, i int, cfg operator.Config, l1 *chain.Chain,
	deps operator.Dependencies) (*operator.Node, error) {
	s.must(l1.Resume(filepath.Join(cfg.DataDir, "l1.position")))
	genesis, err := daemon.AwaitStart(ctx, l1, s.ethereum.deployment, deps.Log,
		filepath.Join(cfg.DataDir, "genesis.json"))
	if err != nil {
		return nil, err
	}
	deps.Start, err = operator.FromRegistry(genesis)
	s.must(err)
	ethereum, hooks := operator.NewEthereum(l1, s.ethereum.deployment), inspect.HooksOf(&deps)
	deps.L1, deps.Now, deps.TreeFrom, hooks.Network = ethereum, time.Now, s.setup.treeFrom, s.hosts[i]
	s.wrapHooks(i, hooks)
	return daemon.AwaitNode(ctx, cfg, deps, ethereum)
}
