package api_test

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

// FuzzSubmitBody checks that a body is either rejected, or parsed into a transaction that round-trips.
func FuzzSubmitBody(f *testing.F) {
	for _, body := range []string{`{"namespace":9,"payload":"aGVsbG8="}`,
		`{"payload":"","namespace":18446744073709551615}`, `{"namespace":1}`, `null`, `[]`, "\x00",
		`{"namespace":1e3,"payload":"AA=="}`, `{"namespace":1,"payload":"\u0041A=="}`,
		`{"namespace":1,"payload":"AA==","payload":"BB=="}`} {
		f.Add([]byte(body))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		tx, err := api.ParseTransaction(body)
		if err != nil {
			return
		}
		again, err := json.Marshal(schema.NewTransaction(tx))
		if err != nil {
			t.Fatal(err)
		}
		if back, err := api.ParseTransaction(again); err != nil || back.Hash() != tx.Hash() {
			t.Fatalf("%q became %q: %v", body, again, err)
		}
	})
}

// idleNode is a node whose chain does not grow, and whose streams end at the tip.
type idleNode struct{ api.Node }

func (n idleNode) Await(ctx context.Context, h types.Height) error {
	if h > n.Tip() {
		return api.ErrNotFound
	}
	return ctx.Err()
}

// FuzzRequests checks that every response is JSON or lines of JSON, and never an internal error.
func FuzzRequests(f *testing.F) {
	const av = "/v0/availability"
	for _, p := range []string{"/v0/status", av + "/block/1", av + "/block/1/namespace/42", av + "/header/0/3",
		"/v0/checkpoint/latest", "/v0/checkpoint/2",
		av + "/stream/headers/0", av + "/stream/blocks/1/namespace/42",
		av + "/block/hash/" + schema.BlockHash{}.String(), "/eigen/node/services/api/health",
		av + "/block/18446744073709551615", "//v0/../eigen/node", av + "/transaction/hash/0x" + strings.Repeat("0",
			64)} {
		f.Add("GET", p, "")
	}
	f.Add("POST", "/v0/submit/submit", `{"namespace":9,"payload":"aGVsbG8="}`)
	f.Add("PUT", "/v0/submit/submit", "x")
	chain := apitest.NewChain(f, 1, 5, 5, 5, 5)
	chain.Append(tx(7, "seven"), tx(42, "hello"))
	chain.Append()
	chain.Append()
	l := limits()
	node := idleNode{apitest.NewNode(chain, mempool.DefaultLimits())}
	server, err := api.New(node, prometheus.NewRegistry(), zerolog.Nop(), time.Now, l)
	if err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(t *testing.T, method, path, body string) {
		r, err := http.NewRequestWithContext(t.Context(), method, "http://node/", strings.NewReader(body))
		if err != nil {
			return
		}
		r.URL = &url.URL{Scheme: "http", Host: "node", Path: path}
		r.RemoteAddr = "192.0.2.1:1"
		r.Header.Set("Content-Type", "application/json")
		w := httptest.NewRecorder()
		server.Handler().ServeHTTP(w, r)
		check(t, w.Result())
	})
}

func check(t *testing.T, response *http.Response) {
	t.Helper()
	b, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	switch {
	case response.StatusCode < 300 && response.Header.Get("Content-Type") == "application/json":
		if !json.Valid(b) {
			t.Fatalf("%d with %q", response.StatusCode, b)
		}
	case response.StatusCode < 300 && response.Header.Get("Content-Type") == "application/x-ndjson":
		for line := range strings.Lines(string(b)) {
			if strings.TrimSpace(line) != "" && !json.Valid([]byte(line)) ||
				strings.Contains(line, `"reason":"internal"`) {
				t.Fatalf("line %q", line)
			}
		}
	case response.StatusCode >= 400 && len(b) > 0:
		var e schema.Error
		if err := json.Unmarshal(b, &e); err != nil || e.Reason == schema.ReasonInternal || e.Hint == "" ||
			!known(e.Reason) {
			t.Fatalf("%d with %q", response.StatusCode, b)
		}
	case response.StatusCode >= 300 && response.StatusCode < 400: // the mux redirects unclean paths
	case len(b) > 0 && !strings.HasPrefix(response.Header.Get("Content-Type"), "text/plain"): // metrics
		t.Fatalf("%d with %q", response.StatusCode, b)
	}
}

func known(reason string) bool {
	return slices.Contains(schema.Reasons(), reason) || slices.Contains(mempool.Reasons(), mempool.Reason(reason))
}
