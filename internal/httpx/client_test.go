package httpx

import (
	"context"
	"net"
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/internal/testutil/simnet"
)

// All requests to an HTTP/2 server share one connection, which a request's timeout does not close.
func TestClientReplacesASilentlyDeadHTTP2Connection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		links := simnet.New(simnet.WideArea)
		home, provider := links.AddHost(50), links.AddHost(50)
		go links.Run(t.Context())
		address := provider.Addr().String() + ":80"
		listener, err := provider.Listen(address)
		if err != nil {
			t.Fatal(err)
		}
		var protocols http.Protocols
		protocols.SetUnencryptedHTTP2(true)
		var served atomic.Int32
		server := &http.Server{Protocols: &protocols,
			Handler: http.HandlerFunc(func(http.ResponseWriter, *http.Request) { served.Add(1) })}
		go server.Serve(listener)
		defer server.Close()
		defer home.SetDown(true)
		transport := newTransport(ClientOptions{Direct: true})
		transport.Protocols = &protocols
		transport.DialContext = func(ctx context.Context, _, to string) (net.Conn, error) { return home.Dial(ctx, to) }
		client := NewClient(ClientOptions{Transport: transport, Timeout: 2 * time.Second})
		get := func() error { _, err := Fetch(t.Context(), client, Request{URL: "http://" + address}, 0); return err }
		if err := get(); err != nil {
			t.Fatal(err)
		}
		home.DropConnections(simnet.BothWays)
		for began := time.Now(); get() != nil; {
			if time.Since(began) > 12*time.Second {
				t.Fatal("requests still use the dead connection")
			}
		}
		if dials := home.Traffic().Dials; dials != 2 || served.Load() != 2 {
			t.Errorf("%d dials and %d served requests, want 2 of each", dials, served.Load())
		}
	})
}
