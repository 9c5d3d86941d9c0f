package simnet

import "slices"

// AnyZone is the zone of a host that no partition affects.
const AnyZone = -1

// SetZone moves the host to one side of a partition. All hosts start in zone 0. Data between different zones waits
// until the partition ends, as if TCP retransmitted it, and neither side gets an error.
func (h *Host) SetZone(zone int) {
	n := h.network
	n.mu.Lock()
	defer n.mu.Unlock()
	h.zone = zone
	n.held = slices.DeleteFunc(n.held, segment.deliver)
}

// SetDown closes all connections of the host and refuses new ones, as after its process was killed. SetDown(false)
// allows connections again.
func (h *Host) SetDown(down bool) {
	h.network.mu.Lock()
	defer h.network.mu.Unlock()
	for h.down = down; down && len(h.conns) > 0; {
		h.conns[0].close()
	}
}

// Direction selects the data that a host sends, the data that it receives, or both.
type Direction int

// The directions of a host's traffic.
const (
	Outgoing Direction = 1 << iota
	Incoming
	BothWays = Outgoing | Incoming
)

// DropConnections makes the host's open connections die silently, as if its router had forgotten them. In the given
// direction, no more data arrives, and neither does the end of a connection. Neither side gets an error, and Write
// blocks once its buffer is full. New connections work at once.
func (h *Host) DropConnections(d Direction) {
	h.network.mu.Lock()
	defer h.network.mu.Unlock()
	for _, c := range h.conns {
		c.dropped = c.dropped || d&Outgoing != 0
		c.peer.dropped = c.peer.dropped || d&Incoming != 0
	}
}

// reaches reports whether no partition separates two hosts. The caller must hold the network's mutex.
func (h *Host) reaches(other *Host) bool {
	return h.zone == other.zone || h.zone == AnyZone || other.zone == AnyZone
}

// deliver lets the recipient read the segment. It returns false if a partition prevents that. The caller must hold the
// network's mutex.
func (s segment) deliver() bool {
	if s.to.peer.dropped {
		return true
	}
	if !s.to.host.reaches(s.to.peer.host) {
		return false
	}
	s.to.arrived += s.bytes
	s.to.ended = s.last
	s.to.readable.Broadcast()
	return true
}
