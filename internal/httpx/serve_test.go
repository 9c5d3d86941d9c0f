package httpx_test

import (
	"io"
	"net"
	"net/http"
	"net/netip"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/internal/httpx/httpxtest"
)

// serveLimited starts a server with the default options, and returns its address.
func serveLimited(t *testing.T, limits httpx.RequestLimits) string {
	listener, err := httpx.ListenTCP("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	handler := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { io.Copy(io.Discard, r.Body) })
	server := httpx.NewServer(httpx.Limit(handler, limits), httpx.ServerOptions{})
	go server.Serve(listener)
	t.Cleanup(func() { server.Close() })
	return listener.Addr().String()
}

func TestServerServesSecondClientWhileFirstIsAtItsLimit(t *testing.T) {
	httpxtest.CheckConnectionLimit(t, serveLimited(t, httpx.RequestLimits{}), "/", 64)
	httpxtest.CheckRequestLimit(t, serveLimited(t, httpx.RequestLimits{Concurrent: 3}), httpxtest.SlowPost("/"), 3)
	httpxtest.CheckRequestLimit(t, serveLimited(t, httpx.RequestLimits{Rate: 1e-6, Burst: 3}), httpxtest.Get("/"), 3)
}

func TestFullServerAcceptsOnlyFavoredClients(t *testing.T) {
	for _, favored := range []bool{false, true} {
		listener, err := httpx.ListenTCP("127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		server := httpx.NewServer(http.NotFoundHandler(), httpx.ServerOptions{Conns: 1, HeaderTimeout: time.Hour,
			Favored: func(netip.Prefix) bool { return favored }})
		go server.Serve(listener)
		defer server.Close()
		idle, err := net.Dial("tcp", listener.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		defer idle.Close()
		if _, err := http.Get("http://" + listener.Addr().String()); (err == nil) != favored {
			t.Errorf("favored is %v, and the second connection got %v", favored, err)
		}
	}
}
