package p2p

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"syscall"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	manet "github.com/multiformats/go-multiaddr/net"
	"golang.org/x/time/rate"
)

// These constants limit the cost of a reachability check (see Visitor), which any peer may request without
// authenticating. Such a connection is closed after Limits.Handshake.
const (
	reachName    = "reach"
	reachLoad    = 1 << 20 // The most bytes of test data in each direction.
	reachTimeout = 8 * time.Second
	reachDial    = 4 * time.Second
	reachBurst   = 8 // How many reachability checks may come at once. Limits.Visits is the rate per minute.
	// reachEvery is the sustained interval between the checks for one admitted operator.
	reachEvery = socketCheckInterval / 3
)

// serveReach returns the handler for reachability checks. It echoes test data, and reports whether this node can reach
// the visitor's socket:
//
//	visitor  -> its socket
//	operator -> busy, or OK with its Unix time in seconds, which version 0.4.0 omits
//	visitor  -> test data, which is empty if the visitor is an admitted operator
//	operator -> the same data
//	operator -> the peer ID at the socket, "unreachable", or "not tested"
//
// Each admitted operator has its own rate limit, so that strangers cannot use up its checks.
func (n *Network) serveReach() func(context.Context, network.Stream) {
	strangers := n.newVisitLimiter()
	return func(ctx context.Context, s network.Stream) {
		limiter, maxLoad := strangers, reachLoad
		if l := n.linkOf(s.Conn().RemotePeer()); l != nil {
			limiter, maxLoad = l.requests.reachLimiter(), 0
		}
		if err := n.reach(ctx, s, limiter, maxLoad); err != nil {
			n.cfg.Log.Debug().Err(err).Stringer("peer", s.Conn().RemotePeer()).Msg(
				"failed to serve a peer's request to test whether its address can be reached")
			reset(s)
			return
		}
		closeStream(s)
	}
}

func (n *Network) newVisitLimiter() *rate.Limiter {
	return rate.NewLimiter(rate.Every(time.Minute/time.Duration(n.cfg.Limits.Visits)), reachBurst)
}

func (c *client) reachLimiter() *rate.Limiter {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.rates[reachName] == nil {
		c.rates[reachName] = rate.NewLimiter(rate.Every(reachEvery), reachBurst)
	}
	return c.rates[reachName]
}

func (n *Network) reach(ctx context.Context, s network.Stream, limiter *rate.Limiter, maxLoad int) error {
	if err := s.SetDeadline(time.Now().Add(reachTimeout)); err != nil {
		return err
	}
	text, err := readBody(s, maxSocket)
	if err != nil {
		return fmt.Errorf("read the visitor's socket: %w", err)
	}
	if !limiter.Allow() {
		return writeResponse(s, statusBusy, nil)
	}
	if err := writeResponse(s, statusOK, binary.BigEndian.AppendUint64(nil, uint64(n.cfg.Now().Unix()))); err != nil {
		return err
	}
	load, err := readBody(s, maxLoad)
	if err != nil {
		return fmt.Errorf("read the visitor's test data: %w", err)
	}
	if err := writeResponse(s, statusOK, load); err != nil {
		return err
	}
	socket, err := n.visitorSocket(string(text), s.Conn())
	if err != nil {
		return writeResponse(s, statusNotFound, nil)
	}
	ctx, cancel := context.WithTimeout(ctx, reachDial)
	defer cancel()
	id, err := learnID(ctx, &n.cfg, socket.Addr)
	switch {
	case err == nil:
		return writeResponse(s, statusOK, []byte(id.String()))
	case failedLocally(err, socket, s.Conn()):
		return writeResponse(s, statusNotFound, nil)
	default: // Hide the cause, so that the check cannot be used to scan ports.
		return writeResponse(s, statusRefused, nil)
	}
}

// failedLocally reports whether a dial failed because of this machine, which proves nothing about the socket. A missing
// route only counts as local if the visitor's connection does not show that this machine has the socket's IP version.
func failedLocally(err error, socket Socket, visitor network.Conn) bool {
	if lookup := new(*net.DNSError); errors.As(err, lookup) {
		return !(*lookup).IsNotFound
	}
	var errno syscall.Errno
	errors.As(err, &errno)
	switch errno {
	case syscall.ENETUNREACH:
		return isCircuit(visitor) || ipVersion(visitor.RemoteMultiaddr()) != ipVersion(socket.Addr)
	case syscall.EAFNOSUPPORT, syscall.EADDRNOTAVAIL, syscall.EPERM, syscall.EMFILE, syscall.ENFILE:
		return true
	default:
		return errors.Is(err, context.Canceled)
	}
}

// visitorSocket returns the address to dial for a peer that asks whether it is reachable. It only allows the peer's own
// IP address, or an address from the stake table. Otherwise anyone could make this node dial third parties.
func (n *Network) visitorSocket(text string, conn network.Conn) (Socket, error) {
	socket, err := ParseSocket(text)
	if err != nil {
		return Socket{}, err
	}
	if socket.Dialable() == nil && n.isRegistered(text, n.linkOf(conn.RemotePeer())) {
		return socket, nil
	}
	if isCircuit(conn) {
		return Socket{}, errors.New("a relayed connection only shows the address of the relay")
	}
	ip, err := manet.ToIP(conn.RemoteMultiaddr())
	if err != nil {
		return Socket{}, fmt.Errorf("address of the visitor: %w", err)
	}
	own, _ := netip.AddrFromSlice(ip)
	own = own.Unmap()
	if socket.ip().IsUnspecified() {
		return ParseSocket(net.JoinHostPort(own.String(), port(socket.Addr)))
	}
	if socket.ip() == own {
		return socket, nil
	}
	return Socket{}, fmt.Errorf("the visitor connects from %s, and %s is neither at that address nor in the stake "+
		"table", own, socket)
}

// isRegistered reports whether text is the registered socket of the operator of l. If l is nil, the visitor is the
// doctor, which cannot authenticate, and the socket of any admitted operator counts.
func (n *Network) isRegistered(text string, l *link) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	if l != nil {
		return n.known[l.operator].Socket == text
	}
	for _, p := range n.known {
		if p.Socket == text {
			return true
		}
	}
	return false
}

// requestReach runs the visitor's side of a reachability check with load bytes of test data, and fills in out. It calls
// accepted with the operator's first response.
func requestReach(s network.Stream, own string, load int, out *Visit, accepted func([]byte)) error {
	if _, err := s.Write(appendFrame(nil, []byte(own))); err != nil {
		return fmt.Errorf("send socket: %w", err)
	}
	response, err := readResponse(s, maxText)
	if err != nil {
		return err
	}
	accepted(response)
	began := time.Now()
	if _, err := s.Write(appendFrame(nil, make([]byte, load))); err != nil {
		return fmt.Errorf("send test data: %w", err)
	}
	back := &timedReader{Reader: s}
	if _, err := readResponse(back, load); err != nil {
		return err
	}
	out.Up, out.Down = perSecond(load, back.first.Sub(began)), perSecond(load, time.Since(back.first))
	answers, err := readResponse(s, maxText)
	switch out.Answers = string(answers); {
	case errors.Is(err, ErrRefused):
		out.Closed = true
	case err != nil && !errors.Is(err, ErrNotFound):
		return err
	}
	return nil
}
