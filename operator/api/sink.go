package api

import (
	"bufio"
	"bytes"
	"context"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/gorilla/websocket"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// sink is the transport of a stream. Only one goroutine may use it at a time.
type sink interface {
	send(line []byte) error // line must end with a newline
	flush() error
	beat() error              // sends a heartbeat, so that proxies keep the connection open
	end(why *httpError) error // sends the error that ends the stream
	close()
}

// openSink completes a WebSocket handshake, or starts a newline-delimited JSON response. If it fails, it has already
// sent the error response.
func (s *Server) openSink(ctx context.Context, cancel context.CancelFunc, w http.ResponseWriter,
	r *http.Request) (sink, error) {
	if websocket.IsWebSocketUpgrade(r) {
		return s.openSocket(ctx, cancel, w, r)
	}
	w.Header().Set("Content-Type", "application/x-ndjson")
	w.Header().Set("Cache-Control", "no-store")
	return lines{w, http.NewResponseController(w)}, nil
}

// lines is a sink for newline-delimited JSON. httpx.BoundSilence disconnects clients that do not read.
type lines struct {
	w       http.ResponseWriter
	control *http.ResponseController
}

func (l lines) send(line []byte) error {
	_, err := l.w.Write(line)
	return err
}

func (l lines) flush() error { return l.control.Flush() }

func (l lines) beat() error {
	if err := l.send([]byte{'\n'}); err != nil {
		return err
	}
	return l.flush()
}

func (l lines) end(why *httpError) error {
	last, err := encodeLines([]any{why.body})
	if err != nil {
		return err
	}
	if err := l.send(last[0]); err != nil {
		return err
	}
	return l.flush()
}

func (l lines) close() {}

// socket is a sink that sends each line as a WebSocket text message.
type socket struct {
	conn            *websocket.Conn
	progressTimeout time.Duration // write timeout per MiB, as in httpx.BoundSilence
	done            func()
}

// maxClientMessage limits incoming WebSocket messages. They are only read to detect a close.
const maxClientMessage = 4 << 10

func (s *Server) openSocket(ctx context.Context, cancel context.CancelFunc, w http.ResponseWriter,
	r *http.Request) (sink, error) {
	up := websocket.Upgrader{
		HandshakeTimeout: s.limits.Header,
		CheckOrigin:      func(r *http.Request) bool { return httpx.AllowsWebSocket(s.limits.Origins, r) },
		Error: func(w http.ResponseWriter, r *http.Request, status int, reason error) {
			s.writeError(w, r, httpErrorf(status, schema.ReasonBadRequest,
				"Omit the Upgrade header to get newline-delimited JSON.",
				"WebSocket handshake failed: %v", reason))
		},
	}
	conn, err := up.Upgrade(hijacker{w}, r, nil)
	if err != nil {
		return nil, err
	}
	conn.SetReadLimit(maxClientMessage)
	s.sockets.Add(2)
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() }) // this also unblocks a pending write
	go func() {
		defer s.sockets.Done()
		defer cancel()
		for {
			if _, _, err := conn.NextReader(); err != nil {
				return
			}
		}
	}()
	return &socket{conn: conn, progressTimeout: s.limits.Request, done: func() {
		defer s.sockets.Done()
		stop()
		_ = conn.Close()
	}}, nil
}

func (s *socket) send(line []byte) error {
	parts := 1 + len(line)/httpx.ProgressPart
	if err := s.conn.SetWriteDeadline(time.Now().Add(time.Duration(parts) * s.progressTimeout)); err != nil {
		return err
	}
	return s.conn.WriteMessage(websocket.TextMessage, bytes.TrimSuffix(line, []byte{'\n'}))
}

func (s *socket) flush() error { return nil }

func (s *socket) beat() error {
	return s.conn.WriteControl(websocket.PingMessage, nil, time.Now().Add(s.progressTimeout))
}

// maxCloseReason is the maximum length of the reason in a close frame (RFC 6455).
const maxCloseReason = 123

func (s *socket) end(why *httpError) error {
	text := why.body.Error
	if len(text) > maxCloseReason {
		text = strings.ToValidUTF8(text[:maxCloseReason], "")
	}
	return s.conn.WriteControl(websocket.CloseMessage, websocket.FormatCloseMessage(websocket.CloseInternalServerErr,
		text), time.Now().Add(s.progressTimeout))
}

func (s *socket) close() { s.done() }

// hijacker implements http.Hijacker for a wrapped ResponseWriter.
type hijacker struct{ http.ResponseWriter }

// Hijack implements http.Hijacker.
func (h hijacker) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	return http.NewResponseController(h.ResponseWriter).Hijack()
}
