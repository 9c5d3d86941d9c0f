package remote

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"time"

	"github.com/rs/zerolog"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/operator/vault"
)

// Authority is the signing backend of a Server. It is implemented by *vault.Vault.
type Authority interface {
	Public() *bls.PublicKey
	Separator() types.Hash
	Persist(record []byte, statements ...types.Statement) error
	Sign(types.Statement) (types.Signature, error)
	Record() []byte
	Protection() vault.Protection
	Return(highest types.Rank) error
}

// ServerConfig configures a remote signer.
type ServerConfig struct {
	Authority   Authority
	Certificate tls.Certificate // The signer's certificate and key.
	Client      []byte          // The node's certificate, in DER.
	// AllowReturn lets the node start recovery from a lost signing history (docs/internals/protocol.md, section 7). It
	// is optional because the signer cannot verify the node's report of how far the key may have signed, and a report
	// that is too low would allow double signing.
	AllowReturn bool
	Timeout     time.Duration // The timeout of a handshake, and of a frame after its first byte. The default is 5 s.
	Log         zerolog.Logger
}

// maxHandshakes is the maximum number of connections from one address that have not authenticated yet. All addresses
// together may have allHandshakes, so that a stranger cannot keep the node out.
const (
	maxHandshakes = 16
	allHandshakes = 16 * maxHandshakes
)

// Server is a remote signer that serves one node at a time.
type Server struct {
	cfg ServerConfig
	tls *tls.Config

	mu     sync.Mutex // Guards the fields below, and is held while a request is executed.
	holder *lease     // The connected node's exclusive right to sign, or nil if no node is connected.
	status Status
}

// lease is a node's exclusive right to use the signer. It ends when the connection closes.
type lease struct {
	session types.Hash
	conn    net.Conn
}

// Status is the state of a signer, as shown by its health check.
type Status struct {
	Connected bool
	Signed    uint64 // The number of signatures since the server started.
	Refused   uint64
	State     vault.Protection
}

// NewServer validates the configuration and returns a server. Call Serve to accept connections.
func NewServer(cfg ServerConfig) (*Server, error) {
	if cfg.Authority == nil || len(cfg.Client) == 0 || len(cfg.Certificate.Certificate) == 0 {
		return nil, errors.New("a signer needs a vault, its own certificate and the node's")
	}
	if cfg.Timeout == 0 {
		cfg.Timeout = 5 * time.Second
	}
	return &Server{cfg: cfg, tls: pinned(cfg.Certificate, cfg.Client)}, nil
}

// These are the TCP keep-alive settings. An unreachable node loses its exclusive use of the signer after
// deadPeerTimeout.
const (
	aliveIdle       = 5 * time.Second
	aliveProbe      = 2 * time.Second
	aliveCount      = 3
	deadPeerTimeout = aliveIdle + aliveCount*aliveProbe
)

// Listen opens a TCP listener whose connections detect an unreachable node.
func Listen(ctx context.Context, address string) (net.Listener, error) {
	lc := net.ListenConfig{KeepAliveConfig: net.KeepAliveConfig{Enable: true, Idle: aliveIdle, Interval: aliveProbe,
		Count: aliveCount}, Control: setUserTimeout}
	l, err := lc.Listen(ctx, "tcp", address)
	if err != nil {
		return nil, fmt.Errorf("listen on %s: %w", address, err)
	}
	return l, nil
}

// Status returns the signer's current status.
func (s *Server) Status() Status {
	s.mu.Lock()
	defer s.mu.Unlock()
	out := s.status
	out.Connected, out.State = s.holder != nil, s.cfg.Authority.Protection()
	return out
}

// Serve handles connections until ctx ends, and then returns nil. It returns an error if the vault fails. The process
// must then restart, so that it reads the state from disk again.
func (s *Server) Serve(ctx context.Context, l net.Listener) error {
	group, ctx := errgroup.WithContext(ctx)
	stop := context.AfterFunc(ctx, func() { _ = l.Close() }) // This unblocks Accept.
	defer stop()
	handshakes := httpx.NewCounter(maxHandshakes, allHandshakes)
	group.Go(func() error {
		for {
			conn, err := l.Accept()
			if err != nil {
				if ctx.Err() != nil {
					return nil
				}
				return fmt.Errorf("accept: %w", err)
			}
			if client := httpx.ClientOf(conn.RemoteAddr().String()); handshakes.Acquire(client) {
				group.Go(func() error { return s.connection(ctx, conn, func() { handshakes.Release(client) }) })
			} else {
				_ = conn.Close() // There are too many unauthenticated connections.
			}
		}
	})
	return group.Wait()
}

// connection serves one connection, and calls handshakeDone when it no longer counts toward maxHandshakes. It only
// returns an error if the vault has failed.
func (s *Server) connection(ctx context.Context, raw net.Conn, handshakeDone func()) error {
	conn := tls.Server(raw, s.tls)
	defer func() { _ = conn.Close() }()
	stop := context.AfterFunc(ctx, func() { _ = raw.Close() })
	defer stop()
	l, err := s.admit(ctx, conn)
	handshakeDone()
	if err != nil {
		s.cfg.Log.Warn().Err(err).Stringer("peer", raw.RemoteAddr()).Msg("the signer rejected a connection")
		return nil
	}
	defer s.release(l)
	s.cfg.Log.Info().Stringer("peer", raw.RemoteAddr()).Msg("node connected to the signer")
	err = s.serveRequests(l)
	switch {
	case errors.Is(err, vault.ErrBroken):
		return err
	case ctx.Err() == nil:
		s.cfg.Log.Info().AnErr("reason", err).Stringer("peer", raw.RemoteAddr()).Msg(
			"node disconnected from the signer")
	}
	return nil
}

// admit performs the TLS handshake, reads the node's first request, and grants the node exclusive use of the signer.
func (s *Server) admit(ctx context.Context, conn *tls.Conn) (*lease, error) {
	if err := conn.SetDeadline(time.Now().Add(s.cfg.Timeout)); err != nil {
		return nil, err
	}
	if err := conn.HandshakeContext(ctx); err != nil {
		return nil, fmt.Errorf("TLS: %w", err)
	}
	b, err := readFrame(conn)
	if err != nil {
		return nil, fmt.Errorf("read hello: %w", err)
	}
	q, err := decodeRequest(b)
	if err == nil && q.kind != requestHello {
		err = fmt.Errorf("request %d before hello", q.kind)
	}
	if err != nil {
		return nil, errors.Join(err, s.send(conn, &reply{status: replyBad, detail: err.Error()}))
	}
	l := &lease{q.hello.session, conn}
	response := s.grantLease(l, &q.hello)
	if err := s.send(conn, response); err != nil {
		s.release(l)
		return nil, err
	}
	if response.status != replyOK {
		return nil, errors.New(response.detail)
	}
	return l, nil
}

// grantLease gives l exclusive use of the signer. It rejects the request if another node has that use, or has stored
// its consensus state since this node last did.
func (s *Server) grantLease(l *lease, h *hello) *reply {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.holder != nil && s.holder.session != l.session {
		return &reply{status: replyBusy, detail: "another node uses this signer"}
	}
	v := s.cfg.Authority
	record := v.Record()
	if now := types.Keccak(record); !h.fresh && now != h.base && now != h.pending {
		return &reply{status: replyFenced, detail: "another node wrote the record"}
	}
	if s.holder != nil { // The same node has reconnected before its old connection timed out.
		_ = s.holder.conn.Close()
	}
	s.holder = l
	w := &welcome{g1: v.Public().G1(), g2: v.Public().G2(), separator: v.Separator(), protection: v.Protection()}
	if h.fresh {
		w.record = record
	}
	return &reply{welcome: w}
}

func (s *Server) release(l *lease) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.holder == l {
		s.holder = nil
	}
}

// serveRequests handles requests until the connection ends. There is no timeout between requests.
func (s *Server) serveRequests(l *lease) error {
	for {
		if err := l.conn.SetDeadline(time.Time{}); err != nil {
			return err
		}
		var first [1]byte
		if _, err := io.ReadFull(l.conn, first[:]); err != nil {
			return err
		}
		if err := l.conn.SetDeadline(time.Now().Add(s.cfg.Timeout)); err != nil {
			return err
		}
		b, err := readFrame(io.MultiReader(&prefix{first[0], true}, l.conn))
		if err != nil {
			return err
		}
		response, broken := s.execute(l, b)
		if err := errors.Join(broken, s.send(l.conn, response)); err != nil || response.status == replyBad {
			return err
		}
	}
}

// prefix is a reader that yields one byte.
type prefix struct {
	b    byte
	full bool
}

func (p *prefix) Read(b []byte) (int, error) {
	if !p.full || len(b) == 0 {
		return 0, io.EOF
	}
	b[0], p.full = p.b, false
	return 1, nil
}

// execute handles one request. It drops a delayed request from a connection that has since been replaced, because that
// request could overwrite the stored consensus state with an older one.
func (s *Server) execute(l *lease, b []byte) (*reply, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.holder != l {
		return &reply{status: replyBad, detail: "this connection was replaced"}, nil
	}
	q, err := decodeRequest(b)
	if err != nil {
		return &reply{status: replyBad, detail: err.Error()}, nil
	}
	response := &reply{}
	switch q.kind {
	case requestPersist:
		err = s.cfg.Authority.Persist(q.record, q.statements...)
	case requestSign:
		var sig types.Signature
		if sig, err = s.cfg.Authority.Sign(q.statements[0]); err == nil {
			response.sig = &sig
			s.status.Signed++
		}
	case requestReturn:
		err = s.returnAbove(q.returning)
	case requestDecrypt:
		response.share, err = s.decryptShare(&q.sealed)
	default:
		return &reply{status: replyBad, detail: "duplicate hello request"}, nil
	}
	if err != nil {
		return s.refusal(err)
	}
	return response, nil
}

func (s *Server) returnAbove(highest types.Rank) error {
	if !s.cfg.AllowReturn {
		return &vault.Refusal{Reason: vault.RefusedObserver,
			Detail: "this signer does not let its node start recovery: start the signer once with --comeback, or " +
				"import slashing protection data. If an attacker has had access to the signer, replace the key instead"}
	}
	if m, back := s.cfg.Authority.Protection().Comeback(); back && m == highest {
		return nil // The node repeated the request after a broken connection.
	}
	return s.cfg.Authority.Return(highest)
}

// refusal returns the response for a failed request. If the vault has failed, it also returns an error that stops the
// server. The caller must hold mu.
func (s *Server) refusal(err error) (*reply, error) {
	s.status.Refused++
	var refused *vault.Refusal
	switch {
	case errors.As(err, &refused):
		s.cfg.Log.Error().Str("reason", string(refused.Reason)).Str("detail",
			refused.Detail).Msg("slashing protection refused to sign; check for lost state or a second node with the " +
			"same key")
		return &reply{status: replyRefused, reason: string(refused.Reason), detail: refused.Detail}, nil
	case errors.Is(err, vault.ErrBroken), errors.Is(err, vault.ErrClosed), errors.Is(err, vault.ErrRetired):
		return &reply{status: replyBroken, detail: err.Error()}, errors.Join(vault.ErrBroken, err)
	}
	return &reply{status: replyBad, detail: err.Error()}, nil
}

func (s *Server) send(conn net.Conn, p *reply) error {
	if err := conn.SetWriteDeadline(time.Now().Add(s.cfg.Timeout)); err != nil {
		return err
	}
	return writeFrame(conn, encodeReply(p))
}
