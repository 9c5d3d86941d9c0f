package api_test

import (
	"context"
	"io"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/api/apitest"
	"github.com/espresso-avs/espresso/operator/httplimit/pipetest"
)

// Reading a 4 MB block at 150 kB/s takes half a minute, both as a response and as a stream line. Other clients are
// served meanwhile.
func TestServerServesLargeBlockToSlowClient(t *testing.T) {
	chain := apitest.NewChain(t, 1, 5, 5, 5, 5)
	chain.Append(tx(7, string(apitest.Bytes("block", 3<<20))))
	chain.Append()
	l := api.DefaultLimits()
	l.Heavy = 4
	synctest.Test(t, func(t *testing.T) {
		server, err := api.New(apitest.NewNode(chain, mempool.DefaultLimits()), prometheus.NewRegistry(), zerolog.Nop(),
			time.Now, l)
		if err != nil {
			t.Fatal(err)
		}
		listener, done := pipetest.New(), make(chan error, 1)
		ctx, cancel := context.WithCancel(t.Context())
		go func() { done <- server.Serve(ctx, listener) }()
		client := listener.Client()
		read := func(path string, n int64) {
			response := request(t, client, path)
			defer response.Body.Close()
			body := pipetest.Line{Reader: response.Body, PerSecond: 150_000}
			if got, err := io.CopyN(io.Discard, body, n); err != nil {
				t.Fatalf("%s: broke off after %d bytes: %v", path, got, err)
			}
		}
		for range l.Heavy { // clients that read nothing
			defer request(t, client, "/v0/availability/block/1").Body.Close()
		}
		read("/v0/availability/block/1", 4<<20)
		read("/v0/availability/stream/blocks/1", 4<<20)
		client.CloseIdleConnections()
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
}

func request(t *testing.T, client *http.Client, path string) *http.Response {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://node"+path, nil)
	if err != nil {
		t.Fatal(err)
	}
	response, err := client.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	return response
}
