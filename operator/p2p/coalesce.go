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
	tlsRecord = 16 << 10 // The maximum plaintext size of a TLS record.
	// coalesced is the number of bytes that are collected for one system call, which equals one yamux frame.
	coalesced = 64 << 10
)

// coalescingTLS is libp2p's TLS transport, modified to send the records of one write in fewer system calls. Package
// crypto/tls makes one call per record, which is a quarter of the network cost on systems with expensive calls. The
// bytes on the wire are unchanged.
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
	return socket.wrap(t.SecureTransport.SecureInbound(ctx, socket, p))
}

// SecureOutbound implements sec.SecureTransport.
func (t *coalescingTLS) SecureOutbound(ctx context.Context, conn net.Conn, p peer.ID) (sec.SecureConn, error) {
	socket := &coalescingSocket{Conn: conn}
	return socket.wrap(t.SecureTransport.SecureOutbound(ctx, socket, p))
}

// announcingConn tells the underlying socket the size of each write before TLS splits it into records.
type announcingConn struct {
	sec.SecureConn
	socket *coalescingSocket
	mu     sync.Mutex // Serializes writes.
}

// Write implements net.Conn.
func (c *announcingConn) Write(b []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.socket.announced.Store(int64(len(b)))
	return c.SecureConn.Write(b)
}

// coalescingSocket buffers TLS records until the size that announcingConn reported for the current write has arrived.
// Records are longer than their plaintext, so the buffer is always flushed before the outer write returns. Errors,
// deadlines and Close therefore behave as on a plain socket. TLS never writes two records concurrently.
type coalescingSocket struct {
	net.Conn
	announced atomic.Int64 // A lower bound on the bytes that are still to be written.
	held      *[]byte      // A buffer from recordBuffers. It is nil while idle, to save memory.
}

var recordBuffers = sync.Pool{New: func() any { return new(make([]byte, 0, coalesced+2*tlsRecord)) }}

// wrap wraps the TLS connection that runs on this socket, so that it tells the socket the size of each write.
func (s *coalescingSocket) wrap(conn sec.SecureConn, err error) (sec.SecureConn, error) {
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
