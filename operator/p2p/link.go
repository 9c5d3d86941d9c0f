package p2p

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	manet "github.com/multiformats/go-multiaddr/net"
	"github.com/multiformats/go-multistream"
	"golang.org/x/time/rate"

	"github.com/espresso-avs/espresso/core/types"
)

// link is the connection to an authenticated operator, with a queue and an outbound stream for each traffic class.
type link struct {
	operator      types.Address
	id            peer.ID
	idText        string // The result of id.String, which is slow.
	conn          network.Conn
	circuit       bool // Set if the connection is relayed by another operator.
	live          liveness
	usage         usage
	since         time.Time
	queues        [allClasses]*queue
	budgets       [allClasses]*budget
	requests      *client
	streams       newStreams
	invalidGossip *rate.Limiter // Limits the invalid announcements from this operator.
	relayLimiter  *rate.Limiter // Limits the bytes that this node relays for this operator.
	loopback      bool          // Set if the connection has a loopback address.
	sameMachine   bool          // Set if the operator's registered socket has a loopback address too.
	roundTrip     atomic.Int64  // The shortest round-trip time so far, in nanoseconds. It is 0 if there is none.
	probeAfter    time.Time     // The peer is not probed before this time. Only the uplink's probes use it.
	// older is set if the operator is also connected under an earlier libp2p identity. All frames are then sent to
	// both.
	older atomic.Pointer[link]
	end   context.CancelFunc
	ctx   context.Context //nolint:containedctx // It ends with the link. The libp2p goroutines that read it have none.
}

// expect lets an authenticated identity open streams to this node. The operator only counts as connected after admit,
// once both sides have accepted each other.
func (n *Network) expect(conn network.Conn, operator types.Address) (*link, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.closing {
		return nil, errors.New("this node is shutting down")
	}
	if until, ok := n.bans[operator]; ok && n.cfg.Now().Before(until) {
		return nil, offense(ReasonBanned, "until %s", until.Format(time.TimeOnly))
	}
	delete(n.bans, operator)
	needsPlace := n.isGuest(operator) && n.links[conn.RemotePeer()] == nil && !n.isDemanded(operator)
	if needsPlace && !n.freePlaces(1, yieldsToPeer) {
		return nil, offense(ReasonBusy, "all places for guests are in use")
	}
	l := n.newLink(conn, operator)
	if old := n.links[l.id]; old != nil && old.operator == operator {
		l.queues, l.budgets, l.requests, l.invalidGossip = old.queues, old.budgets, old.requests, old.invalidGossip
		l.relayLimiter = old.relayLimiter
	} else {
		n.links[l.id] = l
	}
	delete(n.clients, l.id)
	markAdmitted(conn)
	return l, nil
}

// admit makes l the active link to its operator. A second connection with the same libp2p identity replaces the first,
// and inherits its queues. A different identity may be the operator's new machine, or an attacker with a stolen key. It
// is therefore served in addition to the first identity, which loses no messages. A third identity replaces the second.
func (n *Network) admit(l *link) error {
	n.mu.Lock()
	if n.closing {
		n.mu.Unlock()
		return errors.New("this node is shutting down")
	}
	old := n.operators[l.operator]
	if old != nil && old.hasOlderIdentity(l.id) {
		old = old.older.Load()
	}
	if old != nil && n.keepsOld(old, l) {
		n.mu.Unlock()
		l.end()
		old.live.doubted.Store(true) // The peer may have dialed because it found that connection dead.
		n.closeSpareLater(l.conn)
		return nil
	}
	n.links[l.id] = l
	l.usage.guest.Store(n.isGuest(l.operator))
	n.outage.ending = n.outage.ending || old == nil && n.isCutOff()
	if old = n.place(old, l); old != nil {
		old.end() // Its writers must not take any more frames from the queues.
	}
	n.metrics.connected.Set(float64(len(n.operators)))
	for c := range Class(allClasses) {
		n.group.Go(func() error { n.writeFrames(l, c); return nil })
	}
	n.group.Go(func() error { n.reserve(l); return nil })
	n.mu.Unlock()
	n.sendRecent(l)
	n.gossipsub.admitted(l)
	if old != nil {
		n.retire(old, l)
	}
	n.cfg.Log.Debug().Stringer("operator", l.operator).Stringer("peer", l.id).Stringer("direction",
		l.conn.Stat().Direction).Msg("operator connected")
	if l.conn.IsClosed() {
		n.disconnected(n.host.Network(), l.conn)
		return errors.New("the connection closed during admission")
	}
	return nil
}

// retire closes the connection of a link that l has replaced. A peer only dials after it has lost its direct
// connection, so an old one is dead, unless both sides dialed at about the same time. A dead connection is closed at
// once, because requests and relayed connections would otherwise keep waiting for it.
func (n *Network) retire(old, l *link) {
	switch {
	case old.id != l.id:
		n.cut(old, ReasonReplaced, "by "+l.id.String(), false)
	case old.conn == l.conn:
	case !old.circuit && (old.live.overdue.Load() || l.since.Sub(old.since) >= n.cfg.Limits.Handshake):
		abort(old.conn)
	default:
		n.closeSpareLater(old.conn)
	}
}

// hasOlderIdentity reports whether the same operator is also connected under the earlier libp2p identity id.
func (l *link) hasOlderIdentity(id peer.ID) bool {
	first := l.older.Load()
	return first != nil && first.id == id
}

// place records l as the operator's connection instead of old, or next to old if l is its second libp2p identity. It
// returns the link that must be closed, if any. The caller must hold mu.
func (n *Network) place(old, l *link) (gone *link) {
	newest := n.operators[l.operator]
	if old != newest {
		newest.older.Store(l)
		return old
	}
	n.operators[l.operator] = l
	if old == nil {
		if n.targets[l.operator] != nil {
			n.linkedTargets++
		}
		return nil
	}
	if first := old.older.Load(); first != nil || old.id == l.id {
		l.older.Store(first)
		return old
	}
	l.older.Store(old)
	return nil
}

// keepsOld reports whether the existing connection wins against a new one. If both sides dialed at about the same time,
// the connection that the lower address dialed wins, so that both sides agree. Otherwise the newer one wins, because
// the older one may be dead. A direct connection always beats a relayed one, or an intermediary could pull operators
// off their direct connections. Neither rule protects a connection whose ping is overdue.
func (n *Network) keepsOld(old, l *link) bool {
	if old.conn.IsClosed() || old.id == l.id && old.live.overdue.Load() {
		return false
	}
	if old.circuit != l.circuit {
		return l.circuit
	}
	dialed := network.DirInbound
	if bytes.Compare(n.cfg.Operator[:], l.operator[:]) < 0 {
		dialed = network.DirOutbound
	}
	return old.id == l.id && old.conn != l.conn && l.since.Sub(old.since) < n.cfg.Limits.Handshake &&
		old.conn.Stat().Direction == dialed && l.conn.Stat().Direction != dialed
}

// cancelExpected withdraws the permission to open streams that expect gave to a connection whose handshake then failed.
func (n *Network) cancelExpected(l *link) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.operators[l.operator] != l {
		l.end()
		if n.links[l.id] == l {
			delete(n.links, l.id)
		}
	}
}

func (n *Network) newLink(conn network.Conn, operator types.Address) *link {
	l := &link{operator: operator, id: conn.RemotePeer(), conn: conn, since: n.cfg.Now(), requests: newClient(),
		invalidGossip: rate.NewLimiter(1, maxInvalidGossip), relayLimiter: newRelayLimiter()}
	l.ctx, l.end = context.WithCancel(n.ctx)
	l.idText = l.id.String()
	l.circuit, l.live.wire, l.live.suspected = isCircuit(conn), wireOf(conn), make(chan struct{}, 1)
	l.loopback = manet.IsIPLoopback(conn.RemoteMultiaddr())
	if l.loopback {
		socket, err := dialableSocket(n.known[operator].Socket)
		l.sameMachine = err == nil && manet.IsIPLoopback(socket.Addr)
	}
	l.usage.opened, l.usage.demanded = time.Since(n.created), n.isDemanded(operator)
	l.usage.guest.Store(n.isGuest(operator))
	for c := range Class(allClasses) {
		limits := n.cfg.Limits.of(c)
		l.queues[c] = newQueue(limits.queue, limits.bytes)
		l.budgets[c] = newBudget(limits.frameRate, limits.byteRate, limits.frame, n.cfg.Limits.Throttle)
	}
	return l
}

// linkOf returns the link of an admitted identity, or nil.
func (n *Network) linkOf(id peer.ID) *link {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.links[id]
}

// cut closes all connections to the link's identity, and optionally bans the operator.
func (n *Network) cut(l *link, reason Reason, detail string, ban bool) {
	n.mu.Lock()
	if ban {
		n.bans[l.operator] = n.cfg.Now().Add(n.cfg.Limits.Ban)
	}
	n.forget(l)
	n.mu.Unlock()
	l.end()
	n.closePeer(l.id)
	n.metrics.cut(reason)
	message := "closed the connection to an operator that misbehaved"
	if reason == ReasonStalled || reason == ReasonSlowReader {
		message = "closed a stalled connection to an operator"
	}
	n.cfg.Log.Warn().Stringer("operator", l.operator).Stringer("peer", l.id).Str("reason", string(reason)).Str("detail",
		detail).Msg(message)
}

// forget removes a link from the maps, unless a newer one has replaced it. The caller must hold mu.
func (n *Network) forget(l *link) {
	if n.links[l.id] == l {
		delete(n.links, l.id)
	}
	switch newest := n.operators[l.operator]; {
	case newest == nil:
	case newest != l:
		newest.older.CompareAndSwap(l, nil)
	case l.older.Load() != nil:
		n.operators[l.operator] = l.older.Load()
	default:
		if delete(n.operators, l.operator); n.targets[l.operator] != nil {
			n.linkedTargets--
		}
	}
	n.metrics.connected.Set(float64(len(n.operators)))
}

// closeLink closes a link whose connection has failed. The dialing goroutine then reconnects.
func (n *Network) closeLink(l *link) {
	n.mu.Lock()
	n.forget(l)
	n.mu.Unlock()
	l.end()
	if err := l.conn.Close(); err != nil {
		n.cfg.Log.Debug().Err(err).Stringer("operator", l.operator).Msg(
			"failed to close a broken connection to another operator")
	}
}

// closePeer closes all connections to an identity. An error only means that they were already closed.
func (n *Network) closePeer(id peer.ID) {
	if err := n.host.Network().ClosePeer(id); err != nil {
		n.cfg.Log.Debug().Err(err).Stringer("peer", id).Msg("failed to close connection")
	}
}

// closeSpareLater closes a connection if its operator is served over a different one. This leaves one connection per
// pair after both sides have dialed, or after a direct connection has replaced a relayed one. It waits first, so that a
// handshake can finish and data in flight can arrive.
func (n *Network) closeSpareLater(conn network.Conn) {
	time.AfterFunc(n.cfg.Limits.Handshake, func() {
		l := n.linkOf(conn.RemotePeer())
		if l == nil && !isCircuit(conn) || l != nil && l.conn == conn || conn.IsClosed() {
			return
		}
		if err := conn.Close(); err != nil {
			n.cfg.Log.Debug().Err(err).Stringer("peer", conn.RemotePeer()).Msg(
				"failed to close a second connection to the same peer")
		}
	})
}

// connected starts the timers within which a new connection must authenticate.
func (n *Network) connected(_ network.Network, conn network.Conn) {
	n.closeSpareLater(conn)
	if conn.Stat().Direction != network.DirInbound {
		return
	}
	time.AfterFunc(n.cfg.Limits.Handshake, func() {
		id := conn.RemotePeer()
		if conn.IsClosed() || n.linkOf(id) != nil {
			return
		}
		if n.allowClient(id) {
			markAdmitted(conn)
			return
		}
		n.metrics.cut(ReasonNoHello)
		n.cfg.Log.Debug().Stringer("peer", id).Str("reason", string(ReasonNoHello)).Msg(
			"disconnected peer that did not authenticate")
		n.closePeer(id)
	})
}

func (n *Network) disconnected(_ network.Network, conn network.Conn) {
	n.gossipsub.disconnected(conn)
	n.mu.Lock()
	l := n.links[conn.RemotePeer()]
	if l != nil && l.conn == conn {
		n.forget(l)
	} else {
		l = nil
	}
	if n.host.Network().Connectedness(conn.RemotePeer()) != network.Connected {
		delete(n.clients, conn.RemotePeer())
	}
	n.mu.Unlock()
	if l != nil {
		l.end()
		n.cfg.Log.Debug().Stringer("operator", l.operator).Msg("operator disconnected")
	}
}

// serveHello runs the authentication handshake for an inbound peer.
func (n *Network) serveHello(_ context.Context, s network.Stream) {
	err := s.SetDeadline(time.Now().Add(n.cfg.Limits.Handshake))
	if err == nil {
		err = n.proveAsListener(s)
	}
	if err == nil {
		closeStream(s)
		return
	}
	n.refused(s.Conn(), err)
	closeStream(s)
}

// refused records why a peer failed to authenticate. The connection stays open until the handshake timer closes it, so
// that the peer can read the rejection and send the requests that are open to anyone.
func (n *Network) refused(conn network.Conn, err error) {
	reason := reasonOf(err)
	if reason == "" {
		reason = ReasonHello
	}
	n.metrics.cut(reason)
	n.cfg.Log.Debug().Err(err).Stringer("peer", conn.RemotePeer()).Msg("rejected a peer during the handshake")
}

// open opens a stream on the given connection, and negotiates its protocol.
func (n *Network) open(ctx context.Context, conn network.Conn, id protocol.ID) (network.Stream, error) {
	ctx, cancel := context.WithTimeout(ctx, n.cfg.Limits.Handshake)
	defer cancel()
	s, err := conn.NewStream(ctx)
	if err != nil {
		return nil, fmt.Errorf("open stream: %w", err)
	}
	deadline, _ := ctx.Deadline()
	err = errors.Join(s.SetProtocol(id), s.SetDeadline(deadline))
	if err == nil {
		err = multistream.SelectProtoOrFail(id, s)
	}
	if err == nil {
		err = s.SetDeadline(time.Time{})
	}
	if err != nil {
		reset(s)
		return nil, fmt.Errorf("negotiate %s: %w", id, err)
	}
	return s, nil
}

// reset aborts a stream. It ignores the error, which only means that the stream is already closed.
func reset(s network.Stream) { _ = s.Reset() }

func closeStream(s network.Stream) {
	if err := s.Close(); err != nil {
		reset(s)
	}
}

func isTimeout(err error) bool {
	var t interface{ Timeout() bool }
	return errors.As(err, &t) && t.Timeout()
}
