package httpx_test

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/operator/httplimit/pipetest"
)

// serve starts a server with a progress timeout of ten seconds, and returns a client for it.
func serve(t *testing.T, h http.HandlerFunc) *http.Client {
	t.Helper()
	l := pipetest.New()
	ctx, cancel := context.WithCancel(t.Context())
	served := make(chan error, 1)
	server := &http.Server{Handler: httpx.BoundSilence(h, 10*time.Second), ReadTimeout: 10 * time.Second,
		WriteTimeout: 10 * time.Second}
	go func() { served <- httpx.Run(ctx, server, l, time.Second) }()
	client := l.Client()
	t.Cleanup(func() {
		client.CloseIdleConnections()
		cancel()
		if err := <-served; err != nil {
			t.Error(err)
		}
	})
	return client
}

const (
	blockSize = 15 << 20
	tenMbit   = 10_000_000 / 8
)

// Downloading 15 MiB at 10 Mbit/s takes 12.6 seconds, which is longer than the progress timeout.
func TestBoundSilenceAllowsSlowDownload(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client := serve(t, func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(make([]byte, blockSize)) })
		response := get(t, client)
		defer response.Body.Close()
		n, err := io.Copy(io.Discard, pipetest.Line{Reader: response.Body, PerSecond: tenMbit})
		if n != blockSize || err != nil {
			t.Fatalf("%d bytes, %v", n, err)
		}
	})
}

func TestBoundSilenceAllowsSlowUpload(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		got := make(chan int64, 1)
		client := serve(t, func(w http.ResponseWriter, r *http.Request) {
			n, _ := io.Copy(io.Discard, r.Body)
			got <- n
			w.WriteHeader(http.StatusNoContent)
		})
		r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://node",
			pipetest.Line{
				Reader: strings.NewReader(strings.Repeat("x", blockSize)), PerSecond: tenMbit})
		if err != nil {
			t.Fatal(err)
		}
		response, err := client.Do(r)
		if n := <-got; n != blockSize || err != nil {
			t.Fatalf("%d bytes, %v", n, err)
		}
		_ = response.Body.Close()
	})
}

// One client reads almost nothing, and the other reads too slowly.
func TestBoundSilenceDisconnectsStalledClient(t *testing.T) {
	for _, perSecond := range []int{1, 50_000} {
		synctest.Test(t, func(t *testing.T) {
			ended := make(chan error, 1)
			client := serve(t, func(w http.ResponseWriter, _ *http.Request) {
				_, err := w.Write(make([]byte, blockSize))
				ended <- err
			})
			response := get(t, client)
			defer response.Body.Close()
			var reader sync.WaitGroup
			defer reader.Wait()
			reader.Go(func() {
				_, _ = io.Copy(io.Discard, pipetest.Line{Reader: response.Body, PerSecond: perSecond})
			})
			begin := time.Now()
			if err := <-ended; err == nil || errors.Is(err, context.Canceled) {
				t.Fatalf("ended with %v", err)
			}
			if took := time.Since(begin); took > 11*time.Second {
				t.Fatalf("held for %v", took)
			}
		})
	}
}

func get(t *testing.T, client *http.Client) *http.Response {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://node", nil)
	if err != nil {
		t.Fatal(err)
	}
	response, err := client.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	return response
}
