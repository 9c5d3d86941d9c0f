package evmnode

import (
	"net/http"
	"testing"

	"github.com/espresso-avs/espresso/internal/httpx/httpxtest"
)

func TestEndpointServesSecondClientWhileFirstIsAtItsLimit(t *testing.T) {
	const concurrent, proxy = 2, 9
	address := serve(t, Endpoint{Concurrent: concurrent, Proxies: []string{"127.0.0.9"}}, 0).Server.Address()
	httpxtest.CheckConnectionLimit(t, address, "/", 4*concurrent)
	httpxtest.CheckRequestLimit(t, address, httpxtest.SlowPost("/"), concurrent)
	httpxtest.CheckRequestLimit(t, address, "GET / HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\n"+
		"Upgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n",
		concurrent)
	for range 8 * concurrent {
		if status := httpxtest.Status(t, proxy, address, httpxtest.Get("/")); status != http.StatusOK {
			t.Fatalf("the proxy got status %d", status)
		}
	}
}
