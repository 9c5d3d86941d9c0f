package evmnode

import (
	"bytes"
	"context"
	"errors"
	"io"
	"mime"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/internal/httpx"
)

const (
	// fullClients is the number of clients that can use their whole allowance of concurrent requests, subscriptions or
	// unread responses at the same time.
	fullClients = 16
	// trackedClients is the number of clients that have their own rate limit.
	trackedClients = 65_536
	// stallTimeout is how long a client may take to send or receive 1 MiB.
	stallTimeout = 30 * time.Second
)

// gate applies an Endpoint's limits to requests over HTTP and WebSocket, and passes the rest to go-ethereum.
type gate struct {
	rpc        *rpc.Server
	limits     Endpoint
	namespaces []string
	metrics    *metrics
	now        func() time.Time
	rates      *httpx.Rates
	running    *httpx.Counter // requests in progress
	sockets    *httpx.Counter // WebSocket connections
	unread     *httpx.Unread
	bodies     *httpx.Bodies
	barrier    Barrier // may be nil
}

func newGate(server *rpc.Server, e Endpoint, anyHost bool, m *metrics) *gate {
	server.SetBatchLimits(e.Batch, e.ResponseBytes)
	// The gate enforces the request size itself. go-ethereum's limit is higher because the gate encodes each message
	// again, and JSON escaping can make it up to six times as long.
	server.SetHTTPBodyLimit(6 * e.RequestBytes)
	unread := 2 * int64(e.ResponseBytes)
	return &gate{
		rpc:        server,
		limits:     e,
		namespaces: append(slices.Clone(e.enabledNamespaces(anyHost)), rpc.MetadataApi),
		metrics:    m,
		now:        time.Now,
		rates:      httpx.NewRates(e.RatePerSec, e.Burst, trackedClients),
		running:    httpx.NewCounter(e.Concurrent, fullClients*e.Concurrent),
		sockets:    httpx.NewCounter(e.Concurrent, fullClients*e.Concurrent),
		bodies:     httpx.NewBodies(),
		unread:     httpx.NewUnread(unread, fullClients*unread),
	}
}

// ServeHTTP handles JSON-RPC over HTTP.
func (g *gate) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Method == http.MethodGet && r.ContentLength == 0 { // load balancers use this to probe the port
		return
	}
	// Browsers send other content types without a CORS preflight request.
	if kind, _, _ := mime.ParseMediaType(r.Header.Get("Content-Type")); !slices.Contains(
		[]string{"application/json", "application/json-rpc", "application/jsonrequest"}, kind) {
		http.Error(w, "invalid content type, only application/json is supported", http.StatusUnsupportedMediaType)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	client := httpx.ClientOf(r.RemoteAddr)
	if !g.running.Acquire(client) {
		g.writeRejection(w, message{}, g.tooManyRequests())
		return
	}
	defer g.running.Release(client)
	raw, err := io.ReadAll(r.Body)
	if err != nil { // httpx replaces this response if the body exceeded a limit
		http.Error(w, "the body is truncated", http.StatusBadRequest)
		return
	}
	m, rejected := g.admit(r.RemoteAddr, raw)
	if rejected == nil {
		rejected = g.execute(r.Context(), r.RemoteAddr, m, w)
	}
	if rejected != nil {
		g.writeRejection(w, m, rejected)
	}
}

// bodyRule returns the size limit and the memory cost of a request. The gate encodes it again for go-ethereum.
func (g *gate) bodyRule(*http.Request) httpx.BodyRule {
	return httpx.BodyRule{Limit: int64(g.limits.RequestBytes), Copies: 2 * httpx.JSONCopies}
}

// rejectBody implements httpx.Rejecter.
func (g *gate) rejectBody(w http.ResponseWriter, _ *http.Request, status int, err error) {
	r := exceeded("request_bytes", "request too large: the limit is %d bytes", g.limits.RequestBytes)
	if errors.Is(err, httpx.ErrBusy) {
		r = exceeded("concurrent", "%v", err)
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	g.writeRejection(w, message{}, r)
}

func (g *gate) writeRejection(w http.ResponseWriter, m message, r *rejection) {
	if r.retry {
		w.Header().Set("Retry-After", "1")
		w.WriteHeader(http.StatusTooManyRequests)
	}
	_, _ = w.Write(m.errorResponse(g.metrics.count(r))) // a client that has disconnected needs no response
}

func (g *gate) tooManyRequests() *rejection {
	r := exceeded("concurrent", "too many concurrent requests: the limit is %d per client", g.limits.Concurrent)
	r.retry = true
	return r
}

// admit parses a message and charges each call to the client's rate limit. An invalid message counts as one call.
func (g *gate) admit(remote string, raw []byte) (message, *rejection) {
	m, rejected := parseMessage(raw, g.limits.Batch)
	client, now := httpx.ClientOf(remote), g.now()
	for range max(1, len(m.calls)) {
		if !g.rates.Allow(client, now) {
			rejected = exceeded("rate_per_second", "rate limit exceeded: the limit is %g calls per second",
				g.limits.RatePerSec)
			rejected.retry = true
			return m, rejected
		}
	}
	for i, c := range m.calls {
		if namespace, _, _ := strings.Cut(c.Method, "_"); c.Method != "" && !slices.Contains(g.namespaces, namespace) {
			// Rename a method of a disabled namespace. go-ethereum then reports it as unknown, and still executes the
			// rest of a batch.
			m.calls[i].Method = "(disabled) " + c.Method
		}
	}
	g.metrics.calls.Add(float64(len(m.calls)))
	return m, rejected
}

// execute runs the calls in a message, and writes the response to out in one Write. It writes nothing if it returns a
// rejection.
func (g *gate) execute(ctx context.Context, remote string, m message, out io.Writer) *rejection {
	limited, cancel := context.WithTimeout(ctx, g.limits.Timeout)
	defer cancel()
	serve, response, start := g.serve, newBoundedResponse(g.limits.ResponseBytes), g.now()
	if g.barrier != nil {
		serve = g.serveInTurn
	}
	if err := serve(limited, remote, m, response); err != nil {
		return &rejection{code: codeInvalid, text: err.Error()}
	}
	g.metrics.seconds.Observe(g.now().Sub(start).Seconds())
	switch {
	case errors.Is(limited.Err(), context.DeadlineExceeded):
		return exceeded("timeout", "request timed out after %s", g.limits.Timeout)
	case response.overflow:
		return exceeded("response_bytes", "response too large: the limit is %d bytes", g.limits.ResponseBytes)
	case response.body.Len() == 0: // calls without an id have no response
		return nil
	}
	client, size := httpx.ClientOf(remote), int64(response.body.Len())
	if !g.unread.TryAcquire(client, size) {
		return g.tooManyRequests()
	}
	defer g.unread.Release(client, size)
	_, _ = out.Write(response.body.Bytes()) // a client that has disconnected needs no response
	return nil
}

// serve passes a message to go-ethereum.
func (g *gate) serve(ctx context.Context, remote string, m message, out *boundedResponse) error {
	//nolint:forbidigo // The request goes to a handler in this process.
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "/", bytes.NewReader(m.encode()))
	if err != nil {
		return err
	}
	request.RemoteAddr = remote
	request.Header.Set("Content-Type", "application/json")
	g.rpc.ServeHTTP(out, request)
	return nil
}

// boundedResponse is an http.ResponseWriter that stores a body of at most limit bytes.
type boundedResponse struct {
	header   http.Header
	body     bytes.Buffer
	limit    int
	overflow bool
}

func newBoundedResponse(limit int) *boundedResponse {
	return &boundedResponse{header: http.Header{}, limit: limit}
}

func (b *boundedResponse) add(parts ...[]byte) {
	for _, part := range parts {
		_, _ = b.Write(part) // cannot fail
	}
}

// Header returns headers that are never sent.
func (b *boundedResponse) Header() http.Header { return b.header }

// WriteHeader does nothing, because JSON-RPC reports errors in the body.
func (*boundedResponse) WriteHeader(int) {}

// Write appends to the body, or records that it is too large.
func (b *boundedResponse) Write(p []byte) (int, error) {
	if b.body.Len()+len(p) > b.limit {
		b.overflow = true
		return len(p), nil
	}
	return b.body.Write(p)
}
