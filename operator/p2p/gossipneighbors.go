package p2p

import (
	"bufio"
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/multiformats/go-multistream"
	"golang.org/x/time/rate"

	"github.com/espresso-avs/espresso/core/types"
)

const (
	gossipsubName = "gossipsub"
	// neighborMemory is how long an ended neighbor stays known. The router ignores further copies of the messages that
	// it has queued for validation, so those must still be delivered.
	neighborMemory = 10 * time.Second
)

// neighbor is an admitted connection with one gossipsub stream in each direction. If either stream fails, the
// connection is closed.
//
// The router sees each connection as a different peer. It forgets a peer's subscriptions whenever one of that peer's
// streams ends, so a connection that replaces another one would otherwise lose them.
type neighbor struct {
	id       peer.ID // The result of neighborID.
	operator types.Address
	conn     network.Conn
	out      network.Stream // Set before the router learns of the neighbor.
	opened   atomic.Bool    // Set while out waits for the router.
	taken    chan struct{}  // Closed once the router has taken out.
	done     chan struct{}  // Closed by end.
	ended    atomic.Bool

	messages      *rate.Limiter
	validating    atomic.Int64 // The sum of validationWeight over its messages that are being validated.
	announcements atomic.Bool  // Set while it subscribes to announcementTopic.
}

func neighborID(conn network.Conn) peer.ID { return peer.ID(conn.ID()) }

// admitted adds the connection of a new link to the router, if that has started.
func (g *gossipsub) admitted(l *link) {
	if g == nil {
		return
	}
	select {
	case <-g.started:
		g.add(l.conn, l.operator)
	default:
	}
}

// add returns the neighbor of an admitted connection, and creates it if necessary. It returns nil during shutdown.
func (g *gossipsub) add(conn network.Conn, operator types.Address) *neighbor {
	g.mu.Lock()
	defer g.mu.Unlock()
	id := neighborID(conn)
	if g.closed {
		return nil
	}
	if nb := g.neighbors[id]; nb != nil {
		return nb
	}
	nb := &neighbor{id: id, operator: operator, conn: conn, taken: make(chan struct{}), done: make(chan struct{}),
		messages: rate.NewLimiter(neighborRate, neighborBurst)}
	g.neighbors[id] = nb
	g.network.group.Go(func() error { g.keep(g.network.ctx, nb); return nil })
	return nb
}

// live returns a neighbor that has not ended, or nil.
func (g *gossipsub) live(id peer.ID) *neighbor {
	g.mu.Lock()
	defer g.mu.Unlock()
	if nb := g.neighbors[id]; nb != nil && !nb.ended.Load() {
		return nb
	}
	return nil
}

// disconnected ends the neighbor of a closed connection.
func (g *gossipsub) disconnected(conn network.Conn) {
	if g == nil {
		return
	}
	if nb := g.live(neighborID(conn)); nb != nil {
		nb.end()
	}
}

func (nb *neighbor) end() {
	if !nb.ended.Swap(true) {
		close(nb.done)
	}
}

// keep passes a neighbor to the router, and closes its connection when it ends. The connection to a release without
// gossipsub stays open.
func (g *gossipsub) keep(ctx context.Context, nb *neighbor) {
	err := g.introduce(ctx, nb)
	if err == nil {
		select {
		case <-nb.done:
		case <-ctx.Done():
		}
	}
	nb.end()
	if !errors.Is(err, multistream.ErrNotSupported[protocol.ID]{}) {
		_ = nb.conn.Close() // An error only means that it is closed already.
	}
	time.AfterFunc(neighborMemory, func() {
		g.mu.Lock()
		defer g.mu.Unlock()
		delete(g.neighbors, nb.id)
	})
}

// introduce waits for the router to start, opens the outbound stream, and notifies the router.
func (g *gossipsub) introduce(ctx context.Context, nb *neighbor) error {
	if nb.conn.IsClosed() {
		return ErrNoPeer
	}
	select {
	case <-g.started:
	case <-nb.done:
		return ErrNoPeer
	case <-ctx.Done():
		return ctx.Err()
	}
	s, err := g.network.open(ctx, nb.conn, g.protocol())
	if err != nil {
		return err
	}
	nb.out = &gossipStream{Stream: s, network: g.network, neighbor: nb}
	nb.opened.Store(true)
	return g.host.notify(nb.id)
}

func (g *gossipsub) protocol() protocol.ID { return protocolID(g.network.separator, gossipsubName) }

// serve passes an admitted peer's stream to the router. It first waits until the router has the outbound stream,
// because only the end of that stream removes the peer from the router's meshes.
func (g *gossipsub) serve(ctx context.Context, s network.Stream) {
	defer reset(s)
	l := g.network.linkOf(s.Conn().RemotePeer())
	if l == nil {
		g.network.metrics.cut(ReasonNotMember)
		return
	}
	nb := g.add(s.Conn(), l.operator)
	if nb == nil {
		return
	}
	defer nb.end()
	select {
	case <-nb.taken:
		in := &gossipStream{Stream: s, network: g.network, neighbor: nb}
		g.host.handler(bufferedStream{in, bufio.NewReader(&meteredStream{in, ctx, newRelayLimiter()})})
	case <-nb.done:
	case <-ctx.Done():
	}
}

// carriesAnnouncements reports whether announcements reach a link's operator through gossipsub.
func (g *gossipsub) carriesAnnouncements(l *link) bool {
	if g == nil || !g.subscribed.Load() {
		return false
	}
	nb := g.live(neighborID(l.conn))
	return nb != nil && nb.announcements.Load()
}

// gossipStream is a neighbor's stream as the router sees it. It fails once the peer is no longer admitted.
type gossipStream struct {
	network.Stream
	network  *Network
	neighbor *neighbor
}

// Conn implements network.Stream.
func (s *gossipStream) Conn() network.Conn { return gossipConn{s.neighbor.conn, s.neighbor.id} }

// Reset implements network.Stream.
func (s *gossipStream) Reset() error {
	s.neighbor.end()
	return s.Stream.Reset()
}

func (s *gossipStream) Read(b []byte) (int, error) {
	size, err := s.Stream.Read(b)
	if s.network.linkOf(s.neighbor.conn.RemotePeer()) == nil {
		return 0, ErrNoPeer
	}
	s.network.metrics.gossipIn.add(0, size)
	return size, err
}

func (s *gossipStream) Write(b []byte) (int, error) {
	l := s.network.linkOf(s.neighbor.conn.RemotePeer())
	if l == nil {
		return 0, ErrNoPeer
	}
	s.network.metrics.gossipOut.add(0, len(b))
	return s.network.urgentWriter(l, s.Stream).Write(b)
}

// bufferedStream combines the router's small reads.
type bufferedStream struct {
	network.Stream
	reader *bufio.Reader
}

func (s bufferedStream) Read(b []byte) (int, error) { return s.reader.Read(b) }

// gossipConn is a neighbor's connection as the router sees it.
type gossipConn struct {
	network.Conn
	id peer.ID
}

// RemotePeer implements network.Conn.
func (c gossipConn) RemotePeer() peer.ID { return c.id }
