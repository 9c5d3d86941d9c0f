package node_test

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/node"
)

func TestFullNodeHidesTheSecretsOfItsSources(t *testing.T) {
	c, _ := operators(t, 3)
	offline := httptest.NewServer(http.NotFoundHandler())
	defer offline.Close()
	url, _ := start(t, c, disk(t), node.Keep{}, strings.Replace(offline.URL, "//", "//user:s3cret@", 1)+"/s3cret")
	awaitHealth(t, url, offline.Listener.Addr().String())
	if _, body := get(url + "/healthz"); strings.Contains(body, "s3cret") {
		t.Fatal(body)
	}
}

func TestFullNodeForwardsTransactionsOnlyToItsNetwork(t *testing.T) {
	c, op := operators(t, 5)
	_, foreign := operators(t, 9)
	foreign.State.Domain.ChainID++
	url, _ := start(t, c, disk(t), node.Keep{}, serve(t, foreign), serve(t, op))
	hash, err := await(t, url, c.Tip()).Submit(t.Context(), 42, []byte("new"))
	if err != nil || !op.Waits(hash) || foreign.Waits(hash) {
		t.Fatalf("the transaction did not go to the right operator (%v)", err)
	}
}

func TestFullNodeSkipsNoPayloadBecauseOfAClaimedHeight(t *testing.T) {
	c, op := operators(t, 3)
	for len(c.Blocks) < 505 { // The source must be able to serve one full batch.
		c.Append()
	}
	source := liar(t, serve(t, op), "/v0/status/block-height", fmt.Sprint(c.Tip()), "999999")
	url, _ := start(t, c, disk(t), node.Keep{Blocks: 1000}, source)
	waitUntil(t, func() error {
		if status, body := get(url + "/v0/availability/header/1"); status != http.StatusOK {
			return errors.New(body)
		}
		return nil
	})
	fetch(t, url+"/v0/availability/payload/1")
}

func TestFullNodeReportsABodyThatIsTooLargeForTheOperators(t *testing.T) {
	c, op := operators(t, 5)
	target, err := httpx.Parse(serve(t, op))
	if err != nil {
		t.Fatal(err)
	}
	strict := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			httpx.WriteJSON(w, http.StatusRequestEntityTooLarge, map[string]string{"reason": "body_too_large"})
			return
		}
		httputil.NewSingleHostReverseProxy(target).ServeHTTP(w, r)
	}))
	t.Cleanup(strict.Close)
	url, _ := start(t, c, disk(t), node.Keep{}, strict.URL)
	_, err = await(t, url, c.Tip()).Submit(t.Context(), 42, []byte("new"))
	if response, ok := errors.AsType[*client.Error](err); !ok || response.Status != http.StatusRequestEntityTooLarge {
		t.Fatalf("got %v, want status 413", err)
	}
}

func TestFullNodeForwardsATransactionThatOneProxyRejects(t *testing.T) {
	c, op := operators(t, 5)
	target, err := httpx.Parse(serve(t, op))
	if err != nil {
		t.Fatal(err)
	}
	var rejected atomic.Bool
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost && !rejected.Swap(true) {
			http.Error(w, "too large for this proxy", http.StatusRequestEntityTooLarge)
			return
		}
		httputil.NewSingleHostReverseProxy(target).ServeHTTP(w, r)
	}))
	t.Cleanup(proxy.Close)
	url, _ := start(t, c, disk(t), node.Keep{}, proxy.URL, proxy.URL+"/v0")
	if hash, err := await(t, url, c.Tip()).Submit(t.Context(), 42, []byte("new")); err != nil || !op.Waits(hash) {
		t.Fatalf("the transaction did not reach the operator (%v)", err)
	}
}

func TestFullNodeRejectsOversizedTransactionWithoutOperators(t *testing.T) {
	c, _ := operators(t, 1)
	down := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusServiceUnavailable)
	}))
	t.Cleanup(down.Close)
	url, _ := start(t, c, disk(t), node.Keep{}, down.URL)
	body := fmt.Sprintf(`{"namespace": 42, "payload": %q}`, strings.Repeat("AAAA", 400_000))
	response, err := http.Post(url+"/v0/submit/submit", "application/json", strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusRequestEntityTooLarge {
		t.Errorf("got status %d, want 413", response.StatusCode)
	}
}
