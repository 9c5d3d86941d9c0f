package simnet

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"slices"
	"sync"
	"syscall"
	"time"

	pool "github.com/libp2p/go-buffer-pool"

	"github.com/espresso-avs/espresso/internal/clock"
)

// acceptBacklog is the number of connections that may wait for Accept.
const acceptBacklog = 4096

// Listen accepts connections at one of this host's ports. The address has the form "ip:port".
func (h *Host) Listen(address string) (net.Listener, error) {
	at, err := netip.ParseAddrPort(address)
	if err != nil {
		return nil, fmt.Errorf("listen: %w", err)
	}
	h.network.mu.Lock()
	defer h.network.mu.Unlock()
	if h.network.listeners[at] != nil || at.Addr() != h.addr {
		return nil, fmt.Errorf("listen on %s: %w", at, syscall.EADDRNOTAVAIL)
	}
	l := &listener{host: h, at: at, conns: make(chan net.Conn, acceptBacklog), closed: make(chan struct{})}
	h.network.listeners[at] = l
	return l, nil
}

// Dial connects to another host of the simulation. It takes one round trip, even if the connection is refused.
func (h *Host) Dial(ctx context.Context, address string) (net.Conn, error) {
	to, err := netip.ParseAddrPort(address)
	if err != nil {
		return nil, fmt.Errorf("dial: %w", err)
	}
	n := h.network
	n.mu.Lock()
	h.traffic.Dials++
	remote := n.hosts[to.Addr()]
	n.mu.Unlock()
	if remote == nil {
		return nil, fmt.Errorf("dial %s: %w", to, syscall.EHOSTUNREACH)
	}
	out, back := n.delay(h.number, remote.number), n.delay(remote.number, h.number)
	if err := clock.Sleep(ctx, out+back); err != nil {
		return nil, err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	for !h.reaches(remote) {
		n.mu.Unlock()
		err := clock.Sleep(ctx, time.Second)
		if n.mu.Lock(); err != nil {
			return nil, err
		}
	}
	l := n.listeners[to]
	if l == nil || h.down || remote.down || len(l.conns) == acceptBacklog {
		return nil, fmt.Errorf("dial %s: %w", to, syscall.ECONNREFUSED)
	}
	h.port++
	here, there := h.newConn(netip.AddrPortFrom(h.addr, h.port), out), remote.newConn(to, back)
	here.peer, there.peer = there, here
	l.conns <- there
	return here, nil
}

type listener struct {
	host   *Host
	at     netip.AddrPort
	conns  chan net.Conn
	closed chan struct{}
}

// Accept implements net.Listener.
func (l *listener) Accept() (net.Conn, error) {
	select {
	case c := <-l.conns:
		return c, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener.
func (l *listener) Close() error {
	n := l.host.network
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.listeners[l.at] != l {
		return net.ErrClosed
	}
	delete(n.listeners, l.at)
	close(l.closed)
	return nil
}

// Addr implements net.Listener.
func (l *listener) Addr() net.Addr { return net.TCPAddrFromAddrPort(l.at) }

// conn is one end of a connection. Write copies data directly into the peer's buffer, and the simulation only decides
// when the peer may read it. The network's mutex guards all fields that change.
type conn struct {
	host               *Host
	peer               *conn
	at                 netip.AddrPort
	delay              time.Duration
	readable, writable event

	incoming  [][]byte // The writes of the peer that this end has not read. Their buffers are from a pool.
	consumed  int      // How much of the first one has been read.
	arrived   int      // How much of incoming may be read.
	ended     bool     // Set once the peer's close has arrived.
	unsent    int      // The written bytes that wait for the uplink.
	overhead  int      // The bytes that TLS would have added to them.
	queued    bool
	closed    bool
	closeSent bool

	written, acknowledged int64
	keepAlive             time.Duration // See KeepAlive.
	dropped               bool          // If set, nothing that this end sends arrives.
	backingOff            bool          // If set, this end waits for its next retransmission.
}

// event is a condition variable with a deadline.
type event struct {
	sync.Cond
	deadline time.Time
	timer    *time.Timer
}

func (e *event) expired() bool { return !e.deadline.IsZero() && !time.Now().Before(e.deadline) }

// wait blocks until the next broadcast or the deadline.
func (e *event) wait() {
	if !e.deadline.IsZero() {
		if e.timer == nil {
			e.timer = time.AfterFunc(time.Until(e.deadline), func() { e.L.Lock(); defer e.L.Unlock(); e.Broadcast() })
		}
		e.timer.Reset(time.Until(e.deadline))
	}
	e.Wait()
}

func (e *event) setDeadline(t time.Time) {
	e.L.Lock()
	defer e.L.Unlock()
	e.deadline = t
	e.Broadcast()
}

func (h *Host) newConn(at netip.AddrPort, delay time.Duration) *conn {
	h.traffic.Connections++
	c := &conn{host: h, at: at, delay: delay}
	c.readable.L, c.writable.L = &h.network.mu, &h.network.mu
	h.conns = append(h.conns, c)
	return c
}

// Read implements net.Conn.
func (c *conn) Read(b []byte) (int, error) {
	c.host.network.mu.Lock()
	defer c.host.network.mu.Unlock()
	for ; ; c.readable.wait() {
		switch {
		case c.closed:
			return 0, net.ErrClosed
		case c.readable.expired():
			return 0, os.ErrDeadlineExceeded
		case len(b) == 0:
			return 0, nil
		case c.arrived > 0:
			return c.take(b[:min(len(b), c.arrived)]), nil
		case c.ended:
			return 0, io.EOF
		}
	}
}

// Readable returns the number of bytes that Read can return without waiting.
func (c *conn) Readable() int {
	c.host.network.mu.Lock()
	defer c.host.network.mu.Unlock()
	return c.arrived
}

// take fills b with data that has arrived.
func (c *conn) take(b []byte) (n int) {
	for n < len(b) {
		first := c.incoming[0]
		copied := copy(b[n:], first[c.consumed:])
		n += copied
		if c.consumed += copied; c.consumed == len(first) {
			pool.Put(first)
			c.incoming, c.consumed = slices.Delete(c.incoming, 0, 1), 0
		}
	}
	c.arrived -= n
	return n
}

// Write implements net.Conn.
func (c *conn) Write(b []byte) (int, error) {
	c.host.network.mu.Lock()
	defer c.host.network.mu.Unlock()
	for ; ; c.writable.wait() {
		switch {
		case c.closed:
			return 0, net.ErrClosed
		case c.writable.expired():
			return 0, os.ErrDeadlineExceeded
		case c.unsent < sendBuffer:
			if !c.peer.closed {
				c.peer.incoming = append(c.peer.incoming, append(pool.Get(len(b))[:0], b...))
			}
			c.written += int64(len(b))
			if c.unsent += len(b); c.host.plaintext {
				c.overhead += recordOverhead * ((len(b) + recordBytes - 1) / recordBytes)
			}
			c.host.enqueue(c)
			return len(b), nil
		}
	}
}

// Acknowledged returns how many of the written bytes the other host has confirmed, and whether there are others. It
// stands for TCP_INFO on Linux.
func (c *conn) Acknowledged() (bytes int64, pending bool) {
	c.host.network.mu.Lock()
	defer c.host.network.mu.Unlock()
	return c.acknowledged, c.written > c.acknowledged
}

// Close implements net.Conn. The peer can still read the data that was written before.
func (c *conn) Close() error {
	c.host.network.mu.Lock()
	defer c.host.network.mu.Unlock()
	c.close()
	return nil
}

func (c *conn) close() {
	if !c.closed {
		c.host.conns = slices.DeleteFunc(c.host.conns, func(open *conn) bool { return open == c })
		c.closed, c.incoming = true, nil
		c.host.traffic.Connections--
		c.host.enqueue(c)
		c.readable.Broadcast()
		c.writable.Broadcast()
	}
}

// LocalAddr implements net.Conn.
func (c *conn) LocalAddr() net.Addr { return net.TCPAddrFromAddrPort(c.at) }

// RemoteAddr implements net.Conn.
func (c *conn) RemoteAddr() net.Addr { return net.TCPAddrFromAddrPort(c.peer.at) }

// SetDeadline implements net.Conn.
func (c *conn) SetDeadline(t time.Time) error {
	c.readable.setDeadline(t)
	c.writable.setDeadline(t)
	return nil
}

// SetReadDeadline implements net.Conn.
func (c *conn) SetReadDeadline(t time.Time) error { c.readable.setDeadline(t); return nil }

// SetWriteDeadline implements net.Conn.
func (c *conn) SetWriteDeadline(t time.Time) error { c.writable.setDeadline(t); return nil }
