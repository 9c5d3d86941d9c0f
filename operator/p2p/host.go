package p2p

import (
	"context"
	"errors"
	"fmt"
	"net"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/connmgr"
	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/p2p/muxer/yamux"
	libp2ptls "github.com/libp2p/go-libp2p/p2p/security/tls"
	"github.com/libp2p/go-libp2p/p2p/transport/tcp"
	yamuxconfig "github.com/libp2p/go-yamux/v5"
	ma "github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"
	"github.com/multiformats/go-multistream"

	"github.com/espresso-avs/espresso/core/types"
)

// newHost listens. It offers TCP, TLS and yamux, and nothing that libp2p would add by itself.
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
	options := []libp2p.Option{
		libp2p.Identity(cfg.Identity),
		libp2p.ListenAddrs(listen...),
		libp2p.Transport(tcp.NewTCPTransport),
		libp2p.Security(libp2ptls.ID, newCoalescingTLS),
		libp2p.Muxer(yamux.ID, newMuxer()),
		libp2p.ResourceManager(resources),
		libp2p.ConnectionManager(connmgr.NullConnMgr{}),
		libp2p.UserAgent(agentPrefix + cleanName(cfg.Name)),
		libp2p.EnableRelay(), // to reach and be reached through others; serveCircuits carries theirs
		libp2p.DisableMetrics(),
		libp2p.DisableIdentifyAddressDiscovery(),
		libp2p.Ping(false),
		// one operator that is gone says nothing about the way to the others
		libp2p.IPv6BlackHoleSuccessCounter(nil),
		libp2p.UDPBlackHoleSuccessCounter(nil),
	}
	if len(announce) > 0 {
		options = append(options, libp2p.AddrsFactory(func([]ma.Multiaddr) []ma.Multiaddr { return announce }))
	}
	h, err := libp2p.New(options...)
	if err != nil {
		return nil, fmt.Errorf("listen on %v: %w", cfg.Listen, err)
	}
	return h, nil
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

// newMuxer is yamux without the pause that gathers small writes (link.go gathers them itself) and with windows for
// shares on a long line.
func newMuxer() *yamux.Transport {
	c := yamuxconfig.Config(*yamux.DefaultTransport)
	c.WriteCoalesceDelay = 0
	c.InitialStreamWindowSize = 1 << 20
	c.MaxStreamWindowSize = 8 << 20
	return (*yamux.Transport)(&c)
}

// protocolID names a protocol of this chain and AVS; peers of another network fail at the negotiation of the name.
func protocolID(domain types.Hash, name string) protocol.ID {
	return protocol.ID(fmt.Sprintf("/espresso/%x/%s/1", domain[:8], name))
}

// learnID asks the socket who it is: a TLS handshake, then goodbye. Whether that identity may be a peer is decided at
// admission.
func learnID(ctx context.Context, key crypto.PrivKey, addr ma.Multiaddr) (peer.ID, error) {
	kind, hostPort, err := manet.DialArgs(addr)
	if err != nil {
		return "", fmt.Errorf("socket %s: %w", addr, err)
	}
	conn, err := (&net.Dialer{}).DialContext(ctx, kind, hostPort)
	if err != nil {
		return "", err
	}
	id, err := tlsID(ctx, key, conn)
	return id, errors.Join(err, ignoreClosed(conn.Close()))
}

func tlsID(ctx context.Context, key crypto.PrivKey, conn net.Conn) (peer.ID, error) {
	if deadline, ok := ctx.Deadline(); ok {
		if err := conn.SetDeadline(deadline); err != nil {
			return "", err
		}
	}
	if err := multistream.SelectProtoOrFail(libp2ptls.ID, conn); err != nil {
		return "", fmt.Errorf("negotiate TLS: %w", err)
	}
	transport, err := libp2ptls.New(libp2ptls.ID, key, nil)
	if err != nil {
		return "", fmt.Errorf("prepare TLS: %w", err)
	}
	secure, err := transport.SecureOutbound(ctx, conn, "")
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
