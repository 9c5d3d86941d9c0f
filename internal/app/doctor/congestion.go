package doctor

import (
	"context"
	"os"
	"slices"
	"strings"

	"github.com/espresso-avs/espresso/internal/httpx/tcpopt"
)

// congestion implements Machine.Congestion.
func congestion() (name string, allowed []string, err error) {
	// A container may not have this file. The socket's algorithm is then all that is known.
	text, _ := os.ReadFile("/proc/sys/net/ipv4/tcp_allowed_congestion_control")
	name, err = tcpopt.Congestion()
	return name, strings.Fields(string(text)), err
}

// checkCongestion checks that the node's sockets get BBR. The doctor often runs as root, which may select algorithms
// that the node's user may not.
func (c *checker) checkCongestion(context.Context) {
	const check = "congestion"
	const remedy = "packet loss slows down uploads without BBR: as root, run `modprobe tcp_bbr`, add bbr to the " +
		"sysctl net.ipv4.tcp_allowed_congestion_control, and restart the node; for a container, do this on the host " +
		"(docs/operators/node.md#bbr)"
	name, allowed, err := c.Machine.Congestion()
	switch {
	case err != nil:
		c.unknown(check, err.Error())
	case name != "bbr":
		c.record(check, Warning, "the node's connections use the TCP congestion control "+name, remedy)
	case len(allowed) > 0 && !slices.Contains(allowed, name):
		c.record(check, Warning, "only a node that runs as root may select the TCP congestion control bbr", remedy)
	default:
		c.ok(check, "the node's connections use the TCP congestion control bbr")
	}
}
