package p2p

import (
	"errors"
	"fmt"
	"maps"

	"github.com/espresso-avs/espresso/core/types"
)

// Peer is an admitted operator, with its socket from the chain. The socket is empty if the operator has none.
type Peer struct {
	Operator types.Address
	Socket   string
	Peering  Peering
	// OutsideOverlay keeps the operator out of this node's gossipsub mesh. They still exchange the IDs of messages, and
	// request those that they lack.
	OutsideOverlay bool
}

// Peering defines how a node connects to an admitted operator. A lower value asks for more than a higher one.
type Peering uint8

// These are the kinds of peering.
const (
	// PeeringMesh keeps the operator connected. Both sides dial, and they use a circuit if neither is reachable.
	PeeringMesh Peering = iota
	// PeeringDial keeps the operator connected by dialing its socket.
	PeeringDial
	// PeeringAccept always has a place for the operator, which is expected to dial this node.
	PeeringAccept
	// PeeringGuest only connects for requests, or if the operator dials. All guests share a few places (guests.go).
	PeeringGuest
)

// SetPeers replaces the set of admitted operators, and disconnects all others. This node's own entry is used for
// SocketProblem. It returns an error that lists the invalid sockets of the operators that it would keep connected.
// Those operators can still connect to this node.
func (n *Network) SetPeers(peers []Peer) error {
	known, guests := make(map[types.Address]Peer, len(peers)), 0
	for _, p := range peers {
		if known[p.Operator] = p; p.Peering == PeeringGuest {
			guests++
		}
	}
	n.mu.Lock()
	own, listed := known[n.cfg.Operator]
	if delete(known, n.cfg.Operator); listed {
		n.registered.set(own.Socket)
	}
	n.known, n.hasGuests = known, guests > 0
	err := n.updateTargets(listed && own.Socket == "")
	expectPeers(n.host.Network().ResourceManager(), len(known)-guests+min(guests, maxGuests))
	maps.DeleteFunc(n.clocks, func(a types.Address, _ clockReading) bool {
		p, ok := known[a]
		return !ok || p.Peering == PeeringGuest
	})
	for _, l := range n.links {
		l.usage.guest.Store(n.isGuest(l.operator))
	}
	var left []*link
	for a, l := range n.operators {
		if _, ok := known[a]; !ok {
			left = append(left, l)
			if first := l.older.Load(); first != nil {
				left = append(left, first)
			}
		}
	}
	n.mu.Unlock()
	for _, l := range left {
		n.cut(l, ReasonLeft, "no longer a peer", false)
	}
	return err
}

// updateTargets starts and stops dialing to match known. If this node has no socket, it needs circuits to the operators
// of its mesh that have none either. The caller must hold mu.
func (n *Network) updateTargets(noSocket bool) error {
	var errs []error
	next := map[types.Address]*target{}
	n.linkedTargets = 0
	for a, p := range n.known {
		if p.Peering > PeeringDial {
			continue
		}
		socket, err := dialableSocket(p.Socket)
		if err != nil && p.Socket != "" {
			errs = append(errs, fmt.Errorf("operator %s: %w", a, err))
		}
		circuits := p.Peering == PeeringMesh && (err == nil || noSocket && p.Socket == "")
		if next[a] = n.target(p, socket, circuits); n.operators[a] != nil {
			n.linkedTargets++
		}
	}
	for a, t := range n.targets {
		if next[a] != t {
			t.stop()
		}
	}
	n.targets = next
	return errors.Join(errs...)
}

// dialableSocket parses a socket. It returns the zero Socket and an error if the socket cannot be dialed.
func dialableSocket(text string) (Socket, error) {
	socket, err := ParseSocket(text)
	if err == nil {
		err = socket.Dialable()
	}
	if err != nil {
		return Socket{}, err
	}
	return socket, nil
}

// dataLinks returns the links to the operators that this node keeps connected. A hub's leaves and guests carry no
// batches, and would distort the medians over its links.
func (n *Network) dataLinks() []*link {
	n.mu.Lock()
	defer n.mu.Unlock()
	links := make([]*link, 0, n.linkedTargets)
	for a, l := range n.operators {
		if n.known[a].Peering <= PeeringDial {
			links = append(links, l)
		}
	}
	return links
}

// isGuest reports whether an operator has PeeringGuest. The caller must hold mu.
func (n *Network) isGuest(operator types.Address) bool {
	return n.known[operator].Peering == PeeringGuest
}
