package doctor

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"

	"github.com/espresso-avs/espresso/internal/configfile/parse"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// ownSocket is the address at which other operators should reach this machine.
type ownSocket struct {
	name string // How a finding refers to it.
	text string
	// targets are the addresses that peers are asked to dial. There is at least one, which is empty for a
	// node without a socket.
	targets []string
	// setting tells the user where to correct the address.
	setting string
	// invalid is set if the address certainly leads nowhere.
	invalid error
}

// findOwnSocket returns the socket that is registered on Ethereum, or else p2p.socket. Without either, it returns the
// first listen address, for which a peer dials the IP address that this machine connects from.
func (c *checker) findOwnSocket(ctx context.Context) ownSocket {
	socket := strings.TrimSpace(c.cfg.P2P.Socket)
	switch {
	case c.hasNoSocket():
		return ownSocket{targets: []string{""}}
	case c.status != nil && c.status.Socket != "":
		return ownSocket{name: c.status.Socket, text: c.status.Socket, targets: []string{c.status.Socket},
			setting: "register this machine's public address with `espresso operator socket`"}
	case socket == "":
		listen := c.cfg.P2P.Listen[0]
		return ownSocket{name: "the port of p2p.listen (" + listen + "; p2p.socket is not set)", text: listen,
			targets: []string{listen}, setting: "correct p2p.listen"}
	}
	own := ownSocket{name: socket, text: socket, setting: "set p2p.socket to this machine's public address and port"}
	if own.targets, own.invalid = resolve(ctx, socket); len(own.targets) == 0 {
		own.targets = []string{socket}
	}
	return own
}

// resolve returns the IP addresses and the port of a socket that has a host name, with IPv4 first. Operators do not
// dial a name that is not registered. It returns an error if the socket is invalid, or if the name does not exist.
func resolve(ctx context.Context, text string) (targets []string, err error) {
	socket, err := p2p.ParseSocket(text)
	if err != nil {
		return nil, err
	}
	if err := errors.Join(parse.Socket(text), socket.Dialable()); err != nil {
		return nil, err
	}
	parts := strings.Split(socket.Addr.String(), "/") // For example, "", "dns4", "example.org", "tcp" and "9470".
	version, isName := strings.CutPrefix(parts[1], "dns")
	if !isName {
		return nil, nil
	}
	ips, err := net.DefaultResolver.LookupNetIP(ctx, "ip"+version, parts[2])
	if lookup := new(*net.DNSError); errors.As(err, lookup) && (*lookup).IsNotFound {
		return nil, fmt.Errorf("the name %s does not exist", parts[2])
	}
	slices.SortFunc(ips, func(a, b netip.Addr) int { return a.Unmap().Compare(b.Unmap()) })
	for _, ip := range ips {
		targets = append(targets, net.JoinHostPort(ip.Unmap().String(), parts[len(parts)-1]))
	}
	return targets, nil
}

// reportReachability reports whether other operators can dial this machine. want is the expected peer ID, or "" if it
// is unknown. The operators dial from outside, so the result does not depend on a router's support for hairpin NAT.
func (c *checker) reportReachability(visits []visit, own ownSocket, want string) {
	const check = "reachable"
	switch {
	case c.hasNoSocket():
		return
	case len(c.cfg.P2P.Listen) == 0:
		c.record(check, Fault, "the operator's socket is "+own.name+", but p2p.listen is empty",
			"set p2p.listen, or remove the socket with `espresso operator socket --socket none`")
		return
	case own.invalid != nil:
		c.record(check, Fault, fmt.Sprintf("p2p.socket %s leads nowhere: %v", own.name, own.invalid), own.setting)
		return
	}
	var open, closed, taken int
	for _, v := range visits {
		switch {
		case v.Answers != "" && want != "" && v.Answers != want:
			taken++
		case v.Answers != "":
			open++
		case v.Closed:
			closed++
		}
	}
	// A name can have several addresses, of which each operator tests one. The node is reachable if one of them works.
	switch tested := open + closed + taken; {
	case tested == 0:
		c.unknown(check, "no operator tested "+own.name+", so check that it is this machine's public address. "+
			"Operators only test an address that this machine connects from or that is in their stake table, and "+
			"not if they are busy, lack its IP version or run an old release")
		return
	case 2*open > tested, open > 0 && taken == 0 && len(own.targets) > 1:
		c.ok(check, "other operators reach this machine at "+own.name)
		return
	case 2*taken > tested:
		c.record(check, Fault, "a different node responds at "+own.name,
			"route that address to this machine, or "+own.setting)
		return
	case 2*open == tested:
		c.unknown(check, fmt.Sprintf("%d of %d operators reach this machine at %s", open, tested, own.name))
		return
	}
	remedy := p2p.IPFamilyProblem(own.text, c.cfg.P2P.Listen)
	if remedy == "" {
		remedy = "open that port in the firewall and forward it on the router to p2p.listen, or " + own.setting
	}
	c.record(check, Fault, "other operators cannot connect to "+own.name, remedy)
}
