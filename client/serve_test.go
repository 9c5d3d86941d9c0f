package client_test

import (
	"net"
	"net/http"
	"sync"
	"testing"

	"github.com/espresso-avs/espresso/internal/httpx"
)

// serveUntilEnd runs a server, and waits for its shutdown when the test ends. Virtual time stops once the test has
// returned, and a shutdown that has not finished by then would be reported as a deadlock.
func serveUntilEnd(t *testing.T, listener net.Listener, handler http.Handler) {
	var serving sync.WaitGroup
	serving.Go(func() { httpx.Serve(t.Context(), listener, handler, httpx.ServerOptions{}) })
	t.Cleanup(serving.Wait)
}
