package simnet

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/core/sec"
	"github.com/libp2p/go-libp2p/p2p/muxer/yamux"
)

const (
	recordBytes    = 16 << 10 // The most plaintext that a TLS record holds.
	recordOverhead = 22       // The bytes that TLS 1.3 adds to each record.
	handshakeBytes = 2048     // Roughly what each side sends in a TLS handshake with certificates.
)

// SkipTLS makes the host's connections unencrypted, which saves CPU time. The uplink still carries the bytes that TLS
// would add, and the handshake still takes one round trip. Call it on all hosts or on none, before they connect.
func (h *Host) SkipTLS() {
	h.network.mu.Lock()
	defer h.network.mu.Unlock()
	h.plaintext = true
}

// Security returns the replacement for TLS, or nil if SkipTLS was not called.
func (h *Host) Security(key crypto.PrivKey) sec.SecureTransport {
	h.network.mu.Lock()
	defer h.network.mu.Unlock()
	if !h.plaintext {
		return nil
	}
	return plaintext{key}
}

// plaintext is a libp2p security transport that exchanges public keys, and neither authenticates nor encrypts. Like
// TLS, it closes the connection if the context ends during the handshake.
type plaintext struct{ key crypto.PrivKey }

// ID implements sec.SecureTransport.
func (plaintext) ID() protocol.ID { return "/simulated/1" }

// SecureOutbound implements sec.SecureTransport.
func (p plaintext) SecureOutbound(ctx context.Context, c net.Conn, want peer.ID) (sec.SecureConn, error) {
	defer context.AfterFunc(ctx, func() { _ = c.Close() })()
	if err := p.sendKey(c); err != nil {
		return nil, err
	}
	return p.receiveKey(c, want)
}

// SecureInbound implements sec.SecureTransport.
func (p plaintext) SecureInbound(ctx context.Context, c net.Conn, want peer.ID) (sec.SecureConn, error) {
	defer context.AfterFunc(ctx, func() { _ = c.Close() })()
	secure, err := p.receiveKey(c, want)
	if err != nil {
		return nil, err
	}
	return secure, p.sendKey(c)
}

func (p plaintext) sendKey(c net.Conn) error {
	key, err := crypto.MarshalPublicKey(p.key.GetPublic())
	if err != nil {
		return fmt.Errorf("encode the public key: %w", err)
	}
	message := make([]byte, handshakeBytes)
	binary.BigEndian.PutUint16(message, uint16(copy(message[2:], key)))
	_, err = c.Write(message)
	return err
}

func (p plaintext) receiveKey(c net.Conn, want peer.ID) (sec.SecureConn, error) {
	message := make([]byte, handshakeBytes)
	if _, err := io.ReadFull(c, message); err != nil {
		return nil, fmt.Errorf("read the peer's key: %w", err)
	}
	key, err := crypto.UnmarshalPublicKey(message[2:min(2+int(binary.BigEndian.Uint16(message)), handshakeBytes)])
	if err != nil {
		return nil, fmt.Errorf("decode the peer's key: %w", err)
	}
	local, localErr := peer.IDFromPrivateKey(p.key)
	remote, err := peer.IDFromPublicKey(key)
	if err = errors.Join(localErr, err); err != nil {
		return nil, err
	}
	if want != "" && want != remote {
		return nil, sec.ErrPeerIDMismatch{Expected: want, Actual: remote}
	}
	return &plaintextConn{c, local, remote, key}, nil
}

type plaintextConn struct {
	net.Conn
	local, remote peer.ID
	key           crypto.PubKey
}

// Close implements net.Conn. Closing a circuit waits while the connection that carries it is congested. yamux holds a
// mutex during that call, which would stop virtual time, so a circuit is closed in the background.
func (c *plaintextConn) Close() error {
	if c.RemoteAddr().Network() == "tcp" {
		return c.Conn.Close()
	}
	go func() { _ = c.Conn.Close() }()
	return c.SetDeadline(time.Now())
}

// LocalPeer implements sec.SecureConn.
func (c *plaintextConn) LocalPeer() peer.ID { return c.local }

// RemotePeer implements sec.SecureConn.
func (c *plaintextConn) RemotePeer() peer.ID { return c.remote }

// RemotePublicKey implements sec.SecureConn.
func (c *plaintextConn) RemotePublicKey() crypto.PubKey { return c.key }

// ConnState implements sec.SecureConn. Like TLS, the handshake selects the stream multiplexer.
func (c *plaintextConn) ConnState() network.ConnectionState {
	return network.ConnectionState{StreamMultiplexer: yamux.ID, UsedEarlyMuxerNegotiation: true}
}
