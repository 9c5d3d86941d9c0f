package parse

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"regexp"
	"strings"
)

const examples = "such as 192.0.2.1:9470, node.example.org:9470 or [2001:db8::1]:9470"

var (
	hostName = regexp.MustCompile(`^(\w[\w-]{0,62}\.)*\w[\w-]{0,62}\.?$`)
	// No top-level domain is a number, so a name that ends with one is a mistyped IP address.
	numericName = regexp.MustCompile(`(^|\.)[0-9]+\.?$`)
)

// HostPort checks a TCP address. The host may be empty, which means all addresses of this machine.
func HostPort(text string) error {
	host, port, err := net.SplitHostPort(text)
	if err != nil {
		return errors.New("expected host:port, " + examples)
	}
	// Looking up a port does not use the network.
	if _, err := net.LookupPort("tcp", port); err != nil {
		return errors.New("the port must be a number up to 65535")
	}
	return checkHost(host)
}

// Socket is like HostPort, and also accepts a multiaddr, of which it checks the host name. It is stricter than the
// parser that nodes apply to the sockets on Ethereum, and does not replace that parser.
func Socket(text string) error {
	_, _, err := net.SplitHostPort(text)
	switch parts := strings.Split(text, "/"); {
	case !strings.HasPrefix(text, "/") && err != nil:
		return errors.New("expected host:port or a multiaddr, " + examples)
	case !strings.HasPrefix(text, "/"):
		return HostPort(text)
	case len(parts) > 2 && strings.HasPrefix(parts[1], "dns"):
		return checkHost(parts[2])
	}
	return nil
}

func checkHost(host string) error {
	_, err := netip.ParseAddr(host)
	switch {
	case err == nil || host == "":
		return nil
	case !hostName.MatchString(host):
		return errors.New("the host is not a valid IP address or host name")
	case numericName.MatchString(host):
		return fmt.Errorf("%s is not a valid IP address: expected four numbers from 0 to 255, without leading zeros",
			host)
	}
	return nil
}
