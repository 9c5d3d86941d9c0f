package p2p

import (
	"context"
	"errors"
	"fmt"
	"net"

	"github.com/libp2p/go-libp2p/core/connmgr"
	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/event"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/peerstore"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/core/sec"
	"github.com/libp2p/go-libp2p/core/transport"
	basichost "github.com/libp2p/go-libp2p/p2p/host/basic"
	"github.com/libp2p/go-libp2p/p2p/host/eventbus"
	"github.com/libp2p/go-libp2p/p2p/host/peerstore/pstoremem"
	"github.com/libp2p/go-libp2p/p2p/muxer/yamux"
	"github.com/libp2p/go-libp2p/p2p/net/swarm"
	"github.com/libp2p/go-libp2p/p2p/net/upgrader"
	relayclient "github.com/libp2p/go-libp2p/p2p/protocol/circuitv2/client"
	libp2ptls "github.com/libp2p/go-libp2p/p2p/security/tls"
	"github.com/libp2p/go-libp2p/p2p/transport/tcp"
	yamuxconfig "github.com/libp2p/go-yamux/v5"
	ma "github.com/multiformats/go-multiaddr"
	"github.com/multiformats/go-multistream"

	"github.com/espresso-avs/espresso/core/types"
)

// newHost starts a libp2p host that offers TCP, TLS, yamux and relayed connections. It assembles the host from its
// parts, because libp2p.New would link the QUIC, WebRTC and WebTransport transports, which the node never uses.
func newHost(cfg *Config) (host.Host, error) {
	listen, err := multiaddrs(cfg.Listen)
	if err != nil {
		return nil, err
	}
	announce, err := multiaddrs(cfg.Announce)
	if err != nil {
		return nil, err
	}
	resources, err := newResources(cfg.Limits)
	if err != nil {
		return nil, err
	}
	options := &basichost.HostOpts{
		EventBus:    eventbus.NewBus(),
		ConnManager: connmgr.NullConnMgr{},
		UserAgent:   agentPrefix + cleanName(cfg.Name),
	}
	if len(announce) > 0 {
		options.AddrsFactory = func([]ma.Multiaddr) []ma.Multiaddr { return announce }
	}
	connections, err := newSwarm(cfg.Identity, options.EventBus, resources)
	if err != nil {
		return nil, errors.Join(err, resources.Close())
	}
	h, err := basichost.NewHost(connections, options)
	if err != nil {
		return nil, errors.Join(err, connections.Close(), connections.Peerstore().Close(), resources.Close())
	}
	if err = addTransports(h, connections, cfg); err == nil {
		err = connections.Listen(listen...)
	}
	h.Start() // Close waits for the goroutines that Start launches.
	if err != nil {
		return nil, errors.Join(fmt.Errorf("listen on %v: %w", cfg.Listen, err), h.Close())
	}
	return h, nil
}

// newSwarm returns libp2p's connection pool for the identity, without any transport.
func newSwarm(key crypto.PrivKey, bus event.Bus, resources network.ResourceManager) (*swarm.Swarm, error) {
	id, err := peer.IDFromPrivateKey(key)
	if err != nil {
		return nil, err
	}
	peers, err := pstoremem.NewPeerstore()
	if err != nil {
		return nil, err
	}
	if err := errors.Join(peers.AddPrivKey(id, key), peers.AddPubKey(id, key.GetPublic())); err != nil {
		return nil, errors.Join(err, peers.Close())
	}
	// Black hole detection is off, because failed dials to offline operators must not block dials to the others.
	return swarm.NewSwarm(id, keepingSelf{peers, peers, id}, bus, swarm.WithResourceManager(resources),
		swarm.WithIPv6BlackHoleSuccessCounter(nil), swarm.WithUDPBlackHoleSuccessCounter(nil))
}

// keepingSelf is a peer store that never forgets the host's own key. libp2p removes every peer that has disconnected,
// which can be the host itself if another operator's socket leads to it.
type keepingSelf struct {
	peerstore.Peerstore
	peerstore.CertifiedAddrBook
	self peer.ID
}

// RemovePeer implements peerstore.Peerstore.
func (s keepingSelf) RemovePeer(id peer.ID) {
	if id != s.self {
		s.Peerstore.RemovePeer(id)
	}
}

// addTransports adds TCP, and the client side of libp2p's relay protocol. serveCircuits is the server side.
func addTransports(h host.Host, connections *swarm.Swarm, cfg *Config) error {
	muxers := []upgrader.StreamMuxer{{ID: yamux.ID, Muxer: wiredMuxer{newMuxer()}}}
	security, err := newSecurity(cfg, muxers)
	if err != nil {
		return err
	}
	secured := []sec.SecureTransport{wiredSecurity{security}}
	upgrade, err := upgrader.New(secured, muxers, nil, connections.ResourceManager(), nil)
	if err != nil {
		return err
	}
	var direct transport.Transport = &simulatedTransport{cfg, upgrade, connections.ResourceManager()}
	if cfg.Simulation == nil {
		// By default, libp2p dials from the listening port. A new connection would then have the same addresses and
		// ports as the dead one that the peer still holds, and the peer would not accept it.
		anyPort := tcp.WithDialerForAddr(func(ma.Multiaddr) (tcp.ContextDialer, error) { return &net.Dialer{}, nil })
		if direct, err = tcp.NewTCPTransport(upgrade, connections.ResourceManager(), nil, anyPort); err != nil {
			return err
		}
	}
	if err := connections.AddTransport(direct); err != nil {
		return err
	}
	return relayclient.AddTransport(h, upgrade)
}

// newSecurity returns the TLS transport, unless a simulation replaces it.
func newSecurity(cfg *Config, muxers []upgrader.StreamMuxer) (sec.SecureTransport, error) {
	if cfg.Simulation != nil {
		if security := cfg.Simulation.Security(cfg.Identity); security != nil {
			return security, nil
		}
	}
	return newCoalescingTLS(libp2ptls.ID, cfg.Identity, muxers)
}

func multiaddrs(sockets []string) ([]ma.Multiaddr, error) {
	var out []ma.Multiaddr
	for _, s := range sockets {
		parsed, err := ParseSocket(s)
		if err != nil {
			return nil, err
		}
		out = append(out, parsed.Addr)
	}
	return out, nil
}

// newMuxer returns yamux with windows that are large enough for payload data on high-latency links. It turns off
// yamux's write coalescing delay, because the link already batches small frames.
func newMuxer() *yamux.Transport {
	c := yamuxconfig.Config(*yamux.DefaultTransport)
	c.WriteCoalesceDelay = 0
	c.InitialStreamWindowSize = 1 << 20
	c.MaxStreamWindowSize = 8 << 20
	return (*yamux.Transport)(&c)
}

// protocolID returns a protocol ID that is specific to this chain and AVS, so that peers of another network fail at
// protocol negotiation.
func protocolID(domain types.Hash, name string) protocol.ID {
	return protocol.ID(fmt.Sprintf("/espresso/%x/%s/1", domain[:8], name))
}

// learnID returns the libp2p identity at an address, by completing a TLS handshake and disconnecting. It does not check
// whether that identity may be admitted.
func learnID(ctx context.Context, cfg *Config, addr ma.Multiaddr) (peer.ID, error) {
	conn, err := cfg.dialSocket(ctx, addr)
	if err != nil {
		return "", err
	}
	id, err := tlsID(ctx, cfg, conn)
	return id, errors.Join(err, ignoreClosed(conn.Close()))
}

func tlsID(ctx context.Context, cfg *Config, conn net.Conn) (peer.ID, error) {
	if deadline, ok := ctx.Deadline(); ok {
		if err := conn.SetDeadline(deadline); err != nil {
			return "", err
		}
	}
	security, err := newSecurity(cfg, nil)
	if err != nil {
		return "", fmt.Errorf("prepare TLS: %w", err)
	}
	if err := multistream.SelectProtoOrFail(security.ID(), conn); err != nil {
		return "", fmt.Errorf("negotiate TLS: %w", err)
	}
	secure, err := security.SecureOutbound(ctx, conn, "")
	if err != nil {
		return "", fmt.Errorf("TLS handshake: %w", err)
	}
	return secure.RemotePeer(), nil
}

func ignoreClosed(err error) error {
	if errors.Is(err, net.ErrClosed) {
		return nil
	}
	return err
}
