package httpx

import (
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"golang.org/x/time/rate"
)

// ClientOf returns the key under which a remote address is limited: its IPv4 address, or its IPv6 /64, because one
// customer usually has a whole /64. Headers such as X-Forwarded-For are ignored, because anyone can set them. A reverse
// proxy therefore counts as one client, and must limit its own clients.
func ClientOf(remote string) netip.Prefix {
	ap, err := netip.ParseAddrPort(remote)
	if err != nil {
		return netip.Prefix{}
	}
	a := ap.Addr().Unmap().WithZone("")
	bits := 64
	if a.Is4() {
		bits = 32
	}
	p, err := a.Prefix(bits)
	if err != nil {
		return netip.Prefix{}
	}
	return p
}

// Rates is a rate limiter with one token bucket per client. If it tracks too many clients, it evicts the full buckets,
// which are the same as new ones. If none is full, new clients share a single bucket until there is space.
type Rates struct {
	rate  rate.Limit
	burst int
	max   int

	mu      sync.Mutex // guards all below
	clients map[netip.Prefix]*rate.Limiter
	shared  *rate.Limiter
	swept   time.Time
}

// NewRates returns a limiter that allows each client perSecond requests per second, with bursts of burst. It tracks at
// most clients clients.
func NewRates(perSecond float64, burst, clients int) *Rates {
	return &Rates{rate: rate.Limit(perSecond), burst: burst, max: clients, clients: map[netip.Prefix]*rate.Limiter{},
		shared: rate.NewLimiter(rate.Limit(perSecond), burst)}
}

// Allow reports whether the client may make a request now, and counts the request if so.
func (r *Rates) Allow(c netip.Prefix, now time.Time) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	l := r.clients[c]
	if l == nil {
		r.sweep(now)
		if len(r.clients) >= r.max {
			return r.shared.AllowN(now, 1)
		}
		l = rate.NewLimiter(r.rate, r.burst)
		r.clients[c] = l
	}
	return l.AllowN(now, 1)
}

// sweep evicts full buckets if the table is full, at most once per second.
func (r *Rates) sweep(now time.Time) {
	if len(r.clients) < r.max || now.Sub(r.swept) < time.Second {
		return
	}
	r.swept = now
	for c, l := range r.clients {
		if l.TokensAt(now) >= float64(r.burst) {
			delete(r.clients, c)
		}
	}
}

// Counter limits the number of connections or streams that clients have open.
type Counter struct {
	each, all int

	mu    sync.Mutex // guards all below
	open  map[netip.Prefix]int
	total int
}

// NewCounter returns a Counter with the limit each per client, and the limit all in total.
func NewCounter(each, all int) *Counter {
	return &Counter{each: each, all: all, open: map[netip.Prefix]int{}}
}

// Acquire counts one more connection or stream for the client, and returns false if that would exceed a limit. Call
// Release after each successful call.
func (c *Counter) Acquire(client netip.Prefix) bool { return c.acquire(client, c.each) }

func (c *Counter) acquire(client netip.Prefix, each int) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.total >= c.all || c.open[client] >= each {
		return false
	}
	c.total++
	c.open[client]++
	return true
}

// Release undoes one successful Acquire.
func (c *Counter) Release(client netip.Prefix) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.total--
	if c.open[client]--; c.open[client] == 0 {
		delete(c.open, client)
	}
}

// Listen returns a listener that immediately closes connections above the limits, so that they do not queue up.
func Listen(inner net.Listener, open *Counter) net.Listener {
	return &limitedListener{Listener: inner, open: open}
}

type limitedListener struct {
	net.Listener
	open    *Counter
	proxies []netip.Prefix
	favored func(netip.Prefix) bool // It may be nil.
	spare   *Counter                // Counts the connections of favored clients above the limits.
}

// limitOf returns how many connections a remote address may have.
func (l *limitedListener) limitOf(remote string) int {
	peer, _ := netip.ParseAddrPort(remote) // An invalid address is in no network.
	if slices.ContainsFunc(l.proxies, func(p netip.Prefix) bool { return p.Contains(peer.Addr().Unmap()) }) {
		return l.open.all
	}
	return l.open.each
}

// Accept implements net.Listener.
func (l *limitedListener) Accept() (net.Conn, error) {
	for {
		c, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		client := ClientOf(c.RemoteAddr().String())
		if l.open.acquire(client, l.limitOf(c.RemoteAddr().String())) {
			return &countedConn{Conn: c, release: sync.OnceFunc(func() { l.open.Release(client) })}, nil
		}
		if l.favored != nil && l.favored(client) && l.spare.Acquire(client) {
			return &countedConn{Conn: c, release: sync.OnceFunc(func() { l.spare.Release(client) })}, nil
		}
		if err := c.Close(); err != nil {
			continue // the connection is dropped either way
		}
	}
}

type countedConn struct {
	net.Conn
	release func()
	header  *headerLines // nil unless the connection belongs to a Server
}

// Read implements net.Conn.
func (c *countedConn) Read(p []byte) (int, error) {
	if c.header == nil {
		return c.Conn.Read(p)
	}
	if c.header.isExceeded() {
		return 0, errHeaderLines
	}
	n, err := c.Conn.Read(p)
	return c.header.admit(p[:n]), err
}

type halfCloser interface{ CloseWrite() error }

var _ halfCloser = (*net.TCPConn)(nil)

// CloseWrite lets net/http end its response before it closes a connection with unread data.
func (c *countedConn) CloseWrite() error {
	if half, ok := c.Conn.(halfCloser); ok {
		return half.CloseWrite()
	}
	return nil
}

// Close implements net.Conn.
func (c *countedConn) Close() error {
	c.release()
	return c.Conn.Close()
}
