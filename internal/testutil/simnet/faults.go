package simnet

import (
	"net"
	"slices"
	"time"
)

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
		c.probe()
		c.peer.probe()
	}
}

// KeepAlive makes one end of a connection fail once DropConnections or SetOffline has cut it off for the given time.
// As with TCP's keepalive, that only happens while it has nothing to send.
func KeepAlive(end net.Conn, limit time.Duration) {
	c := end.(*conn)
	c.host.network.mu.Lock()
	defer c.host.network.mu.Unlock()
	c.keepAlive = limit
}

// probe applies KeepAlive to a connection that has just been cut off. The caller must hold the network's mutex.
func (c *conn) probe() {
	if c.keepAlive == 0 {
		return
	}
	time.AfterFunc(c.keepAlive, func() {
		c.host.network.mu.Lock()
		defer c.host.network.mu.Unlock()
		if c.written == c.acknowledged && (c.dropped || c.peer.dropped || !c.host.reaches(c.peer.host)) {
			c.close()
		}
	})
}

// SetOffline takes the host's line down, or brings it back. Unlike a partition, that also cuts the host off from
// AnyZone. Neither side gets an error. Afterward, a connection that has lost data resumes with its next retransmission,
// whose interval has doubled after each attempt, as in TCP.
func (h *Host) SetOffline(offline bool) {
	n := h.network
	n.mu.Lock()
	defer n.mu.Unlock()
	if h.offline = offline; offline {
		for _, c := range h.conns {
			c.probe()
			c.peer.probe()
		}
		return
	}
	for _, s := range n.held {
		if c := s.to.peer; !c.backingOff && (c.host == h || s.to.host == h) {
			c.backingOff = true
			time.AfterFunc(untilRetransmission(time.Since(s.held)), func() {
				n.mu.Lock()
				defer n.mu.Unlock()
				c.backingOff = false
				n.held = slices.DeleteFunc(n.held, segment.deliver)
			})
		}
	}
}

// untilRetransmission returns the time until Linux next sends data that was first lost the given time ago.
func untilRetransmission(ago time.Duration) time.Duration {
	for interval := 200 * time.Millisecond; ago >= 0; interval = min(2*interval, 2*time.Minute) {
		ago -= interval
	}
	return -ago
}

// reaches reports whether no partition or outage separates two hosts. The caller must hold the network's mutex.
func (h *Host) reaches(other *Host) bool {
	return !h.offline && !other.offline && (h.zone == other.zone || h.zone == AnyZone || other.zone == AnyZone)
}

// deliver lets the recipient read the segment, unless its connection has died. It returns false if the segment must
// wait. The caller must hold the network's mutex.
func (s segment) deliver() bool {
	from := s.to.peer
	if from.dropped {
		return true
	}
	if from.backingOff || !s.to.host.reaches(from.host) {
		return false
	}
	if !s.to.dropped { // The acknowledgement travels the other way.
		from.acknowledged += int64(s.bytes)
	}
	s.to.arrived += s.bytes
	s.to.ended = s.last
	s.to.readable.Broadcast()
	return true
}
