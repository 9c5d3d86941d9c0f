package api_test

import (
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/operator/api"
)

// dial opens a stream as a WebSocket. It sends an Origin header unless origin is empty.
func (f *fixture) dial(path, origin string) (*websocket.Conn, int) {
	f.t.Helper()
	header := http.Header{}
	if origin != "" {
		header.Set("Origin", origin)
	}
	conn, answer, err := websocket.DefaultDialer.DialContext(f.t.Context(),
		strings.Replace(f.base, "http", "ws", 1)+path, header)
	if err != nil && !errors.Is(err, websocket.ErrBadHandshake) {
		f.t.Fatal(err)
	}
	defer answer.Body.Close()
	if conn != nil {
		f.t.Cleanup(func() { _ = conn.Close() })
	}
	return conn, answer.StatusCode
}

// The server stops while this socket is open.
func TestStreamSupportsWebSocket(t *testing.T) {
	w := start(t, limits())
	conn, _ := w.dial("/v0/availability/stream/headers/2", "")
	beats := make(chan struct{}, 1)
	conn.SetPingHandler(func(string) error {
		select {
		case beats <- struct{}{}:
		default:
		}
		return nil
	})
	var h schema.Header
	for want := uint64(2); want <= 3; want++ {
		if err := conn.ReadJSON(&h); err != nil || h.Fields.Height != want {
			t.Fatalf("height %d, %v", h.Fields.Height, err)
		}
	}
	go func() { _, _, _ = conn.NextReader() }() // pings are only handled while reading
	select {
	case <-beats:
	case <-time.After(time.Minute):
		t.Error("a quiet socket has no heartbeat")
	}
}

func TestWebSocketCloseFrameHasReason(t *testing.T) {
	w := start(t, limits())
	w.node.Fail = func(method string) error {
		if method == "Payload" {
			return api.ErrPruned
		}
		return nil
	}
	conn, _ := w.dial("/v0/availability/stream/blocks/1", "")
	_, _, err := conn.ReadMessage()
	var closed *websocket.CloseError
	if !errors.As(err, &closed) || closed.Text != "older than what this node keeps" {
		t.Errorf("%v", err)
	}
}

func TestWebSocketRejectsUnlistedOrigins(t *testing.T) {
	l := limits()
	l.Origins = api.Origins{"https://friend.example"}
	w := start(t, l)
	for origin, want := range map[string]int{w.base: 101, "https://friend.example": 101, "https://other.example": 403} {
		if _, status := w.dial("/v0/availability/stream/headers/0", origin); status != want {
			t.Errorf("%s: %d, want %d", origin, status, want)
		}
	}
}
