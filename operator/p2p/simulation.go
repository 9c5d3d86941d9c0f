package p2p

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/sec"
	"github.com/libp2p/go-libp2p/core/transport"
	ma "github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/optional"
)

// Simulation replaces the operating system's TCP sockets in tests and benchmarks. Streams, admission, queues and limits
// work as they do over TCP. Addresses have the form "ip:port".
type Simulation interface {
	Listen(address string) (net.Listener, error)
	Dial(ctx context.Context, address string) (net.Conn, error)
	// Security returns a replacement for TLS with the given identity, or nil to use TLS.
	Security(crypto.PrivKey) sec.SecureTransport
}

// interceptMessages passes frames and gossip messages through the simulation, if that is an interceptor.
func (c *Config) interceptMessages() {
	in, ok := c.Simulation.(optional.Interceptor)
	if !ok {
		return
	}
	pass := func(ctx context.Context, kind string, body []byte, handle func(context.Context) error) error {
		_, err := in.Intercept(ctx, kind, body, func(ctx context.Context) ([]byte, error) { return nil, handle(ctx) })
		return err
	}
	frames, gossip := c.Handler, c.Gossip
	c.Handler = func(ctx context.Context, from types.Address, class Class, body []byte) error {
		return pass(ctx, class.String(), body, func(ctx context.Context) error {
			return frames(ctx, from, class, body)
		})
	}
	if gossip != nil {
		c.Gossip = func(ctx context.Context, from types.Address, topic string, body []byte) error {
			return pass(ctx, "topic", body, func(ctx context.Context) error { return gossip(ctx, from, topic, body) })
		}
	}
}

// interceptRequests is like interceptMessages, for the handler of one protocol.
func (c *Config) interceptRequests(protocol string, serve Serve) Serve {
	in, ok := c.Simulation.(optional.Interceptor)
	if !ok {
		return serve
	}
	return func(ctx context.Context, from Caller, request []byte) ([]byte, error) {
		return in.Intercept(ctx, "request/"+protocol, request, func(ctx context.Context) ([]byte, error) {
			return serve(ctx, from, request)
		})
	}
}

// connectTimeout limits the wait for a TCP connection, as libp2p's transport does. The kernel repeats its request at
// growing intervals, so a new attempt notices the end of an outage sooner.
const connectTimeout = 5 * time.Second

// dialSocket opens a connection without TLS, over TCP or in the simulation.
func (c *Config) dialSocket(ctx context.Context, addr ma.Multiaddr) (net.Conn, error) {
	kind, hostPort, err := manet.DialArgs(addr)
	if err != nil {
		return nil, fmt.Errorf("socket %s: %w", addr, err)
	}
	if _, err := manet.ToIP(addr); err == nil { // The lookup of a name may take longer.
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, connectTimeout)
		defer cancel()
	}
	if c.Simulation != nil {
		return c.Simulation.Dial(ctx, hostPort)
	}
	return new(net.Dialer).DialContext(ctx, kind, hostPort)
}

// simulatedTransport is a libp2p transport for TCP addresses whose connections come from Config.Simulation.
type simulatedTransport struct {
	cfg       *Config
	upgrader  transport.Upgrader
	resources network.ResourceManager
}

// Dial implements transport.Transport.
func (t *simulatedTransport) Dial(ctx context.Context, to ma.Multiaddr, id peer.ID) (transport.CapableConn, error) {
	scope, err := t.resources.OpenConnection(network.DirOutbound, true, to)
	if err != nil {
		return nil, err
	}
	conn, err := t.dialIn(ctx, scope, to, id)
	if err != nil {
		scope.Done()
	}
	return conn, err
}

func (t *simulatedTransport) dialIn(ctx context.Context, scope network.ConnManagementScope, to ma.Multiaddr,
	id peer.ID) (transport.CapableConn, error) {
	if err := scope.SetPeer(id); err != nil {
		return nil, err
	}
	socket, err := t.cfg.dialSocket(ctx, to)
	if err != nil {
		return nil, err
	}
	conn, err := newSimulatedConn(socket)
	if err != nil {
		return nil, err
	}
	return t.upgrader.Upgrade(ctx, t, conn, network.DirOutbound, id, scope)
}

// Listen implements transport.Transport.
func (t *simulatedTransport) Listen(at ma.Multiaddr) (transport.Listener, error) {
	_, hostPort, err := manet.DialArgs(at)
	if err != nil {
		return nil, err
	}
	socket, err := t.cfg.Simulation.Listen(hostPort)
	if err != nil {
		return nil, err
	}
	l, err := manet.WrapNetListener(socket)
	if err != nil {
		return nil, errors.Join(err, socket.Close())
	}
	return t.upgrader.UpgradeGatedMaListener(t, t.upgrader.GateMaListener(simulatedListener{l, socket})), nil
}

// simulatedConn gives access to the simulation's own connection, whose additional methods package manet would hide.
type simulatedConn struct {
	manet.Conn
	socket net.Conn
}

func newSimulatedConn(socket net.Conn) (manet.Conn, error) {
	conn, err := manet.WrapNetConn(socket)
	if err != nil {
		return nil, errors.Join(err, socket.Close())
	}
	return simulatedConn{conn, socket}, nil
}

// simulatedListener accepts connections of type simulatedConn.
type simulatedListener struct {
	manet.Listener
	socket net.Listener
}

// Accept implements manet.Listener.
func (l simulatedListener) Accept() (manet.Conn, error) {
	socket, err := l.socket.Accept()
	if err != nil {
		return nil, err
	}
	return newSimulatedConn(socket)
}

// CanDial implements transport.Transport.
func (t *simulatedTransport) CanDial(to ma.Multiaddr) bool { return len(to) == 2 && port(to) != "" }

// Protocols implements transport.Transport.
func (t *simulatedTransport) Protocols() []int { return []int{ma.P_TCP} }

// Proxy implements transport.Transport.
func (t *simulatedTransport) Proxy() bool { return false }
