package p2p

import (
	"context"
	"errors"

	"github.com/libp2p/go-libp2p/core/event"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/p2p/host/eventbus"
)

// gossipHost is the host as the router sees it. Its only peers are the neighbors, and it cannot dial.
type gossipHost struct {
	host.Host
	gossipsub *gossipsub
	bus       event.Bus // It replaces libp2p's own, which reports peers before they are admitted.
	events    event.Emitter
	handler   network.StreamHandler
}

func newGossipHost(g *gossipsub) (*gossipHost, error) {
	bus := eventbus.NewBus()
	events, err := bus.Emitter(new(event.EvtPeerProtocolsUpdated))
	return &gossipHost{Host: g.network.host, gossipsub: g, bus: bus, events: events}, err
}

// notify makes the router request a neighbor's outbound stream.
func (h *gossipHost) notify(id peer.ID) error {
	return h.events.Emit(event.EvtPeerProtocolsUpdated{Peer: id, Added: []protocol.ID{h.gossipsub.protocol()}})
}

// EventBus implements host.Host.
func (h *gossipHost) EventBus() event.Bus { return h.bus }

// Network implements host.Host.
func (h *gossipHost) Network() network.Network { return gossipNetwork{h.Host.Network(), h.gossipsub} }

// SetStreamHandler implements host.Host.
func (h *gossipHost) SetStreamHandler(_ protocol.ID, serve network.StreamHandler) { h.handler = serve }

// Connect implements host.Host.
func (*gossipHost) Connect(context.Context, peer.AddrInfo) error {
	return errors.New("gossipsub must not dial")
}

// NewStream implements host.Host. The router calls it once for each neighbor.
func (h *gossipHost) NewStream(_ context.Context, id peer.ID, _ ...protocol.ID) (network.Stream, error) {
	nb := h.gossipsub.live(id)
	if nb == nil || !nb.opened.Swap(false) {
		return nil, ErrNoPeer
	}
	close(nb.taken)
	return nb.out, nil
}

// gossipNetwork is the connection pool as the router sees it.
type gossipNetwork struct {
	network.Network
	gossipsub *gossipsub
}

// Peers implements network.Network.
func (n gossipNetwork) Peers() (ids []peer.ID) {
	n.gossipsub.mu.Lock()
	defer n.gossipsub.mu.Unlock()
	for id, nb := range n.gossipsub.neighbors {
		if nb.opened.Load() {
			ids = append(ids, id)
		}
	}
	return ids
}

// Connectedness implements network.Network.
func (n gossipNetwork) Connectedness(id peer.ID) network.Connectedness {
	if n.gossipsub.live(id) == nil {
		return network.NotConnected
	}
	return network.Connected
}

// ConnsToPeer implements network.Network.
func (n gossipNetwork) ConnsToPeer(id peer.ID) []network.Conn {
	if nb := n.gossipsub.live(id); nb != nil {
		return []network.Conn{nb.conn}
	}
	return nil
}
