package ethdial_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/gorilla/websocket"

	"github.com/espresso-avs/espresso/internal/httpx/ethdial"
)

func TestClientSendsCredentialsAndHidesThemInErrors(t *testing.T) {
	for name, respond := range map[string]func(w http.ResponseWriter, echo string){
		"closed connection": func(http.ResponseWriter, string) { panic(http.ErrAbortHandler) },
		"HTTP error":        func(w http.ResponseWriter, echo string) { http.Error(w, echo, http.StatusForbidden) },
		"JSON-RPC error": func(w http.ResponseWriter, echo string) {
			fmt.Fprintf(w, `{"jsonrpc": "2.0", "id": 1, "error": {"code": 1, "message": %q}}`, echo)
		},
	} {
		var received atomic.Int32
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			_, password, _ := r.BasicAuth()
			received.Store(int32(strings.Count(password+r.RequestURI, "s3cret")))
			respond(w, password+r.RequestURI)
		}))
		defer server.Close()
		for _, scheme := range []string{"http", "ws"} {
			client, err := ethdial.Client(t.Context(),
				fmt.Sprintf("%s://user:s3cret-a@%s/s3cret-b?key=s3cret-c", scheme, server.Listener.Addr()))
			if err == nil {
				_, err = client.ChainID(t.Context())
			}
			if n := received.Swap(0); n != 3 || err == nil || strings.Contains(err.Error(), "s3cret") {
				t.Errorf("%s over %s: sent %d of 3 credentials, and the error is %v", name, scheme, n, err)
			}
		}
	}
}

func TestClientHidesCredentialsInWebSocketMessages(t *testing.T) {
	var requests atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		conn, err := new(websocket.Upgrader).Upgrade(w, r, nil)
		if err != nil {
			return
		}
		defer conn.Close()
		_, password, _ := r.BasicAuth()
		echo := "rejected " + password + r.RequestURI
		for call := (struct{ ID int }{}); password == "s3cret/a" && conn.ReadJSON(&call) == nil; {
			switch requests.Add(1) {
			case 1:
				failure := map[string]any{"message": echo}
				conn.WriteJSON(map[string]any{"jsonrpc": "2.0", "id": call.ID, "error": failure})
			case 2:
				conn.WriteMessage(websocket.CloseMessage, websocket.FormatCloseMessage(4000, echo))
			default:
				conn.WriteJSON(map[string]any{"jsonrpc": "2.0", "id": call.ID, "result": "0x7"})
			}
		}
	}))
	defer server.Close()
	client, err := ethdial.Client(t.Context(), fmt.Sprintf("ws://user:s3cret%%2Fa@%s/s3cret-b", server.Listener.Addr()))
	if err != nil {
		t.Fatal(err)
	}
	for range 2 {
		_, err := client.BlockNumber(t.Context())
		if text := fmt.Sprint(err); !strings.Contains(text, "rejected") || strings.Contains(text, "s3cret") {
			t.Errorf("the error is %v", err)
		}
	}
	if number, err := client.BlockNumber(t.Context()); number != 7 {
		t.Errorf("after the connection was closed: %d, %v", number, err)
	}
}
