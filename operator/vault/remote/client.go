package remote

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/operator/vault"
)

var (
	// ErrBusy means that another node is connected to the signer, which serves only one. Two nodes must not share a
	// key, so find and stop the other one.
	ErrBusy = errors.New("another node uses this signer")
	// ErrFenced means that another node has stored its consensus state on the signer since this node did. This node's
	// state is outdated, so it must restart.
	ErrFenced = errors.New("another node has used this signer in the meantime: restart this node")
	// ErrUnreachable means that the signer did not respond within ClientConfig.Patience.
	ErrUnreachable = errors.New("the signer is unreachable")
)

// ClientConfig configures a node's connection to its remote signer.
type ClientConfig struct {
	Address     string // The signer's host:port.
	Certificate tls.Certificate
	Server      []byte        // The signer's certificate, in DER.
	Domain      types.Domain  // The domain that the signer must sign for.
	Timeout     time.Duration // The timeout of one request. The default is 5 s.
	Patience    time.Duration // How long to retry an unreachable signer. The default is 15 s.
	Log         zerolog.Logger
	// Unreachable, if set, is called after each failure to reach the signer. The client then retries without a time
	// limit, until Unreachable returns an error. Patience still applies to a signer that serves another node.
	Unreachable func(cause error) error
}

// These constants bound the backoff between connection attempts.
const (
	firstBackoff = 5 * time.Millisecond
	maxBackoff   = 250 * time.Millisecond
)

// Client gives access to a vault in a remote signer. If the connection breaks, it reconnects and repeats the request.
type Client struct {
	cfg      ClientConfig
	tls      *tls.Config
	session  types.Hash
	closed   chan struct{}
	once     sync.Once
	offline  atomic.Bool // Set if the last attempt to reach the signer has failed.
	stopping atomic.Bool // Set by StopWaiting.

	exchange  sync.Mutex // Serializes requests, and guards the next four fields.
	conn      net.Conn   // Nil while disconnected.
	base      types.Hash // The hash of the last consensus state that the signer has confirmed storing.
	pending   types.Hash // The hash of the last consensus state that was sent, which the signer may have stored.
	lacksFrom uint8      // The first statement type that the connected signer has rejected as unknown, or 0.

	mu         sync.Mutex // Guards the fields below.
	public     *bls.PublicKey
	record     []byte
	protection vault.Protection
}

// Dial connects to the signer and reads the saved consensus state. It retries for up to cfg.Patience if the signer is
// unreachable or still serves another node.
func Dial(ctx context.Context, cfg ClientConfig) (*Client, error) {
	if cfg.Timeout == 0 {
		cfg.Timeout = 5 * time.Second
	}
	if cfg.Patience == 0 {
		cfg.Patience = 15 * time.Second
	}
	c := &Client{cfg: cfg, tls: pinned(cfg.Certificate, cfg.Server), closed: make(chan struct{})}
	if _, err := rand.Read(c.session[:]); err != nil {
		return nil, fmt.Errorf("generate session ID: %w", err)
	}
	stop := context.AfterFunc(ctx, c.end)
	defer stop()
	c.exchange.Lock()
	defer c.exchange.Unlock()
	if err := c.retry(func() error { return c.connect(true) }); err != nil {
		if ctx.Err() != nil {
			err = ctx.Err()
		}
		return nil, fmt.Errorf("signer %s: %w", cfg.Address, err)
	}
	return c, nil
}

// Public returns the public key of the signer.
func (c *Client) Public() *bls.PublicKey {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.public
}

// Separator returns the EIP-712 domain separator that the signer signs for.
func (c *Client) Separator() types.Hash { return c.cfg.Domain.Separator() }

// Record returns a copy of the most recently persisted consensus state (the safety record).
func (c *Client) Record() []byte {
	c.mu.Lock()
	defer c.mu.Unlock()
	return append([]byte(nil), c.record...)
}

// Protection returns the signer's slashing protection state. The client tracks it locally, which is accurate because no
// other client can use the signer at the same time.
func (c *Client) Protection() vault.Protection {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.protection
}

// Observing reports whether the signer has lost its signing history, and so rejects votes, proposals and timeouts until
// Return is called.
func (c *Client) Observing() bool { return c.Protection().Observing() }

// Offline reports whether the last attempt to reach the signer has failed. It does not block.
func (c *Client) Offline() bool { return c.offline.Load() }

// Persist calls Vault.Persist on the signer, which durably stores the node's consensus state.
func (c *Client) Persist(record []byte, statements ...types.Statement) error {
	if len(record) > vault.MaxRecord {
		return fmt.Errorf("persist: record of %d bytes, limit %d", len(record), vault.MaxRecord)
	}
	if len(statements) > maxStatements {
		return fmt.Errorf("persist: %d statements, limit %d", len(statements), maxStatements)
	}
	c.exchange.Lock()
	defer c.exchange.Unlock()
	c.pending = types.Keccak(record)
	_, err := c.roundTrip(&request{kind: requestPersist, record: record, statements: statements})
	var refused *vault.Refusal
	switch {
	case err == nil:
		c.base = c.pending
		err = c.trackState(append([]byte(nil), record...), statements...)
	case errors.As(err, &refused):
		c.pending = c.base // Nothing was written.
	}
	if err != nil {
		return fmt.Errorf("persist on remote signer: %w", err)
	}
	return nil
}

// Sign calls Vault.Sign on the signer.
func (c *Client) Sign(s types.Statement) (types.Signature, error) {
	c.exchange.Lock()
	defer c.exchange.Unlock()
	p, err := c.requestSignature(s)
	if err == nil && p.sig == nil {
		err = errors.New("the response has no signature")
	}
	if err == nil {
		err = c.trackState(nil, s)
	}
	if err != nil {
		return types.Signature{}, fmt.Errorf("sign on remote signer: %w", err)
	}
	return *p.sig, nil
}

// requestSignature sends a statement to the signer. An older signer closes the connection after a type that it does
// not support, which would delay the next vote. It therefore gets no further statement of that type, or of a newer one,
// until it restarts. The caller must hold exchange.
func (c *Client) requestSignature(s types.Statement) (*reply, error) {
	kind := optionalKind(s)
	if c.lacksFrom != 0 && kind >= c.lacksFrom {
		return nil, ErrProtocol
	}
	p, err := c.roundTrip(&request{kind: requestSign, statements: []types.Statement{s}})
	if kind != 0 && errors.Is(err, ErrProtocol) {
		if c.disconnect(); c.connect(false) == nil {
			c.lacksFrom = kind
		}
	}
	return p, err
}

// Return calls Vault.Return on the signer, which starts recovery from a lost signing history. The signer rejects the
// call unless ServerConfig.AllowReturn is set.
func (c *Client) Return(highest types.Rank) error {
	c.exchange.Lock()
	defer c.exchange.Unlock()
	c.pending = types.Keccak(nil) // The signer discards its outdated consensus state.
	if _, err := c.roundTrip(&request{kind: requestReturn, returning: highest}); err != nil {
		if errors.As(err, new(*vault.Refusal)) {
			c.pending = c.base // Nothing was written.
		}
		return fmt.Errorf("start recovery on remote signer: %w", err)
	}
	c.disconnect() // Reconnect, because the signer sends its new state at the start of a connection.
	if err := c.retry(func() error { return c.connect(false) }); err != nil {
		return err
	}
	c.base = c.pending
	c.mu.Lock()
	defer c.mu.Unlock()
	c.record = nil
	return nil
}

// Close closes the connection, which frees the signer for another node.
func (c *Client) Close() error {
	c.end()
	c.exchange.Lock()
	defer c.exchange.Unlock()
	c.disconnect()
	return nil
}

// StopWaiting makes current and later calls return context.Canceled once they fail to reach the signer. It does not
// block, and the caller must still call Close.
func (c *Client) StopWaiting() { c.stopping.Store(true) }

func (c *Client) end() { c.once.Do(func() { close(c.closed) }) }

// trackState updates the local copy of the signer's state. It returns an error if the signer has signed something that
// the copy rejects, because the signer then no longer has the history that it had before.
func (c *Client) trackState(record []byte, statements ...types.Statement) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	next, err := c.protection.WithRecord(record, statements...)
	if err != nil {
		return fmt.Errorf("the signer signed a statement that violates slashing protection: %w", err)
	}
	c.protection = next
	if record != nil {
		c.record = record
	}
	return nil
}

// roundTrip sends a request and returns the response, reconnecting as often as necessary. The caller must hold
// exchange.
func (c *Client) roundTrip(q *request) (*reply, error) {
	body, err := encodeRequest(q)
	if err != nil {
		return nil, err
	}
	var p *reply
	send := func() (err error) {
		if p, err = c.roundTripOnce(body); err != nil {
			c.cfg.Log.Warn().Err(err).Msg("lost connection to the remote signer")
			c.disconnect()
		}
		return err
	}
	if c.conn != nil && send() == nil { // An old connection can be broken although the signer is reachable.
		return p, p.err()
	}
	// An attempt includes the request, because a signer with a slow disk accepts connections, but responds too late.
	err = c.retry(func() error {
		if err := c.connect(false); err != nil {
			return err
		}
		return send()
	})
	if err != nil {
		return nil, err
	}
	return p, p.err()
}

// roundTripOnce sends one request on the current connection, and reads the response.
func (c *Client) roundTripOnce(body []byte) (*reply, error) {
	if err := c.conn.SetDeadline(time.Now().Add(c.cfg.Timeout)); err != nil {
		return nil, err
	}
	if err := writeFrame(c.conn, body); err != nil {
		return nil, err
	}
	b, err := readFrame(c.conn)
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return nil, fmt.Errorf("the signer did not respond within %s; check its disk and its /healthz: %w",
			c.cfg.Timeout, err)
	}
	if err != nil {
		return nil, err
	}
	return decodeReply(b)
}

func (c *Client) disconnect() {
	if c.conn != nil {
		_ = c.conn.Close() // The connection is being discarded.
		c.conn, c.lacksFrom = nil, 0
	}
}

// permanentErrors lists the errors that a retry cannot fix.
var permanentErrors = []error{ErrFenced, ErrPeer, ErrProtocol, vault.ErrOtherKey, vault.ErrBroken}

// retry repeats an attempt to reach the signer until it succeeds, for as long as the configuration allows. It returns
// permanent errors immediately.
func (c *Client) retry(attempt func() error) error {
	delays, limit := backoff.New(firstBackoff, maxBackoff), time.Now().Add(c.cfg.Patience)
	for {
		pause := delays.Next()
		select {
		case <-c.closed:
			return vault.ErrClosed
		default:
		}
		err := attempt()
		c.offline.Store(err != nil)
		switch {
		case err == nil:
			return nil
		case slices.ContainsFunc(permanentErrors, func(f error) bool { return errors.Is(err, f) }):
			return err
		case c.stopping.Load():
			return fmt.Errorf("%w: %w", ErrUnreachable, context.Canceled)
		case c.cfg.Unreachable != nil && !errors.Is(err, ErrBusy):
			if stop := c.cfg.Unreachable(err); stop != nil {
				return fmt.Errorf("%w: %w", ErrUnreachable, stop)
			}
			limit = time.Now().Add(c.cfg.Patience)
		case time.Now().Add(pause).After(limit):
			if !errors.Is(err, ErrBusy) {
				err = fmt.Errorf("%w: %w", ErrUnreachable, err)
			}
			return err
		}
		timer := time.NewTimer(pause)
		select {
		case <-c.closed:
			timer.Stop()
			return vault.ErrClosed
		case <-timer.C:
		}
	}
}

// connect dials the signer, verifies its certificate and sends the hello request.
func (c *Client) connect(fresh bool) error {
	ctx, cancel := context.WithTimeout(context.Background(), c.cfg.Timeout) //nolint:forbidigo // Sign has no context
	defer cancel()
	raw, err := httpx.DialContext(ctx, "tcp", c.cfg.Address)
	if err != nil {
		return err
	}
	c.conn = tls.Client(raw, c.tls)
	p, err := c.hello(fresh)
	if err == nil {
		err = c.acceptWelcome(p.welcome, fresh)
	}
	if err != nil {
		c.disconnect()
	}
	return err
}

func (c *Client) hello(fresh bool) (*reply, error) {
	body, err := encodeRequest(&request{kind: requestHello, hello: hello{c.session, fresh, c.base, c.pending}})
	if err != nil {
		return nil, err
	}
	p, err := c.roundTripOnce(body)
	if err != nil {
		return nil, err
	}
	if err := p.err(); err != nil {
		return nil, err
	}
	if p.welcome == nil {
		return nil, errors.New("the response has no welcome message")
	}
	return p, nil
}

// acceptWelcome handles the signer's first response. It checks that the signer's key and domain have not changed, and
// adopts its state.
func (c *Client) acceptWelcome(w *welcome, fresh bool) error {
	if w.separator != c.Separator() {
		return fmt.Errorf("%w: the signer is configured for a different chain or AVS", vault.ErrOtherKey)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.public == nil {
		key, err := bls.ParsePublicKey(w.g1, w.g2)
		if err != nil {
			return fmt.Errorf("the signer's key: %w", err)
		}
		c.public = key
	}
	if c.public.G1() != w.g1 {
		return fmt.Errorf("%w: the signer's key has changed", vault.ErrOtherKey)
	}
	c.protection = w.protection
	if fresh {
		c.record = w.record
		c.base = types.Keccak(w.record)
		c.pending = c.base
	}
	return nil
}

// err converts a response into the error that a local vault would return.
func (r *reply) err() error {
	switch r.status {
	case replyOK:
		return nil
	case replyRefused:
		return &vault.Refusal{Reason: vault.Reason(r.reason), Detail: r.detail}
	case replyBusy:
		return ErrBusy
	case replyFenced:
		return ErrFenced
	case replyBroken:
		return fmt.Errorf("%w: the signer reported %q", vault.ErrBroken, r.detail)
	}
	if strings.Contains(r.detail, unknownKind) {
		return fmt.Errorf("%w (the signer is an older release, and reported %q)", ErrProtocol, r.detail)
	}
	return fmt.Errorf("the signer rejected the request: %q", r.detail)
}
