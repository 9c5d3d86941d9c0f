package p2p

import (
	"fmt"
	"net"
	"net/netip"
	"strconv"
	"strings"

	"github.com/libp2p/go-libp2p/core/peer"
	ma "github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"
)

// maxSocket is the maximum length of a socket string from the chain.
const maxSocket = 256

// Socket is an operator's network address from the stake table. Its text form is "host:port", or a TCP multiaddr with
// an optional /p2p/<id> suffix. Without an ID, the peer's identity is taken from the TLS handshake. In both cases, the
// operator's BLS key authenticates that identity during admission.
type Socket struct {
	Addr ma.Multiaddr // The address without the peer ID.
	ID   peer.ID      // Empty if the socket does not include one.
}

// ParseSocket parses the text form of a socket. Its errors are suitable for showing to the operator.
func ParseSocket(s string) (Socket, error) {
	s = strings.TrimSpace(s)
	if len(s) > maxSocket {
		return Socket{}, fmt.Errorf("socket of %d characters, limit %d", len(s), maxSocket)
	}
	if !strings.HasPrefix(s, "/") {
		addr, err := fromHostPort(s)
		return Socket{Addr: addr}, err
	}
	addr, err := ma.NewMultiaddr(s)
	if err != nil {
		return Socket{}, fmt.Errorf("socket %q: %w", s, err)
	}
	rest, id := peer.SplitAddr(addr)
	if protocols := rest.Protocols(); len(protocols) != 2 || protocols[1].Code != ma.P_TCP {
		return Socket{}, fmt.Errorf("socket %q is not a TCP address like /ip4/192.0.2.1/tcp/9100", s)
	}
	return Socket{rest, id}, nil
}

func fromHostPort(s string) (ma.Multiaddr, error) {
	host, port, err := net.SplitHostPort(s)
	if err != nil {
		return nil, fmt.Errorf("socket %q: want host:port or a multiaddr: %w", s, err)
	}
	if _, err := strconv.ParseUint(port, 10, 16); err != nil {
		return nil, fmt.Errorf("socket %q: port %q is not a number up to 65535", s, port)
	}
	kind := "dns"
	if host == "" {
		host = "0.0.0.0"
	}
	if ip, err := netip.ParseAddr(host); err == nil {
		kind = "ip6"
		if ip.Unmap().Is4() {
			kind, host = "ip4", ip.Unmap().String()
		}
	}
	addr, err := ma.NewMultiaddr("/" + kind + "/" + host + "/tcp/" + port)
	if err != nil {
		return nil, fmt.Errorf("socket %q: %w", s, err)
	}
	return addr, nil
}

// Dialable returns an error if the socket is only valid for listening, because it has port 0 or an unspecified address
// such as 0.0.0.0.
func (s Socket) Dialable() error {
	if port(s.Addr) == "0" {
		return fmt.Errorf("socket %s: port 0 cannot be dialed: give the node's actual port", s)
	}
	if s.ip().IsUnspecified() {
		return fmt.Errorf("socket %s is a listen address and cannot be dialed: give the node's public address or name",
			s)
	}
	return nil
}

// carrierNATRange is the address range for carrier-grade NAT (RFC 6598).
var carrierNATRange = netip.MustParsePrefix("100.64.0.0/10")

// Loopback reports whether the socket can only be dialed from the same machine.
func (s Socket) Loopback() bool {
	addr := s.ip()
	return addr.IsLoopback() || strings.HasSuffix(s.Addr.String()+"/", "/localhost/tcp/"+port(s.Addr)+"/")
}

// Private reports whether the socket's address is not publicly routable. All host names except localhost count as
// public.
func (s Socket) Private() bool {
	addr := s.ip()
	return s.Loopback() || addr.IsPrivate() || addr.IsLinkLocalUnicast() || carrierNATRange.Contains(addr)
}

// ip returns the socket's IP address, or the zero address for a host name.
func (s Socket) ip() netip.Addr {
	ip, err := manet.ToIP(s.Addr)
	if err != nil {
		return netip.Addr{}
	}
	addr, _ := netip.AddrFromSlice(ip)
	return addr.Unmap()
}

// String returns the multiaddr, including the peer ID if it is known.
func (s Socket) String() string {
	if s.Addr == nil {
		return ""
	}
	if s.ID == "" {
		return s.Addr.String()
	}
	return s.Addr.String() + "/p2p/" + s.ID.String()
}
