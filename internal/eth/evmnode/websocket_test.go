package evmnode

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ethereum/go-ethereum/rpc"
	"github.com/gorilla/websocket"

	"github.com/espresso-avs/espresso/internal/httpx"
)

// pipeWriter is a response whose connection works in virtual time, and has no buffers.
type pipeWriter struct {
	http.ResponseWriter
	conn net.Conn
}

func (w pipeWriter) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	return w.conn, bufio.NewReadWriter(bufio.NewReader(w.conn), bufio.NewWriter(w.conn)), nil
}

// sendOverPipe opens a WebSocket connection to the gate, and starts to send one message.
func sendOverPipe(t *testing.T, g *gate, message string) *websocket.Conn {
	t.Helper()
	near, far := net.Pipe()
	t.Cleanup(func() { near.Close() })
	go func() {
		if r, err := http.ReadRequest(bufio.NewReader(far)); err == nil {
			r.RemoteAddr = "192.0.2.1:1"
			g.serveWebSocket(pipeWriter{conn: far}, r)
		}
	}()
	dialer := websocket.Dialer{NetDialContext: func(context.Context, string, string) (net.Conn, error) {
		return near, nil
	}}
	conn, _, err := dialer.Dial("ws://localhost", nil)
	if err != nil {
		t.Fatal(err)
	}
	go conn.WriteMessage(websocket.TextMessage, []byte(message))
	synctest.Wait()
	return conn
}

// takeAllMemory takes all the memory of sendOverPipe's client, which fails if the gate holds any for that client.
func takeAllMemory(g *gate) (*httpx.Body, error) {
	body := g.bodies.Open(httpx.ClientOf("192.0.2.1:1"), strings.NewReader("a"), httpx.BodyRule{Copies: 1 << 30}, nil)
	_, err := io.ReadAll(body)
	return body, err
}

func TestWebSocketMessagesShareTheMemoryBudget(t *testing.T) {
	padding := `"id":1,"jsonrpc":"2.0","padding":"` + strings.Repeat("a", 20_000) + `"}`
	for name, message := range map[string]string{
		"call":         `{"method":"rpc_modules",` + padding,
		"subscription": `[{"method":"rpc_subscribe",` + padding + `]`,
		"invalid":      padding,
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				g := newGate(rpc.NewServer(), DefaultEndpoint(), false, newMetrics())
				conn := sendOverPipe(t, g, message)
				if _, err := takeAllMemory(g); !errors.Is(err, httpx.ErrBusy) {
					t.Fatalf("the message holds no memory: %v", err)
				}
				if _, _, err := conn.ReadMessage(); err != nil {
					t.Fatal(err)
				}
				synctest.Wait()
				all, err := takeAllMemory(g)
				if err != nil {
					t.Fatalf("the message holds memory after its response: %v", err)
				}
				conn = sendOverPipe(t, g, message)
				conn.SetCloseHandler(func(int, string) error { return nil })
				if _, _, err := conn.ReadMessage(); !websocket.IsCloseError(err, websocket.CloseTryAgainLater) {
					t.Errorf("a message without memory got %v", err)
				}
				all.Release()

				sendOverPipe(t, g, message)
				time.Sleep(2 * time.Second)
				if _, err := takeAllMemory(g); err != nil {
					t.Errorf("a client that does not read its response keeps its memory: %v", err)
				}
			})
		})
	}
}
