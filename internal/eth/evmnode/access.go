package evmnode

import (
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/espresso-avs/espresso/internal/httpx"
)

// access decides which host names and web pages a server accepts, and identifies its clients.
type access struct {
	anyHost bool
	hosts   []string
	origins httpx.Origins
	proxies []netip.Prefix
}

func newAccess(e *Endpoint, anyHost bool) (*access, error) {
	a := &access{
		anyHost: anyHost && len(e.Hosts) == 0 || slices.Contains(e.Hosts, "*"),
		hosts:   e.Hosts,
		origins: e.Origins,
	}
	for _, text := range e.Proxies {
		network, err := parseNetwork(text)
		if err != nil {
			return nil, err
		}
		a.proxies = append(a.proxies, network)
	}
	return a, nil
}

// allowsHost checks the Host header, which prevents DNS rebinding. That attack needs a name that the attacker
// controls, so IP addresses and localhost are always allowed.
func (a *access) allowsHost(header string) bool {
	name := strings.TrimSuffix((&url.URL{Host: header}).Hostname(), ".")
	matches := func(host string) bool { return strings.EqualFold(host, name) }
	return a.anyHost || matches("localhost") || net.ParseIP(name) != nil || slices.ContainsFunc(a.hosts, matches)
}

// clientAddress returns the client's host:port. Each proxy appends its peer to X-Forwarded-For, so the client is the
// last address that is not a configured proxy. Earlier entries come from the client and are ignored.
func (a *access) clientAddress(r *http.Request) string {
	peer, err := netip.ParseAddrPort(r.RemoteAddr)
	if err != nil {
		return r.RemoteAddr
	}
	client := peer.Addr().Unmap()
	for _, hop := range slices.Backward(strings.Split(strings.Join(r.Header.Values("X-Forwarded-For"), ","), ",")) {
		if !slices.ContainsFunc(a.proxies, func(p netip.Prefix) bool { return p.Contains(client) }) {
			break
		}
		hop = strings.TrimSpace(hop)
		if host, _, err := net.SplitHostPort(hop); err == nil {
			hop = host
		}
		next, err := netip.ParseAddr(hop)
		if err != nil {
			break
		}
		client = next.Unmap()
	}
	return netip.AddrPortFrom(client, peer.Port()).String()
}
