package ethrpc

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/internal/httpx/ethdial"
)

// Default values for the zero fields of Options.
const (
	DefaultTimeout  = 10 * time.Second
	DefaultPatience = time.Minute
)

// Options configures an Endpoint.
type Options struct {
	Timeout   time.Duration     // Timeout of one request, including its response. The default is DefaultTimeout.
	Patience  time.Duration     // Total time that a call may wait for rate limits. The default is DefaultPatience.
	Transport http.RoundTripper // Transport for http and https URLs. If nil, the endpoint creates its own.
	// ChainID is optional. If it is set, every request fails while the endpoint serves a different chain.
	ChainID uint64
}

func (o Options) withDefaults() Options {
	if o.Timeout == 0 {
		o.Timeout = DefaultTimeout
	}
	if o.Patience == 0 {
		o.Patience = DefaultPatience
	}
	return o
}

// Endpoint is a connection to one RPC provider. It tracks the provider's rate limit and request size limits.
type Endpoint struct {
	name    string
	options Options
	url     string
	wire    wire
	limiter *limiter
	items   sizeLimit // Maximum number of calls in a batch.
	blocks  sizeLimit // Maximum number of blocks in a log range.
	client  *rpc.Client
	// chainChecked is when the endpoint last confirmed Options.ChainID. It is nil after a failure.
	chainChecked atomic.Pointer[time.Time]
}

// New returns an Endpoint for an http, https, ws or wss URL. It does not connect until the first request.
func New(url string, o Options) (*Endpoint, error) {
	e := &Endpoint{name: Redact(url), options: o.withDefaults(), url: url, limiter: newLimiter()}
	if strings.HasPrefix(url, "ws") {
		e.wire = &socketWire{url: url}
	} else {
		e.wire = &httpWire{url: url, client: httpx.NewClient(httpx.ClientOptions{Transport: o.Transport})}
	}
	var err error
	e.client, err = newClient(e.name, e)
	return e, err
}

// Name returns the endpoint's URL with its secrets removed.
func (e *Endpoint) Name() string { return e.name }

// RPC returns a go-ethereum client that handles the provider's limits. It can be passed to ethclient.NewClient. The
// client is valid for the lifetime of the endpoint, and closing it has no effect.
func (e *Endpoint) RPC() *rpc.Client { return e.client }

// Close releases the endpoint's connections. A later request opens a new connection.
func (e *Endpoint) Close() { e.wire.close() }

// executor executes JSON-RPC calls and returns one reply per call, in the same order. maxWait is the total time that it
// may wait for rate limits.
type executor interface {
	answer(ctx context.Context, calls []call, maxWait time.Duration) ([]reply, error)
	maxWait() time.Duration
}

func (e *Endpoint) maxWait() time.Duration { return e.options.Patience }

func (e *Endpoint) answer(ctx context.Context, calls []call, maxWait time.Duration) ([]reply, error) {
	if err := e.checkChain(ctx, maxWait); err != nil {
		return nil, err
	}
	if len(calls) == 1 && calls[0].Method == "eth_getLogs" {
		r, err := e.logs(ctx, calls[0], maxWait)
		return []reply{r}, err
	}
	return e.run(ctx, calls, maxWait)
}

func (e *Endpoint) scrub(text string) string { return httpx.Scrub(text, e.url) }

// chainCheckInterval is how often the chain ID is checked again, because a proxy can switch to another node.
const chainCheckInterval = time.Minute

// checkChain returns an error if the endpoint does not serve the chain in its options.
func (e *Endpoint) checkChain(ctx context.Context, maxWait time.Duration) error {
	if at := e.chainChecked.Load(); e.options.ChainID == 0 || at != nil && time.Since(*at) < chainCheckInterval {
		return nil
	}
	var id hexutil.Uint64
	if err := e.read(ctx, &id, "eth_chainId", "[]", maxWait); err != nil {
		return err
	}
	if uint64(id) != e.options.ChainID {
		return fmt.Errorf("the endpoint serves chain %d, not %d: use an RPC for the right chain", id, e.options.ChainID)
	}
	e.chainChecked.Store(new(time.Now()))
	return nil
}

// read makes one call with encoded parameters, and decodes its result into out.
func (e *Endpoint) read(ctx context.Context, out any, method, params string, maxWait time.Duration) error {
	c := call{Version: "2.0", ID: json.RawMessage("1"), Method: method, Params: json.RawMessage(params)}
	replies, err := e.run(ctx, []call{c}, maxWait)
	if err != nil {
		return err
	}
	if replies[0].Error != nil {
		return replies[0].Error
	}
	return json.Unmarshal(replies[0].Result, out)
}

// transport is an http.RoundTripper that passes the requests of a go-ethereum client to an executor.
type transport struct{ to executor }

// newClient returns a go-ethereum client whose requests go to an executor. The host in name appears in its errors.
func newClient(name string, to executor) (*rpc.Client, error) {
	now := context.Background() //nolint:forbidigo // no connection is opened here
	client, err := ethdial.Over(now, name, transport{to})
	if err != nil {
		return nil, fmt.Errorf("create a client for %s: %w", name, err)
	}
	return client, nil
}

// RoundTrip implements http.RoundTripper for JSON-RPC.
func (t transport) RoundTrip(request *http.Request) (*http.Response, error) {
	defer func() { _ = request.Body.Close() }() // The body is an in-memory buffer.
	body, err := io.ReadAll(request.Body)
	if err != nil {
		return nil, fmt.Errorf("read the request: %w", err)
	}
	calls, batch, err := decodeCalls(body)
	if err != nil {
		return nil, fmt.Errorf("read the request: %w", err)
	}
	replies, err := t.to.answer(request.Context(), calls, t.to.maxWait())
	if err != nil {
		return nil, err
	}
	for i := range replies {
		replies[i].Version, replies[i].ID = "2.0", calls[i].ID
	}
	var out []byte
	if batch {
		out, err = json.Marshal(replies)
	} else {
		out, err = json.Marshal(replies[0])
	}
	if err != nil {
		return nil, fmt.Errorf("encode the response: %w", err)
	}
	return &http.Response{
		Status: "200 OK", StatusCode: http.StatusOK, Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1,
		Header: http.Header{"Content-Type": {"application/json"}},
		Body:   io.NopCloser(bytes.NewReader(out)), ContentLength: int64(len(out)),
		Request: request, //nolint:forbidigo // This is a field, not the type.
	}, nil
}
