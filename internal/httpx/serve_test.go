package httpx_test

import (
	"io"
	"net/http"
	"testing"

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
