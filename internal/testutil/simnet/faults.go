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

// reaches reports whether no partition separates two hosts. The caller must hold the network's mutex.
func (h *Host) reaches(other *Host) bool {
	return h.zone == other.zone || h.zone == AnyZone || other.zone == AnyZone
}

// deliver lets the recipient read the segment. It returns false if a partition prevents that. The caller must hold the
// network's mutex.
func (s segment) deliver() bool {
	if !s.to.host.reaches(s.to.peer.host) {
		return false
	}
	s.to.arrived += s.bytes
	s.to.ended = s.last
	s.to.readable.Broadcast()
	return true
}
