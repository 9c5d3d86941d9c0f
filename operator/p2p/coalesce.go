package p2p

import (
	"context"
	"net"
	"sync"
	"sync/atomic"

	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/core/sec"
	"github.com/libp2p/go-libp2p/p2p/net/upgrader"
	libp2ptls "github.com/libp2p/go-libp2p/p2p/security/tls"
)

const (
	tlsRecord = 16 << 10 // plain bytes in one, at most
	// coalesced is how many bytes are worth a system call: a frame of yamux.
	coalesced = 64 << 10
)

// coalescingTLS is libp2p's TLS with the records of one write in one system call. crypto/tls makes a call for each,
// which is a quarter of what sending and receiving cost where calls are dear. The bytes on the wire are the same.
type coalescingTLS struct{ sec.SecureTransport }

func newCoalescingTLS(id protocol.ID, key crypto.PrivKey, muxers []upgrader.StreamMuxer) (*coalescingTLS, error) {
	transport, err := libp2ptls.New(id, key, muxers)
	if err != nil {
		return nil, err
	}
	return &coalescingTLS{transport}, nil
}

// SecureInbound implements sec.SecureTransport.
func (t *coalescingTLS) SecureInbound(ctx context.Context, conn net.Conn, p peer.ID) (sec.SecureConn, error) {
	socket := &coalescingSocket{Conn: conn}
	return socket.below(t.SecureTransport.SecureInbound(ctx, socket, p))
}

// SecureOutbound implements sec.SecureTransport.
func (t *coalescingTLS) SecureOutbound(ctx context.Context, conn net.Conn, p peer.ID) (sec.SecureConn, error) {
	socket := &coalescingSocket{Conn: conn}
	return socket.below(t.SecureTransport.SecureOutbound(ctx, socket, p))
}

// announcingConn tells the socket below TLS how much each write brings.
type announcingConn struct {
	sec.SecureConn
	socket *coalescingSocket
	mu     sync.Mutex // one write after the other
}

// Write implements net.Conn.
func (c *announcingConn) Write(b []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.socket.announced.Store(int64(len(b)))
	return c.SecureConn.Write(b)
}

// coalescingSocket holds records back while more are announced. Records are longer than what they carry, so all have
// left when the write above returns: errors, deadlines and Close reach TLS as they do on a plain socket. TLS writes
// one record at a time.
type coalescingSocket struct {
	net.Conn
	announced atomic.Int64 // at least so many bytes are still to come
	held      *[]byte      // from recordBuffers; nil: nothing, so an idle connection costs no memory
}

var recordBuffers = sync.Pool{New: func() any { return new(make([]byte, 0, coalesced+2*tlsRecord)) }}

// below puts the socket to work for the connection that a handshake on it gave.
func (s *coalescingSocket) below(conn sec.SecureConn, err error) (sec.SecureConn, error) {
	if err != nil {
		return nil, err
	}
	return &announcingConn{SecureConn: conn, socket: s}, nil
}

// Write implements net.Conn.
func (s *coalescingSocket) Write(record []byte) (int, error) {
	more := s.announced.Add(-int64(len(record))) > 0
	if s.held == nil {
		if !more {
			return s.Conn.Write(record)
		}
		s.held = recordBuffers.Get().(*[]byte)
	}
	if *s.held = append(*s.held, record...); more && len(*s.held) < coalesced {
		return len(record), nil
	}
	_, err := s.Conn.Write(*s.held)
	*s.held = (*s.held)[:0]
	recordBuffers.Put(s.held)
	if s.held = nil; err != nil {
		return 0, err
	}
	return len(record), nil
}
