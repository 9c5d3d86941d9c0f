// Package simnet simulates a wide-area network in memory, for tests that run in the virtual time of testing/synctest.
// Every host has an uplink of a given speed, and every pair of hosts has a fixed one-way delay.
//
// The model is more favorable than a real network. It has no packet loss and no slow start. An uplink serves its
// connections in turn, and a connection that was idle goes first, as on a router with fair queueing. Within one
// connection, bytes leave in the order in which they were written. A downlink is unlimited unless SetDownlink is
// called.
package simnet

import (
	"context"
	"math"
	"net/netip"
	"slices"
	"sync"
	"time"
)

const (
	// step is the resolution of the simulation. Handling all events of one step together saves CPU time.
	step = time.Millisecond
	// turnBytes is how much one connection sends before the uplink serves the next one.
	turnBytes = 16 << 10
	// sendBuffer is the number of unsent bytes at which Write blocks.
	sendBuffer    = 128 << 10
	packetPayload = 1448 // The TCP payload of a full packet.
	packetHeaders = 66   // The Ethernet, IP and TCP headers of a packet.
)

// Network is a set of hosts. It only transfers data while Run is running.
type Network struct {
	delay func(from, to int) time.Duration

	mu        sync.Mutex // Guards the fields below, and all hosts and connections.
	hosts     map[netip.Addr]*Host
	listeners map[netip.AddrPort]*listener
	sending   []*Host             // The hosts that have unsent data.
	receiving []*Host             // The hosts whose downlinks have a queue.
	steps     int64               // The number of steps so far.
	arrivals  map[int64][]segment // The data in transit, by the step in which it arrives.
	held      []segment           // The data that waits for the end of a partition, in order.
}

// segment is data in transit.
type segment struct {
	to    *conn
	bytes int
	size  int       // The bytes on the wire, including headers.
	last  bool      // Set if the sender has closed the connection.
	held  time.Time // When it should have arrived, if it has to wait.
}

// New returns an empty network. The function delay returns the one-way delay between two hosts, which are numbered from
// 0 in the order in which they were added.
func New(delay func(from, to int) time.Duration) *Network {
	return &Network{delay: delay, hosts: map[netip.Addr]*Host{}, listeners: map[netip.AddrPort]*listener{},
		arrivals: map[int64][]segment{}}
}

// WideArea returns a one-way delay between 10 and 90 ms, with a mean of 50 ms. It places the hosts around a circle.
func WideArea(from, to int) time.Duration {
	_, apart := math.Modf(math.Abs(float64(from-to)) * math.Phi)
	return 10*time.Millisecond + time.Duration(min(apart, 1-apart)*float64(160*time.Millisecond))
}

// Run transfers data until ctx ends.
func (n *Network) Run(ctx context.Context) {
	ticker := time.NewTicker(step)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
			n.advance()
		}
	}
}

// advance simulates one step.
func (n *Network) advance() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.steps++
	busy := n.sending[:0]
	for _, h := range n.sending {
		for h.freeAt = max(h.freeAt, float64(n.steps-1)); h.freeAt < float64(n.steps) && h.hasUnsent(); {
			h.sendTurn()
		}
		if h.hasUnsent() {
			busy = append(busy, h)
		}
	}
	n.sending = busy
	for _, s := range n.arrivals[n.steps] {
		s.to.host.receive(s)
	}
	delete(n.arrivals, n.steps)
	n.receiving = slices.DeleteFunc(n.receiving, (*Host).drainDownlink)
}

// arrive delivers a segment, or holds it until its partition ends. The caller must hold the mutex.
func (n *Network) arrive(s segment) {
	if !s.deliver() {
		s.held = time.Now()
		n.held = append(n.held, s)
	}
}

// Host is a machine with one uplink.
type Host struct {
	network *Network
	number  int
	addr    netip.Addr

	bytesPerStep float64
	freeAt       float64 // The time at which the uplink has sent its current data, in steps.
	fresh, busy  []*conn // The connections that wait for their first turn, and for a later one.
	downlink     downlink
	port         uint16
	plaintext    bool
	traffic      Traffic
	conns        []*conn // The open connections.
	zone         int
	down         bool
	offline      bool
}

// Traffic holds the counters of a host. Bytes include the headers of TLS records and packets.
type Traffic struct {
	Sent, Received int64
	Connections    int // The number of open connections.
	Dials          int // The number of connection attempts.
}

// AddHost adds a host whose uplink has the given speed in Mbit/s. Its address only exists in the simulation.
func (n *Network) AddHost(mbit float64) *Host {
	n.mu.Lock()
	number := len(n.hosts)
	h := &Host{network: n, number: number, port: 20_000,
		addr: netip.AddrFrom4([4]byte{10, 1, byte(number / 250), byte(1 + number%250)})}
	n.hosts[h.addr] = h
	n.mu.Unlock()
	h.SetUplink(mbit)
	return h
}

// SetUplink changes the speed of the uplink, in Mbit/s.
func (h *Host) SetUplink(mbit float64) {
	h.network.mu.Lock()
	defer h.network.mu.Unlock()
	h.bytesPerStep = mbit * 1e6 / 8 * step.Seconds()
}

// Addr returns the host's IP address.
func (h *Host) Addr() netip.Addr { return h.addr }

// Traffic returns the host's counters.
func (h *Host) Traffic() Traffic {
	h.network.mu.Lock()
	defer h.network.mu.Unlock()
	return h.traffic
}

func (h *Host) hasUnsent() bool { return len(h.fresh)+len(h.busy) > 0 }

// enqueue adds a connection to those that wait for the uplink. The caller must hold the network's mutex.
func (h *Host) enqueue(c *conn) {
	if c.queued {
		return
	}
	if !h.hasUnsent() {
		h.network.sending = append(h.network.sending, h)
	}
	c.queued, h.fresh = true, append(h.fresh, c)
}

// sendTurn sends data of the next connection. The caller must hold the network's mutex.
func (h *Host) sendTurn() {
	var c *conn
	if len(h.fresh) > 0 {
		c, h.fresh = h.fresh[0], h.fresh[1:]
	} else {
		c, h.busy = h.busy[0], h.busy[1:]
	}
	// A connection only counts as idle after a turn without data. Otherwise many small writes could starve the others.
	if c.dropped || c.unsent == 0 && c.closed == c.closeSent {
		c.queued = false
		return
	}
	h.busy = append(h.busy, c)
	s := segment{to: c.peer, bytes: min(c.unsent, turnBytes)}
	c.unsent -= s.bytes
	s.last = c.closed && c.unsent == 0
	c.closeSent = s.last
	size := s.bytes + c.overhead
	size += packetHeaders * max(1, (size+packetPayload-1)/packetPayload)
	s.size, c.overhead = size, 0
	h.traffic.Sent += int64(size)
	c.peer.host.traffic.Received += int64(size)
	h.freeAt += float64(size) / h.bytesPerStep
	at := int64(math.Ceil(h.freeAt)) + int64(c.delay/step)
	h.network.arrivals[at] = append(h.network.arrivals[at], s)
	c.writable.Broadcast()
}
