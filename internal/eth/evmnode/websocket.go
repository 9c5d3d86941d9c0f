package evmnode

import (
	"context"
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ethereum/go-ethereum/rpc"
	"github.com/gorilla/websocket"

	"github.com/espresso-avs/espresso/internal/httpx"
)

const (
	pingInterval = 30 * time.Second
	// socketRequests is the number of requests that one connection executes at a time. Further ones are not read yet.
	socketRequests = 16
)

// serveWebSocket handles one connection. The caller has checked its origin.
func (g *gate) serveWebSocket(w http.ResponseWriter, r *http.Request) {
	client := httpx.ClientOf(r.RemoteAddr)
	if !g.sockets.Acquire(client) {
		g.writeRejection(w, message{}, g.tooManyRequests())
		return
	}
	defer g.sockets.Release(client)
	conn, err := (&websocket.Upgrader{CheckOrigin: func(*http.Request) bool { return true }}).Upgrade(w, r, nil)
	if err != nil {
		return // Upgrade has responded
	}
	g.metrics.sockets.Inc()
	defer g.metrics.sockets.Dec()
	conn.SetReadLimit(int64(g.limits.RequestBytes))
	subscriptions, forward := io.Pipe()
	ctx, cancel := context.WithCancel(r.Context())
	s := &socket{conn: conn, remote: r.RemoteAddr, subscriptions: subscriptions, answered: make(chan struct{}, 1),
		cancel: cancel}
	var tasks sync.WaitGroup
	tasks.Go(func() {
		g.rpc.ServeCodec(rpc.NewCodec(codecConn{s}), 0) // returns when the socket or the server is closed
	})
	tasks.Go(func() { s.ping(ctx) })
	g.readSocket(ctx, s, forward, &tasks)
	_ = s.Close() // it may be closed already
	tasks.Wait()
}

// readSocket handles messages until the connection fails. Subscriptions need a persistent connection to go-ethereum,
// so a message that contains one is written to forward. All other messages are executed like HTTP requests, with the
// same limits.
func (g *gate) readSocket(ctx context.Context, s *socket, forward io.Writer, tasks *sync.WaitGroup) {
	extend := func(string) error { return s.conn.SetReadDeadline(time.Now().Add(pingInterval + stallTimeout)) }
	s.conn.SetPongHandler(extend)
	client, slots := httpx.ClientOf(s.remote), make(chan struct{}, socketRequests)
	for extend("") == nil {
		raw, body, err := g.readMessage(s)
		if err != nil {
			return
		}
		m, rejected := g.admit(s.remote, raw)
		// Errors of out and of Await are ignored, because the socket is then closed.
		out := body.Writer(s)
		reject := func(r *rejection) { _, _ = out.Write(m.errorResponse(g.metrics.count(r))) }
		switch {
		case rejected != nil:
			reject(rejected)
		case !g.running.Acquire(client):
			reject(g.tooManyRequests())
		case slices.ContainsFunc(m.calls, isSubscription):
			ok := true
			if r := g.awaitAll(ctx, m); r != nil {
				reject(r)
			} else {
				_ = body.Await(func() { ok = g.forward(ctx, s, forward, m) })
			}
			if g.running.Release(client); !ok {
				body.Release()
				return
			}
		default:
			_ = body.Await(func() { slots <- struct{}{} })
			tasks.Go(func() {
				defer func() { <-slots }()
				defer body.Release()
				defer g.running.Release(client)
				if r := g.execute(ctx, s.remote, m, out); r != nil {
					reject(r)
				}
			})
			continue
		}
		body.Release()
	}
}

// readMessage reads the next message within the memory budget. After an error, the connection must be closed. Otherwise
// the caller must release the body once it has handled the message.
func (g *gate) readMessage(s *socket) (raw []byte, body *httpx.Body, err error) {
	_, source, err := s.conn.NextReader()
	if err == nil {
		body = g.bodies.Open(httpx.ClientOf(s.remote), source, g.bodyRule(nil), func() { _ = s.Close() })
		if raw, err = io.ReadAll(body); err == nil {
			return raw, body, nil
		}
		body.Release()
	}
	switch {
	case errors.Is(err, websocket.ErrReadLimit):
		_ = g.metrics.count(exceeded("request_bytes", "request too large"))
	case errors.Is(err, httpx.ErrBusy):
		_ = g.metrics.count(exceeded("concurrent", "%v", err))
		_ = s.conn.WriteControl(websocket.CloseMessage, // the client may have disconnected
			websocket.FormatCloseMessage(websocket.CloseTryAgainLater, err.Error()), time.Now().Add(stallTimeout))
	}
	return nil, nil, err
}

// isSubscription reports whether a call starts or ends a subscription, and expects a response.
func isSubscription(c call) bool {
	return c.ID != nil && (strings.HasSuffix(c.Method, "_subscribe") || strings.HasSuffix(c.Method, "_unsubscribe"))
}

// forward passes a subscription request to go-ethereum's handler for this connection. A batch may also contain other
// calls, so forward waits for its response. It returns false on a failure or timeout. The caller then closes the
// connection, which cancels the calls.
func (g *gate) forward(ctx context.Context, s *socket, codec io.Writer, m message) bool {
	if _, err := codec.Write(m.encode()); err != nil || !m.batch {
		return err == nil
	}
	timeout := time.NewTimer(g.limits.Timeout)
	defer timeout.Stop()
	select {
	case <-s.answered:
		return true
	case <-ctx.Done():
		return false
	case <-timeout.C:
		_ = g.metrics.count(exceeded("timeout", "request timed out"))
		return false
	}
}

// codecConn is the socket as go-ethereum's codec uses it.
type codecConn struct{ *socket }

// Write sends one message, and signals if it is the response to a batch.
func (c codecConn) Write(p []byte) (int, error) {
	n, err := c.socket.Write(p)
	if len(p) > 0 && p[0] == '[' {
		select {
		case c.answered <- struct{}{}:
		default:
		}
	}
	return n, err
}

// socket is a WebSocket connection, in the form of an rpc.Conn.
type socket struct {
	conn          *websocket.Conn
	remote        string
	subscriptions *io.PipeReader
	answered      chan struct{}      // receives a value when the codec has responded to a batch
	cancel        context.CancelFunc // cancels the calls in progress
	writing       sync.Mutex         // guards writes of messages to conn
}

// Read returns the client's subscription requests.
func (s *socket) Read(p []byte) (int, error) { return s.subscriptions.Read(p) }

// Write sends one message. It closes the connection if the client does not read it in time.
func (s *socket) Write(p []byte) (int, error) {
	s.writing.Lock()
	defer s.writing.Unlock()
	err := s.conn.SetWriteDeadline(time.Now().Add(stallTimeout * time.Duration(1+len(p)/httpx.ProgressPart)))
	if err == nil {
		err = s.conn.WriteMessage(websocket.TextMessage, p)
	}
	if err != nil {
		return 0, errors.Join(err, s.Close())
	}
	return len(p), nil
}

// SetWriteDeadline does nothing, because Write sets its own deadline.
func (*socket) SetWriteDeadline(time.Time) error { return nil }

// RemoteAddr returns the client's address.
func (s *socket) RemoteAddr() string { return s.remote }

// Close closes the connection, which ends its calls and subscriptions.
func (s *socket) Close() error {
	s.cancel()
	return errors.Join(s.subscriptions.Close(), s.conn.Close())
}

// ping sends pings until ctx ends. If the client does not respond, the read deadline closes the connection.
func (s *socket) ping(ctx context.Context) {
	ticker := time.NewTicker(pingInterval)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
			_ = s.conn.WriteControl(websocket.PingMessage, nil, time.Now().Add(stallTimeout))
		}
	}
}
