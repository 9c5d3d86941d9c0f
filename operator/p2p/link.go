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
	"github.com/multiformats/go-multistream"
	"golang.org/x/time/rate"

	"github.com/espresso-avs/espresso/core/types"
)

// link is an admitted operator: one connection, a queue and an outgoing stream for every class.
type link struct {
	operator types.Address
	id       peer.ID
	conn     network.Conn
	since    time.Time
	queues   [classes]*queue
	budgets  [classes]*budget
	requests *client
	refusals *rate.Limiter // announcements that did not hold
	carried  *rate.Limiter // bytes of its circuits through this node
	// beside is the operator's first identity, while this link is its newest: all that is sent goes to both
	beside atomic.Pointer[link]
	end    context.CancelFunc
	ctx    context.Context //nolint:containedctx // ends with the link; libp2p's goroutines, which read it, have none
}

// writeBatch is how many bytes of small frames share one write.
const writeBatch = 64 << 10

// expect lets an identity that has proven its key open streams here. It is not connected before both sides know that
// both are admitted (admit).
func (n *Network) expect(conn network.Conn, operator types.Address) (*link, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.closing {
		return nil, errors.New("this node is closing")
	}
	if until, ok := n.bans[operator]; ok && n.cfg.Now().Before(until) {
		return nil, offence(ReasonBanned, "until %s", until.Format(time.TimeOnly))
	}
	delete(n.bans, operator)
	l := n.newLink(conn, operator)
	if old := n.links[l.id]; old != nil && old.operator == operator {
		l.queues, l.budgets, l.requests, l.refusals = old.queues, old.budgets, old.requests, old.refusals
		l.carried = old.carried
	} else {
		n.links[l.id] = l
	}
	delete(n.clients, l.id)
	markAdmitted(conn)
	return l, nil
}

// admit makes l the way to its operator. A second connection of the same identity takes over from the first, whose
// queues it has. Another identity may be the operator's new machine or a thief of its key: it is heard and told
// everything beside the first one, which loses nothing. A third one replaces the second.
func (n *Network) admit(l *link) error {
	n.mu.Lock()
	if n.closing {
		n.mu.Unlock()
		return errors.New("this node is closing")
	}
	old := n.operators[l.operator]
	if old != nil && old.besides(l.id) {
		old = old.beside.Load()
	}
	if old != nil && n.keepsOld(old, l) {
		n.mu.Unlock()
		l.end()
		n.closeCircuit(l)
		return nil
	}
	n.links[l.id] = l
	old = n.place(old, l)
	n.metrics.connected.Set(float64(len(n.operators)))
	for c := range Class(classes) {
		n.group.Go(func() error { n.writeFrames(l, c); return nil })
	}
	n.group.Go(func() error { n.reserve(l); return nil })
	n.mu.Unlock()
	n.sendRecent(l)
	if old != nil {
		old.end()
		if old.id != l.id {
			n.cut(old, ReasonReplaced, "by "+l.id.String(), false)
		} else if old.conn != l.conn {
			n.closeCircuit(old)
		}
	}
	n.cfg.Log.Debug().Stringer("operator", l.operator).Stringer("peer", l.id).Stringer("direction",
		l.conn.Stat().Direction).Msg("operator connected")
	if l.conn.IsClosed() {
		n.disconnected(n.host.Network(), l.conn)
		return errors.New("the connection closed during admission")
	}
	return nil
}

// besides says whether an identity is the first one beside this link.
func (l *link) besides(id peer.ID) bool {
	first := l.beside.Load()
	return first != nil && first.id == id
}

// place puts a link where another one of its operator is, and gives the one that has to go. The caller holds mu.
func (n *Network) place(old, l *link) (gone *link) {
	newest := n.operators[l.operator]
	if old != newest {
		newest.beside.Store(l)
		return old
	}
	n.operators[l.operator] = l
	if old == nil {
		return nil
	}
	if first := old.beside.Load(); first != nil || old.id == l.id {
		l.beside.Store(first)
		return old
	}
	l.beside.Store(old)
	return nil
}

// keepsOld decides between two connections that both sides dialled at about the same time: the lower operator's stays,
// so both sides choose alike. Later on the newer connection wins, for the older one may be dead without having noticed.
// A direct one always wins against a circuit, or who carries circuits could draw others away from each other.
func (n *Network) keepsOld(old, l *link) bool {
	if isCircuit(old.conn) != isCircuit(l.conn) {
		return isCircuit(l.conn) && !old.conn.IsClosed()
	}
	dialled := network.DirInbound
	if bytes.Compare(n.cfg.Operator[:], l.operator[:]) < 0 {
		dialled = network.DirOutbound
	}
	return old.id == l.id && old.conn != l.conn && !old.conn.IsClosed() &&
		l.since.Sub(old.since) < n.cfg.Limits.Handshake &&
		old.conn.Stat().Direction == dialled && l.conn.Stat().Direction != dialled
}

// cancelExpected undoes expect for a connection that was not admitted after all.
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
		refusals: rate.NewLimiter(1, maxRefusals), carried: newCarried()}
	l.ctx, l.end = context.WithCancel(n.ctx)
	limits := &n.cfg.Limits
	for c := range classes {
		l.queues[c] = newQueue(limits.Queue[c], limits.Bytes[c])
		l.budgets[c] = newBudget(limits.FrameRate[c], limits.ByteRate[c], limits.Frame[c], limits.Throttle)
	}
	return l
}

// linkOf is the link of an admitted identity, or nil.
func (n *Network) linkOf(id peer.ID) *link {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.links[id]
}

// cut closes every connection of the link's identity.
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
	n.cfg.Log.Warn().Stringer("operator", l.operator).Stringer("peer", l.id).Str("reason", string(reason)).Str("detail",
		detail).Msg("operator cut")
}

// forget removes a link from the tables, unless a newer one has taken its place. The caller holds mu.
func (n *Network) forget(l *link) {
	if n.links[l.id] == l {
		delete(n.links, l.id)
	}
	switch newest := n.operators[l.operator]; {
	case newest == nil:
	case newest != l:
		newest.beside.CompareAndSwap(l, nil)
	case l.beside.Load() != nil:
		n.operators[l.operator] = l.beside.Load()
	default:
		delete(n.operators, l.operator)
		if t := n.targets[l.operator]; t != nil {
			t.redial()
		}
	}
	n.metrics.connected.Set(float64(len(n.operators)))
}

// closePeer ends the connections of an identity. The error says that they were closed already.
func (n *Network) closePeer(id peer.ID) {
	if err := n.host.Network().ClosePeer(id); err != nil {
		n.cfg.Log.Debug().Err(err).Stringer("peer", id).Msg("close connection")
	}
}

// connected gives a new inbound connection a while to be admitted.
func (n *Network) connected(_ network.Network, conn network.Conn) {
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
		n.cfg.Log.Debug().Stringer("peer", id).Str("reason", string(ReasonNoHello)).Msg("peer cut")
		n.closePeer(id)
	})
}

func (n *Network) disconnected(_ network.Network, conn network.Conn) {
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

// serveHello admits a peer that dialled.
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

// refused records why a peer was not admitted. Its connection stays for public requests until the admission timer
// closes it, so that it can read the verdict.
func (n *Network) refused(conn network.Conn, err error) {
	reason := reasonOf(err)
	if reason == "" {
		reason = ReasonHello
	}
	n.metrics.cut(reason)
	n.cfg.Log.Debug().Err(err).Stringer("peer", conn.RemotePeer()).Msg("peer not admitted")
}

// open starts a stream on the link's own connection and negotiates its protocol.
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

// writeFrames empties one queue into one stream until the link ends.
func (n *Network) writeFrames(l *link, class Class) {
	s, err := n.open(l.ctx, l.conn, protocolID(n.separator, class.String()))
	if err == nil {
		err = n.drain(l, class, s)
		if l.ctx.Err() != nil {
			closeStream(s) // what was written still arrives when another connection took over
		} else {
			reset(s)
		}
	}
	if err == nil || l.ctx.Err() != nil {
		return
	}
	if !isTimeout(err) {
		n.cfg.Log.Debug().Err(err).Stringer("operator", l.operator).Msg("write")
		n.closeLink(l)
		return
	}
	n.cut(l, ReasonSlowReader, err.Error(), false)
}

// closeLink ends a link whose connection failed; the dialler tries again.
func (n *Network) closeLink(l *link) {
	n.mu.Lock()
	n.forget(l)
	n.mu.Unlock()
	l.end()
	if err := l.conn.Close(); err != nil {
		n.cfg.Log.Debug().Err(err).Stringer("operator", l.operator).Msg("close connection")
	}
}

func (n *Network) drain(l *link, class Class, s network.Stream) error {
	q := l.queues[class]
	var frames [][]byte
	var deadline time.Time
	buf := make([]byte, 0, 4096)
	for l.ctx.Err() == nil {
		frames = q.take(frames, writeBatch)
		if len(frames) == 0 {
			select {
			case <-q.wake:
				continue
			case <-l.ctx.Done():
				return nil
			}
		}
		size := 0
		buf = buf[:0]
		for _, body := range frames {
			size += frameHeader + len(body)
		}
		if patience := n.cfg.Limits.patience(size); time.Until(deadline) < patience {
			deadline = time.Now().Add(patience + patience/8) // spares a new timer for every frame
			if err := s.SetWriteDeadline(deadline); err != nil {
				return err
			}
		}
		if err := writeFrames(s, buf, frames); err != nil {
			return err
		}
		n.metrics.out[class].add(len(frames), size)
		clear(frames)
	}
	return nil
}

// serveFrames reads one class of an admitted peer.
func (n *Network) serveFrames(_ context.Context, s network.Stream, class Class) {
	l := n.linkOf(s.Conn().RemotePeer())
	if l == nil {
		n.metrics.cut(ReasonNotMember)
		reset(s)
		return
	}
	leave := l.budgets[class].enter(func() { reset(s) })
	defer leave()
	err := n.readFrames(l, s, class)
	reset(s)
	// When this node stops, its receivers fail whatever was sent.
	if reason := reasonOf(err); reason != "" && n.ctx.Err() == nil {
		n.cut(l, reason, err.Error(), true)
	}
}

func (n *Network) readFrames(l *link, s network.Stream, class Class) error {
	r := newFrameReader(s, &n.cfg.Limits)
	for {
		body, err := r.next(n.cfg.Limits.Frame[class])
		if err != nil {
			return err
		}
		n.metrics.in[class].add(1, frameHeader+len(body))
		if err := l.budgets[class].spend(n.ctx, frameHeader+len(body)); err != nil {
			return err
		}
		if err := n.deliverFrame(l, class, body); err != nil {
			return err
		}
	}
}

// deliverFrame hands a frame to its receiver.
func (n *Network) deliverFrame(l *link, class Class, body []byte) error {
	if class == classGossip {
		return n.receiveAnnouncement(n.ctx, l, body)
	}
	if err := n.cfg.Handler(n.ctx, l.operator, class, body); err != nil {
		return offence(ReasonHandler, "%v", err)
	}
	return nil
}

// reset gives a stream up; one that cannot be reset is gone already.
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
