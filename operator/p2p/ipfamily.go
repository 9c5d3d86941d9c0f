package p2p

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"

	ma "github.com/multiformats/go-multiaddr"
)

// IPFamilyProblem returns an explanation and a remedy if the socket is an IPv6 address and none of the listen addresses
// is, or likewise for IPv4. Otherwise it returns "".
func IPFamilyProblem(socket string, listen []string) string {
	parsed, err := ParseSocket(socket)
	if err != nil {
		return ""
	}
	var addresses []ma.Multiaddr
	for _, text := range listen {
		if own, err := ParseSocket(text); err == nil {
			addresses = append(addresses, own.Addr)
		}
	}
	return ipFamilyProblem(parsed.Addr, addresses)
}

func ipFamilyProblem(socket ma.Multiaddr, listen []ma.Multiaddr) string {
	version := ipVersion(socket)
	if version == 0 || slices.ContainsFunc(listen, func(a ma.Multiaddr) bool { return ipVersion(a) == version }) {
		return ""
	}
	everywhere := "0.0.0.0"
	if version == 6 {
		everywhere = "::"
	}
	return fmt.Sprintf("the socket uses IPv%[1]d, but the node does not listen on IPv%[1]d; add /ip%[1]d/%s/tcp/%s to "+
		"p2p.listen", version, everywhere, port(socket))
}

// resolvedIPVersion is like ipVersion, but also returns the version of a name whose addresses all have the same one.
func resolvedIPVersion(ctx context.Context, address ma.Multiaddr) int {
	name, err := address.ValueForProtocol(ma.P_DNS)
	if err != nil {
		return ipVersion(address)
	}
	ctx, cancel := context.WithTimeout(ctx, reachDial)
	defer cancel()
	ips, _ := net.DefaultResolver.LookupNetIP(ctx, "ip", name) // A name without addresses has no version.
	v4 := slices.ContainsFunc(ips, func(ip netip.Addr) bool { return ip.Unmap().Is4() })
	v6 := slices.ContainsFunc(ips, func(ip netip.Addr) bool { return ip.Unmap().Is6() })
	switch {
	case v4 == v6:
		return 0
	case v4:
		return 4
	default:
		return 6
	}
}

// ipVersion returns 4 or 6, or 0 if the address is a name that may resolve to either.
func ipVersion(address ma.Multiaddr) int {
	for _, protocol := range address.Protocols() {
		switch protocol.Code {
		case ma.P_IP4, ma.P_DNS4:
			return 4
		case ma.P_IP6, ma.P_DNS6:
			return 6
		}
	}
	return 0
}
