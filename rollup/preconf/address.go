package preconf

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"syscall"

	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// ErrPrivateAddress rejects a preconfer's URL that leads into the caller's own machine or network.
var ErrPrivateAddress = errors.New("the preconfer's URL has a private address")

// reserved lists the ranges that are not public, although netip counts them as global and not private.
var reserved = []netip.Prefix{
	netip.MustParsePrefix("0.0.0.0/8"),
	netip.MustParsePrefix("100.64.0.0/10"),    // carrier-grade NAT
	netip.MustParsePrefix("168.63.129.16/32"), // the host of a virtual machine in Azure
	netip.MustParsePrefix("192.0.0.0/24"),
	netip.MustParsePrefix("198.18.0.0/15"),
	netip.MustParsePrefix("240.0.0.0/4"),
	netip.MustParsePrefix("::/96"),
	netip.MustParsePrefix("64:ff9b::/32"), // translates to any IPv4 address
	netip.MustParsePrefix("2001::/32"),    // Teredo
	netip.MustParsePrefix("2002::/16"),    // 6to4
	netip.MustParsePrefix("fec0::/10"),
}

func isPublic(address netip.Addr) bool {
	address = address.Unmap().WithZone("")
	return address.IsGlobalUnicast() && !address.IsPrivate() &&
		!slices.ContainsFunc(reserved, func(p netip.Prefix) bool { return p.Contains(address) })
}

// CheckURL returns an error unless text can be announced as a preconfer's URL. It does not resolve host names.
func CheckURL(text string, allowPrivate bool) error {
	u, err := httpx.Parse(text)
	if err != nil || len(text) > market.MaxURL || text != strings.TrimSpace(text) || u.Hostname() == "" ||
		u.User != nil || strings.ContainsAny(text, "?#") {
		return fmt.Errorf("a preconfer's URL must start with http:// or https://, have at most %d bytes, and have no "+
			"user name or query", market.MaxURL)
	}
	host := strings.ToLower(strings.TrimSuffix(u.Hostname(), "."))
	address, err := netip.ParseAddr(host)
	if !allowPrivate && (err == nil && !isPublic(address) || strings.HasSuffix("."+host, ".localhost")) {
		return fmt.Errorf("%w: %s", ErrPrivateAddress, host)
	}
	return nil
}

// checkDialed runs after a host name has been resolved and before each connection, so a name cannot hide a private
// address.
func checkDialed(_, address string, _ syscall.RawConn) error {
	if parsed, err := netip.ParseAddrPort(address); err != nil || !isPublic(parsed.Addr()) {
		return fmt.Errorf("%w: %s", ErrPrivateAddress, address)
	}
	return nil
}
