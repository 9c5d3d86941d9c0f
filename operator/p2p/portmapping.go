package p2p

import (
	"context"
	"strconv"

	ma "github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"

	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/internal/portmap"
)

// keepPortMapped asks the router to forward the port of the registered socket to this node, until ctx ends. Without a
// registered socket, it uses the port on which the node listens.
func (n *Network) keepPortMapped(ctx context.Context) {
	var internal uint16
	for _, a := range n.host.Network().ListenAddresses() {
		if ip, err := manet.ToIP(a); err == nil && ip.To4() != nil && !ip.IsLoopback() {
			if internal == 0 || portNumber(a) < internal { // The order of the addresses is random.
				internal = portNumber(a)
			}
		}
	}
	if internal == 0 {
		n.cfg.Log.Warn().Msg("port mapping needs an IPv4 address in p2p.listen that is not a loopback address")
		return
	}
	mapper := portmap.Mapper{Log: n.cfg.Log}
	defer mapper.Remove(ctx)
	for {
		ports := portmap.Ports{External: internal, Internal: internal}
		text, _ := n.registered.get()
		if socket, err := ParseSocket(text); err == nil && socket.Dialable() == nil {
			ports.External = portNumber(socket.Addr)
		}
		if mapper.Update(ctx, ports); clock.Sleep(ctx, portmap.RenewInterval) != nil {
			return
		}
	}
}

// portNumber returns the port of a TCP address, or 0 if it has none.
func portNumber(a ma.Multiaddr) uint16 {
	number, _ := strconv.ParseUint(port(a), 10, 16)
	return uint16(number)
}
