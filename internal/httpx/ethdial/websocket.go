package ethdial

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"

	"github.com/ethereum/go-ethereum/rpc"
	"github.com/gorilla/websocket"

	"github.com/espresso-avs/espresso/internal/httpx"
)

// Socket returns a client with one connection to a ws or wss URL. Unlike with RPC, the caller must limit the time of
// each request, and scrub its errors.
func Socket(ctx context.Context, raw string) (*rpc.Client, error) {
	u, err := httpx.Parse(raw, "ws", "wss")
	if err != nil {
		return nil, fmt.Errorf("invalid URL: %w", err)
	}
	target, header := handshake(*u)
	client, err := rpc.DialOptions(ctx, target, rpc.WithHeaders(header))
	return client, httpx.ScrubError(err, raw)
}

// handshake moves a URL's user info into a header. go-ethereum would send it without decoding it.
func handshake(u url.URL) (string, http.Header) {
	header := http.Header{}
	if password, _ := u.User.Password(); u.User != nil {
		header.Set("Authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte(u.User.Username()+":"+password)))
	}
	u.User = nil
	return u.String(), header
}

// socketIdle is how long an unused connection stays open. It is short, because nothing responds to its pings.
const socketIdle = 5 * time.Second

// socketTransport sends the body of each request as a WebSocket message, so that the limits and the scrubbing of HTTP
// requests apply. A connection serves one request at a time.
type socketTransport struct {
	url  url.URL
	idle chan *websocket.Conn
}

func newSocketTransport(u url.URL) *socketTransport {
	return &socketTransport{u, make(chan *websocket.Conn)}
}

// RoundTrip implements http.RoundTripper.
func (s *socketTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	defer func() { _ = r.Body.Close() }() // The body is an in-memory buffer.
	message, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, err
	}
	conn, err := s.connect(r.Context())
	if err != nil {
		return nil, err
	}
	stop := context.AfterFunc(r.Context(), func() { _ = conn.Close() })
	if err = conn.WriteMessage(websocket.TextMessage, message); err == nil {
		_, message, err = conn.ReadMessage()
	}
	if !stop() || err != nil {
		_ = conn.Close() // The request has already failed.
		return nil, cmp.Or(r.Context().Err(), err)
	}
	go s.offer(conn)
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(bytes.NewReader(message))}, nil
}

// connect returns an idle connection, or opens one.
func (s *socketTransport) connect(ctx context.Context) (*websocket.Conn, error) {
	select {
	case conn := <-s.idle:
		return conn, nil
	default:
	}
	dialer := websocket.Dialer{NetDialContext: httpx.DialContext, Proxy: http.ProxyFromEnvironment}
	target, header := handshake(s.url)
	conn, response, err := dialer.DialContext(ctx, target, header) //nolint:bodyclose // The dialer owns the body.
	if err == nil {
		conn.SetReadLimit(maxResponseBytes)
	} else if response != nil {
		err = fmt.Errorf("%w (HTTP status %d)", err, response.StatusCode)
	}
	return conn, err
}

// offer passes a connection to the next request, or closes it after socketIdle.
func (s *socketTransport) offer(conn *websocket.Conn) {
	select {
	case s.idle <- conn:
	case <-time.After(socketIdle):
		_ = conn.Close() // No request uses it.
	}
}
