package doctor

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"strings"
	"syscall"
	"time"

	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// cause is the reason why a connection failed. If several are equally common, the doctor reports the earliest below.
type cause int

const (
	causeMTU cause = iota
	causeLine
	causeSilence // Nothing responded. The doctor narrows this down to causeLine or causeFiltered.
	causeFiltered
	causeDNS
	causeRefused
	causeFrozen
	causeForeign
	causeNoIPv4
	causeNoIPv6
	causeOther
	causes
)

const lineRemedy = "the line is down: check this machine's cable or Wi-Fi, its default route, the router and the " +
	"internet provider; if other sites work, see `network` in docs/running/troubleshooting.md"

// diagnoses holds what the doctor prints for each cause.
var diagnoses = [causes]struct{ found, remedy string }{
	causeMTU: {"TCP connects, but large packets are lost", "the path drops packets that exceed its MTU: lower the " +
		"MTU of this machine's interface, for example with `ip link set dev eth0 mtu 1280`, or enable MSS clamping " +
		"on the router"},
	causeLine: {"no route or no response", lineRemedy},
	causeFiltered: {"the connection is blocked or times out",
		"allow outgoing TCP connections to any port in the firewall"},
	causeDNS: {"the name cannot be resolved",
		"DNS lookups fail: check the servers in /etc/resolv.conf, and that this machine can reach them"},
	causeRefused: {"the connection is refused", "the operators' nodes are stopped, or a firewall rejects outgoing " +
		"connections: ask the other operators whether they are running"},
	causeFrozen: {"TCP connects, but the node does not respond",
		"the operators' nodes are overloaded, or a proxy intercepts the connections: try again, and bypass any proxy"},
	causeForeign: {"the node belongs to a different network", "check that the deployment file is for your network"},
	causeNoIPv4: {"this machine has no IPv4", "the node needs other operators to relay its connections: give this " +
		"machine IPv4, or make sure that some operators have both IP versions"},
	causeNoIPv6: {"this machine has no IPv6", "the node needs other operators to relay its connections: give this " +
		"machine IPv6, or make sure that some operators have both IP versions"},
	causeOther: {"the handshake fails", "try again, and check that the deployment file is for your network"},
}

func (c cause) lacksIPVersion() bool { return c == causeNoIPv4 || c == causeNoIPv6 }

// causeOf classifies the error of a visit. A missing route is reported for its IP version, which the caller must
// confirm.
func causeOf(v visit) cause {
	var dial *net.OpError
	var timeout interface{ Timeout() bool }
	timedOut := errors.Is(v.err, context.DeadlineExceeded) || errors.As(v.err, &timeout) && timeout.Timeout()
	switch {
	case errors.As(v.err, new(*net.DNSError)):
		return causeDNS
	case errors.As(v.err, &dial) && dial.Op == "dial":
		return causeOfDial(dial)
	case errors.Is(v.err, p2p.ErrOlder):
		return causeForeign
	// The TLS handshake and the test data are the first messages that fill a packet.
	case timedOut && (strings.Contains(v.err.Error(), "TLS handshake") || v.RoundTrip > 0 && v.Up == 0):
		return causeMTU
	case timedOut:
		return causeFrozen
	default:
		return causeOther
	}
}

func causeOfDial(err *net.OpError) cause {
	var errno syscall.Errno
	errors.As(err, &errno)
	switch errno {
	case syscall.ECONNREFUSED:
		return causeRefused
	case syscall.EPERM, syscall.EACCES:
		return causeFiltered
	case syscall.ENETUNREACH, syscall.EADDRNOTAVAIL, syscall.EAFNOSUPPORT:
		if to, ok := err.Addr.(*net.TCPAddr); ok && to != nil && to.IP.To4() == nil {
			return causeNoIPv6
		}
		return causeNoIPv4
	case syscall.EHOSTUNREACH, syscall.ENETDOWN:
		return causeLine
	default:
	}
	if err.Timeout() {
		return causeSilence
	}
	return causeOther
}

// lineFacts is what the doctor knows about this machine's line, apart from one failed connection.
type lineFacts struct {
	works  bool // Something else on the internet responds.
	v4, v6 bool // The machine has an address of that version, other than a loopback or link-local one.
}

// narrow returns the cause that fits both a failed connection and the other facts.
func (f lineFacts) narrow(c cause) cause {
	switch {
	case (c == causeSilence || c == causeLine) && f.works:
		return causeFiltered
	case c == causeSilence, c == causeNoIPv4 && !f.v6, c == causeNoIPv6 && !f.v4:
		return causeLine
	case f.works:
		return c
	case c == causeNoIPv4 && f.v4, c == causeNoIPv6 && f.v6, c == causeDNS && !f.v4 && !f.v6:
		return causeLine
	default:
		return c
	}
}

// lineFacts collects the facts. responded is whether any operator has responded to the doctor.
func (c *checker) lineFacts(ctx context.Context, responded bool) lineFacts {
	f := lineFacts{works: responded || c.internet}
	if !f.works && c.node != nil {
		f.works = c.keepsPeers(ctx)
	}
	addresses, _ := net.InterfaceAddrs() // Without them, a missing route counts as a line that is down.
	for _, a := range addresses {
		if p, err := netip.ParsePrefix(a.String()); err == nil && p.Addr().IsGlobalUnicast() {
			f.v4, f.v6 = f.v4 || p.Addr().Is4(), f.v6 || p.Addr().Is6()
		}
	}
	return f
}

// keepsPeers reports whether the running node still has peers after the time that it needs to notice dead connections.
func (c *checker) keepsPeers(ctx context.Context) bool {
	const notice, interval = 8 * time.Second, 250 * time.Millisecond
	for began := time.Now(); ; {
		status := NodeStatus(ctx, c.cfg.API.Listen, c.deployment.Domain())
		if status == nil || status.Peers == 0 {
			return false
		}
		if time.Since(began) >= notice || clock.Sleep(ctx, interval) != nil {
			return true
		}
	}
}
