// Package rpctest simulates a commercial Ethereum RPC provider in tests. A Provider is a proxy in front of an honest
// node, usually one from avs/devl1. It can be configured to reject large requests, rate limit, prune history and fail.
// It listens on loopback.
package rpctest

import (
	"bytes"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"testing"
)

// Behaviour describes how a provider differs from a self-hosted node. With the zero value, it forwards all requests
// unchanged.
type Behaviour struct {
	Batch      int    // Maximum number of calls in a batch.
	NoBatch    bool   // Reject all batches.
	LogBlocks  uint64 // Maximum number of blocks in a log range.
	Limited    int    // Every nth HTTP request fails with 429 Too Many Requests.
	RetryAfter int    // Retry-After value of those responses, in seconds.
	Down       int    // Every nth HTTP request fails with 502 Bad Gateway.
	LogsKept   uint64 // Number of recent blocks whose logs are served, or 0 for all.
	Forgets    bool   // Return an empty list instead of an error for older logs.
	StateKept  uint64 // Number of recent blocks whose state is served, or 0 for all.
	Finality   uint64 // Distance from the head to the finalized block, or 0 to use the node's.
	Silent     bool   // Accept connections but never respond.
	Taken      string // Error to return for a transaction that was accepted. "502" fails the HTTP request instead.
}

// Provider is a JSON-RPC proxy that misbehaves as its Behaviour describes.
type Provider struct {
	*httptest.Server
	upstream string

	mu        sync.Mutex // Guards the fields below.
	behaviour Behaviour
	served    int
	methods   map[string]int
	numbers   map[string]uint64 // Block numbers by hash.
}

// New starts a Provider in front of the node at the URL upstream. The Provider stops when the test ends.
func New(t testing.TB, upstream string, h Behaviour) *Provider {
	t.Helper()
	p := &Provider{upstream: upstream, behaviour: h, methods: map[string]int{}, numbers: map[string]uint64{}}
	p.Server = httptest.NewServer(http.HandlerFunc(p.serve))
	t.Cleanup(func() {
		p.CloseClientConnections() // A silent provider has requests that never finish.
		p.Close()
	})
	return p
}

// WS returns the provider's WebSocket URL. It is only useful for a silent provider, because WebSocket is not
// implemented.
func (p *Provider) WS() string { return "ws" + strings.TrimPrefix(p.URL, "http") }

// SetBehaviour changes how the provider handles later requests.
func (p *Provider) SetBehaviour(h Behaviour) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.behaviour = h
}

// MethodCounts returns the number of calls to each method, counting each call in a batch. The key "" holds the number
// of HTTP requests.
func (p *Provider) MethodCounts() map[string]int {
	p.mu.Lock()
	defer p.mu.Unlock()
	out := maps.Clone(p.methods)
	out[""] = p.served
	return out
}

type request struct {
	ID     json.RawMessage   `json:"id"`
	Method string            `json:"method"`
	Params []json.RawMessage `json:"params"`
}

type response struct {
	Version string          `json:"jsonrpc"`
	ID      json.RawMessage `json:"id"`
	Result  json.RawMessage `json:"result,omitempty"`
	Error   *failure        `json:"error,omitempty"`
}

type failure struct {
	Code    int             `json:"code"`
	Message string          `json:"message"`
	Data    json.RawMessage `json:"data,omitempty"`
}

func (p *Provider) serve(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return
	}
	batch := bytes.HasPrefix(body, []byte("["))
	list := make([]request, 1)
	if batch {
		err = json.Unmarshal(body, &list)
	} else if len(body) > 0 {
		err = json.Unmarshal(body, &list[0])
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	h, n := p.countRequest(list)
	switch {
	case h.Silent:
		<-r.Context().Done()
	case h.Limited > 0 && n%h.Limited == 0:
		w.Header().Set("Retry-After", strconv.Itoa(h.RetryAfter))
		reject(w, http.StatusTooManyRequests, -32005, "Too Many Requests")
	case h.Down > 0 && n%h.Down == 0:
		http.Error(w, "<html>502 Bad Gateway</html>", http.StatusBadGateway)
	case batch && h.NoBatch:
		reject(w, http.StatusBadRequest, -32600, "batch requests are not supported")
	case batch && h.Batch > 0 && len(list) > h.Batch:
		reject(w, http.StatusOK, -32600, "batch too large: the limit is "+strconv.Itoa(h.Batch))
	default:
		p.answer(w, h, list, batch)
	}
}

// countRequest records an HTTP request, and returns the current behavior and the number of requests so far.
func (p *Provider) countRequest(list []request) (h Behaviour, n int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.served++
	for _, q := range list {
		p.methods[q.Method]++
	}
	return p.behaviour, p.served
}

func reject(w http.ResponseWriter, status, code int, text string) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	write(w, response{Version: "2.0", ID: json.RawMessage("null"), Error: &failure{Code: code, Message: text}})
}

func write(w io.Writer, v any) {
	_ = json.NewEncoder(w).Encode(v) // A write only fails if the client has disconnected.
}

func (p *Provider) answer(w http.ResponseWriter, h Behaviour, list []request, batch bool) {
	out := make([]response, len(list))
	for i, q := range list {
		out[i] = p.reply(h, q)
		if out[i].Error != nil && out[i].Error.Code == http.StatusBadGateway {
			http.Error(w, "<html>502 Bad Gateway</html>", http.StatusBadGateway)
			return
		}
	}
	w.Header().Set("Content-Type", "application/json")
	if batch {
		write(w, out)
	} else {
		write(w, out[0])
	}
}
