package p2p

import (
	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	basichost "github.com/libp2p/go-libp2p/p2p/host/basic"
	"github.com/libp2p/go-libp2p/p2p/host/eventbus"
)

// NewBareHost returns a libp2p host with a new identity that only dials, and has no resource limits.
// If simulation is nil, the host uses real sockets.
func NewBareHost(simulation Simulation) (host.Host, error) {
	key, _, err := crypto.GenerateEd25519Key(nil)
	if err != nil {
		return nil, err
	}
	bus := eventbus.NewBus()
	connections, err := newSwarm(key, bus, &network.NullResourceManager{})
	if err != nil {
		return nil, err
	}
	h, err := basichost.NewHost(connections, &basichost.HostOpts{EventBus: bus})
	if err != nil {
		return nil, err
	}
	h.Start()
	return h, addTransports(h, connections, &Config{Identity: key, Simulation: simulation})
}
