package p2p

import (
	"errors"
	"fmt"
	"net/netip"
	"sync"

	"github.com/libp2p/go-libp2p/core/network"
	rcmgr "github.com/libp2p/go-libp2p/p2p/host/resource-manager"
	"github.com/libp2p/go-libp2p/x/rate"
	ma "github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"
)

const (
	// maxPeers is the maximum number of connections to operators.
	maxPeers = 1024
	// maxUnadmitted limits the inbound connections that have not authenticated yet, and maxUnadmittedFrom limits those
	// from one address. The second limit is large enough for many operators behind one NAT or load balancer, and still
	// leaves three quarters of the total for other addresses.
	maxUnadmitted     = 1024
	maxUnadmittedFrom = 256
)

var errUnadmitted = errors.New("too many unauthenticated connections")

// newResources returns the resource manager that limits connections, streams and muxer memory, in total and per peer.
// It turns off libp2p's per-address limits, because this network admits peers by key.
func newResources(l Limits) (network.ResourceManager, error) {
	conns := 2*maxPeers + l.Clients
	limits := rcmgr.PartialLimitConfig{
		System: rcmgr.ResourceLimits{
			Conns:         rcmgr.LimitVal(2*conns + maxUnadmitted),
			ConnsInbound:  rcmgr.LimitVal(conns + maxUnadmitted),
			ConnsOutbound: rcmgr.LimitVal(conns), FD: rcmgr.LimitVal(2*conns + maxUnadmitted),
			Streams: 64 * maxPeers, StreamsInbound: 32 * maxPeers, StreamsOutbound: 32 * maxPeers, Memory: 1 << 30,
		},
		Transient: rcmgr.ResourceLimits{ // Applies until TLS has identified the peer.
			Conns: 2 * maxUnadmitted, ConnsInbound: maxUnadmitted, ConnsOutbound: maxUnadmitted, FD: 2 * maxUnadmitted,
			Streams: 2048, StreamsInbound: 1024, StreamsOutbound: 1024, Memory: 128 << 20,
		},
		PeerDefault: rcmgr.ResourceLimits{
			Conns: 8, ConnsInbound: 4, ConnsOutbound: 4, FD: 8, Streams: 512, StreamsInbound: 256, StreamsOutbound: 256,
			Memory: 64 << 20,
		},
		Conn: rcmgr.ResourceLimits{Conns: 1, ConnsInbound: 1, ConnsOutbound: 1, FD: 1, Memory: 32 << 20},
	}
	m, err := rcmgr.NewResourceManager(rcmgr.NewFixedLimiter(limits.Build(rcmgr.InfiniteLimits)),
		rcmgr.WithMetricsDisabled(), // The node does not export libp2p's resource metrics.
		rcmgr.WithLimitPerSubnet([]rcmgr.ConnLimitPerSubnet{}, []rcmgr.ConnLimitPerSubnet{}),
		rcmgr.WithConnRateLimiters(&rate.Limiter{}))
	if err != nil {
		return nil, fmt.Errorf("create resource manager: %w", err)
	}
	return &resources{ResourceManager: m, from: map[netip.Prefix]int{}}, nil
}

// resources extends libp2p's resource manager with limits on unauthenticated inbound connections.
type resources struct {
	network.ResourceManager

	mu         sync.Mutex // Guards the fields below.
	unadmitted int
	from       map[netip.Prefix]int
}

// OpenConnection implements network.ResourceManager.
func (r *resources) OpenConnection(dir network.Direction, usefd bool,
	endpoint ma.Multiaddr) (network.ConnManagementScope, error) {
	if dir != network.DirInbound {
		return r.ResourceManager.OpenConnection(dir, usefd, endpoint)
	}
	from := networkOf(endpoint)
	if !r.enter(from) {
		return nil, fmt.Errorf("%w: from %s", errUnadmitted, from)
	}
	leave := sync.OnceFunc(func() { r.leave(from) })
	scope, err := r.ResourceManager.OpenConnection(dir, usefd, endpoint)
	if err != nil {
		leave()
		return nil, err
	}
	return &inboundConn{scope, leave}, nil
}

func (r *resources) enter(from netip.Prefix) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.unadmitted >= maxUnadmitted || r.from[from] >= maxUnadmittedFrom {
		return false
	}
	r.unadmitted++
	r.from[from]++
	return true
}

func (r *resources) leave(from netip.Prefix) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.unadmitted--
	if r.from[from]--; r.from[from] == 0 {
		delete(r.from, from)
	}
}

// networkOf returns the prefix that one subscriber typically controls: an IPv4 address, or an IPv6 /64.
func networkOf(endpoint ma.Multiaddr) netip.Prefix {
	ip, err := manet.ToIP(endpoint)
	if err != nil {
		return netip.Prefix{}
	}
	addr, _ := netip.AddrFromSlice(ip)
	bits := 64
	if addr = addr.Unmap(); addr.Is4() {
		bits = 32
	}
	from, _ := addr.Prefix(bits) // An invalid address gives the zero prefix, which is limited like any other.
	return from
}

// inboundConn counts toward the limits on unauthenticated connections until it is admitted or closed.
type inboundConn struct {
	network.ConnManagementScope
	admitted func()
}

// Done implements network.ResourceScopeSpan.
func (c *inboundConn) Done() {
	c.admitted()
	c.ConnManagementScope.Done()
}

// markAdmitted stops counting a connection as unauthenticated.
func markAdmitted(conn network.Conn) {
	if c, ok := conn.Scope().(*inboundConn); ok {
		c.admitted()
	}
}
