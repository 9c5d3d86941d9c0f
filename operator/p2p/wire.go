package p2p

import (
	"context"
	"net"
	"sync/atomic"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/sec"

	"github.com/espresso-avs/espresso/internal/httpx/tcpopt"
)

// blindBytes is how much may be written without a response before a connection is assumed to be busy sending, if its
// acknowledgments are not known or may come from a proxy.
const blindBytes = 64 << 10

// wire is the socket below a connection's TLS. It counts the bytes that arrive, because on a slow link they show that
// the connection works long before a TLS record or a frame is complete.
type wire struct {
	net.Conn
	sender     tcpopt.Sender // May be nil.
	received   atomic.Int64
	unanswered atomic.Int64 // The bytes written since the last read.
}

// Read implements net.Conn.
func (w *wire) Read(b []byte) (int, error) {
	n, err := w.Conn.Read(b)
	w.received.Add(int64(n))
	w.unanswered.Store(0)
	return n, err
}

// Write implements net.Conn.
func (w *wire) Write(b []byte) (int, error) {
	w.unanswered.Add(int64(len(b)))
	return w.Conn.Write(b)
}

// wireOf returns the socket of a connection of a host from newHost.
func wireOf(conn network.Conn) (w *wire) {
	conn.As(&w)
	return w
}

// abort closes a connection that the peer no longer reads. It closes the socket first, because TLS would otherwise wait
// for space in the send buffer to say goodbye. Errors only mean that the connection was already closed.
func abort(conn network.Conn) {
	_ = wireOf(conn).Close()
	_ = conn.Close()
}

// wiredSecurity tunes each dialed or accepted socket, and wraps it in a wire.
type wiredSecurity struct{ sec.SecureTransport }

// wiredSecureConn passes the wire from wiredSecurity to wiredMuxer.
type wiredSecureConn struct {
	sec.SecureConn
	wire *wire
}

// SecureInbound implements sec.SecureTransport.
func (s wiredSecurity) SecureInbound(ctx context.Context, conn net.Conn, p peer.ID) (sec.SecureConn, error) {
	w := newWire(conn)
	return w.attach(s.SecureTransport.SecureInbound(ctx, w, p))
}

// SecureOutbound implements sec.SecureTransport.
func (s wiredSecurity) SecureOutbound(ctx context.Context, conn net.Conn, p peer.ID) (sec.SecureConn, error) {
	w := newWire(conn)
	return w.attach(s.SecureTransport.SecureOutbound(ctx, w, p))
}

func newWire(conn net.Conn) *wire {
	if simulated, ok := conn.(simulatedConn); ok {
		conn = simulated.socket
	}
	tcpopt.PreferBBR(conn)
	return &wire{Conn: conn, sender: tcpopt.SenderOf(conn)}
}

func (w *wire) attach(conn sec.SecureConn, err error) (sec.SecureConn, error) {
	if err != nil {
		return nil, err
	}
	return wiredSecureConn{conn, w}, nil
}

// wiredMuxer makes the wire available to wireOf. It only works on the connections of wiredSecurity.
type wiredMuxer struct{ network.Multiplexer }

type wiredMuxedConn struct {
	network.MuxedConn
	wire *wire
}

// NewConn implements network.Multiplexer.
func (m wiredMuxer) NewConn(conn net.Conn, isServer bool, scope network.PeerScope) (network.MuxedConn, error) {
	muxed, err := m.Multiplexer.NewConn(conn, isServer, scope)
	if err != nil {
		return nil, err
	}
	return wiredMuxedConn{muxed, conn.(wiredSecureConn).wire}, nil
}

// As implements network.MuxedConn.
func (c wiredMuxedConn) As(target any) bool {
	if w, ok := target.(**wire); ok {
		*w = c.wire
		return true
	}
	return c.MuxedConn.As(target)
}
