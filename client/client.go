package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/failover"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// Client sends requests to one or more nodes, and fails over between them. Create one with New. It is safe for
// concurrent use.
type Client struct {
	reservation   Reservation // nil if all submissions are free
	urls          []nodeURL
	group         *failover.Group[nodeURL]
	http          *http.Client  // nil for the default
	timeout       time.Duration // limit for one request to one node
	retryInterval time.Duration // initial retry interval
	idle          time.Duration // a stream without data or heartbeats for this long is closed
	notice        func(error)
	decrypt       bool     // whether Follow delivers plaintexts
	blobs         bool     // whether Follow delivers the transactions of blobs
	verdicts      sync.Map // the last verdict of isStale for each nodeURL

	beaconSearches sync.Map // the beaconProgress of each unfinished beaconQuery

	accepted, failed atomic.Uint64 // the results of submissions
	padded           atomic.Bool   // whether the client has verified a block with types.FlagPadded

	mu       sync.Mutex // guards switched
	switched time.Time  // when ReportOverdue last changed the order of the nodes
}

// Option configures a Client.
type Option func(*Client)

// WithHTTP sets the HTTP client. Its Timeout does not apply to streams. Unless it has a CheckRedirect function, it only
// follows redirects within one server.
func WithHTTP(h *http.Client) Option { return func(c *Client) { c.http = h } }

// WithPause sets the retry interval, which defaults to 250 ms. Polling uses it as is. Streams double it after each
// failed round of all nodes, up to 20 times the initial value.
func WithPause(d time.Duration) Option { return func(c *Client) { c.retryInterval = d } }

// WithTimeout sets the timeout for one request to one node. The default is 10 seconds. It does not apply to streams.
// For Payloads and Parts, it starts again after each 512 KiB of a response.
func WithTimeout(d time.Duration) Option { return func(c *Client) { c.timeout = d } }

// WithNotice sets a callback for stream problems. It is called once for each distinct failure that causes a retry or a
// failover, and once when the stream resumes.
func WithNotice(f func(error)) Option { return func(c *Client) { c.notice = f } }

// WithDecryption makes Follow deliver plaintexts in place of encrypted transactions, like FollowDecrypted. All readers
// of a namespace must make the same choice, or they get different transactions. This feature is experimental.
func WithDecryption() Option { return func(c *Client) { c.decrypt = true } }

// New returns a client for the nodes at the given base URLs, such as "https://node.example". It returns an error if the
// list is empty or a URL is not an HTTP or HTTPS URL. It does not contact the nodes. A URL may end in /v0, and may
// have credentials in its user info, path or query. Errors only show its scheme and host.
func New(urls []string, opts ...Option) (*Client, error) {
	c := &Client{timeout: 10 * time.Second, retryInterval: 250 * time.Millisecond, idle: time.Minute,
		notice: func(error) {}}
	for i, u := range urls {
		if _, err := httpx.Parse(u); err != nil {
			return nil, fmt.Errorf("invalid node URL at position %d: %w", i+1, err)
		}
		c.urls = append(c.urls, nodeURL(httpx.NodeBase(u)))
	}
	if len(c.urls) == 0 {
		return nil, errors.New("no node URL was given")
	}
	c.group = failover.Of(failover.Options{Skip: slowNodeDelay}, c.urls, nil)
	for _, o := range opts {
		o(c)
	}
	return c, nil
}

// Error is an error response from a node. Answer.Reason is the machine-readable cause.
type Error struct {
	URL    string // The node's URL without its user info, path and query.
	Status int
	Answer schema.Error
}

// Error returns the node's URL, the message, the reason code and the hint.
func (e *Error) Error() string {
	return fmt.Sprintf("%s: %s (%s): %s", e.URL, e.Answer.Error, e.Answer.Reason, e.Answer.Hint)
}

// newError returns the error for a node's response. It removes credentials that a proxy may have echoed.
func newError(base nodeURL, status int, answer schema.Error) *Error {
	answer.Error, answer.Hint = httpx.Scrub(answer.Error, string(base)), httpx.Scrub(answer.Hint, string(base))
	return &Error{URL: base.String(), Status: status, Answer: answer}
}

// maxResponseBytes limits the size of a response. It fits the largest payload in base64, with some margin.
const maxResponseBytes = 192 << 20

// Submit sends a transaction to a node and returns its hash. The hash is computed locally and compared with the node's.
// It is safe to submit again, because a transaction that the node already knows counts as submitted. Success only means
// that the node accepted the transaction. Use FinalByProof to wait until it is final.
//
// If the client has several nodes, Submit prefers those with a block of the last 30 seconds. See also
// WithReservation and Resubmit.
func (c *Client) Submit(ctx context.Context, namespace types.NamespaceID, data []byte) (types.Hash, error) {
	hash, submit, err := c.newSubmission(payload.Transaction{Namespace: namespace, Data: data})
	if err != nil {
		return hash, err
	}
	return hash, c.tryTransaction(ctx, hash, data, submit)
}

// newSubmission returns a transaction's hash, and a function that sends it to one node. The function is safe for
// concurrent use.
func (c *Client) newSubmission(tx payload.Transaction) (types.Hash, submission, error) {
	body, err := json.Marshal(schema.NewTransaction(tx))
	if err != nil {
		return types.Hash{}, nil, err
	}
	want := tx.Hash()
	return want, func(ctx context.Context, base nodeURL, header http.Header) error {
		ctx, cancel := context.WithTimeout(ctx, c.timeout)
		defer cancel()
		var got schema.TxHash
		request := httpx.Request{Method: http.MethodPost, Path: "/v0/submit/submit", Header: header, JSON: body}
		err := c.exchange(ctx, base, request, io.Discard, &got)
		var known *Error
		if errors.As(err, &known) && (known.Answer.Reason == string(mempool.Duplicate) ||
			known.Answer.Reason == string(mempool.Decided)) {
			got, err = schema.TxHash(want), nil
		}
		if err == nil && types.Hash(got) != want {
			return fmt.Errorf("%s: node returned transaction hash %s, want %s", base, got, schema.TxHash(want))
		}
		return err
	}, nil
}

// Height returns the height of the latest finalized block, as reported by a node.
func (c *Client) Height(ctx context.Context) (types.Height, error) {
	var h types.Height
	return h, c.Get(ctx, "/v0/status/block-height", &h)
}

// Header returns the header at height h without verifying it. For a verified header, pass the result of Finality to
// Verifier.Finality.
func (c *Client) Header(ctx context.Context, h types.Height) (*schema.Header, error) {
	out := &schema.Header{}
	return out, c.Get(ctx, fmt.Sprintf("/v0/availability/header/%d", h), out)
}

// Block returns the consensus block at height h without verifying it. The block includes its certificates and, if it
// pays a fee, the builder's signature.
func (c *Client) Block(ctx context.Context, h types.Height) (*types.Block, error) {
	var leaf schema.Leaf
	if err := c.Get(ctx, fmt.Sprintf("/v0/availability/leaf/%d", h), &leaf); err != nil {
		return nil, err
	}
	return types.DecodeBlock(leaf.Bytes)
}

// Finality fetches the finality proof for the block at height h. Check it with Verifier.Finality.
func (c *Client) Finality(ctx context.Context, h types.Height) (*schema.Finality, error) {
	out := &schema.Finality{}
	return out, c.Get(ctx, fmt.Sprintf("/v0/checkpoint/%d", h), out)
}

// Ancestry fetches a Merkle proof that the block at height h is an ancestor of the block at height anchor, in the form
// that LightClient.verifyBlock on L1 needs. It does not verify the proof.
func (c *Client) Ancestry(ctx context.Context, h, anchor types.Height) (*schema.Ancestry, error) {
	out := &schema.Ancestry{}
	return out, c.Get(ctx, fmt.Sprintf("/v0/checkpoint/%d/below/%d", h, anchor), out)
}

// Latest fetches the most recent finality proof. Check it with Verifier.Finality.
func (c *Client) Latest(ctx context.Context) (*schema.Finality, error) {
	out := &schema.Finality{}
	return out, c.Get(ctx, "/v0/checkpoint/latest", out)
}

// NamespaceBlock fetches the transactions of namespace ns at height h and their proof, without verifying them. Verified
// fetches and verifies them.
func (c *Client) NamespaceBlock(ctx context.Context, h types.Height,
	ns types.NamespaceID) (*schema.NamespaceData, error) {
	out := &schema.NamespaceData{}
	return out, c.Get(ctx, fmt.Sprintf("/v0/availability/block/%d/namespace/%d", h, ns), out)
}

// Transaction looks up a finalized transaction and its position by hash. The result is not verified.
func (c *Client) Transaction(ctx context.Context, hash types.Hash) (*schema.TransactionData, error) {
	out := &schema.TransactionData{}
	return out, c.Get(ctx, "/v0/availability/transaction/hash/"+schema.TxHash(hash).String(), out)
}

// Has reports whether the chain contains the transaction, according to a node. The result is not verified.
func (c *Client) Has(ctx context.Context, hash types.Hash) (bool, error) {
	err := c.Get(ctx, "/v0/availability/transaction/hash/"+schema.TxHash(hash).String()+"/noproof",
		&schema.TransactionData{})
	var apiErr *Error
	if !errors.As(err, &apiErr) {
		return err == nil, err
	}
	switch apiErr.Status {
	case http.StatusNotFound:
		return false, nil
	case http.StatusGone: // its payload was pruned
		return true, nil
	default:
		return false, err
	}
}

// Payload returns the complete payload at height h without verifying it.
func (c *Client) Payload(ctx context.Context, h types.Height) (*schema.PayloadData, error) {
	out := &schema.PayloadData{}
	return out, c.Get(ctx, fmt.Sprintf("/v0/availability/payload/%d", h), out)
}

// StakeTable returns the stake table of epoch e, as reported by a node. Compare its commitment with L1 before you trust
// it.
func (c *Client) StakeTable(ctx context.Context, e types.Epoch) (*schema.StakeTable, error) {
	out := &schema.StakeTable{}
	return out, c.Get(ctx, fmt.Sprintf("/v0/node/stake-table/%d", e), out)
}

// Status returns a node's status report.
func (c *Client) Status(ctx context.Context) (*schema.Status, error) {
	out := &schema.Status{}
	return out, c.Get(ctx, "/v0/status", out)
}

// Get sends a GET request for path to one node after another, and decodes the first successful JSON response into out.
func (c *Client) Get(ctx context.Context, path string, out any) error {
	return c.tryNodes(ctx, func(ctx context.Context, base nodeURL) error {
		return c.do(ctx, http.MethodGet, base, path, nil, out)
	})
}

func (c *Client) do(ctx context.Context, method string, base nodeURL, path string, body []byte, out any) error {
	ctx, cancel := context.WithTimeout(ctx, c.timeout)
	defer cancel()
	return c.exchange(ctx, base, httpx.Request{Method: method, Path: path, JSON: body}, io.Discard, out)
}

// exchange sends a request, and decodes the response into out. It also writes the response to received as it arrives.
func (c *Client) exchange(ctx context.Context, base nodeURL, request httpx.Request, received io.Writer, out any) error {
	path := request.Path
	response, err := c.open(ctx, base, request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	b, err := httpx.ReadAll(io.TeeReader(response.Body, received), maxResponseBytes)
	if err != nil {
		return fmt.Errorf("%s%s: read response: %w", base, path, err)
	}
	if err := json.Unmarshal(b, out); err != nil {
		return fmt.Errorf("%s%s: invalid response: %w; check that this is the URL of an Espresso node", base, path, err)
	}
	return nil
}

// open sends a request and returns the response if its status is 200. Any other status results in an *Error.
func (c *Client) open(ctx context.Context, base nodeURL, request httpx.Request) (*http.Response, error) {
	request.URL = string(base)
	if request.JSON != nil {
		// A nil header is not sent, but it lets net/http retry if an idle connection was closed. That is safe, because
		// submitting a transaction is idempotent.
		header := http.Header{"Idempotency-Key": nil}
		maps.Copy(header, request.Header)
		request.Header = header
	}
	response, err := httpx.Open(ctx, c.http, request)
	if err != nil {
		return nil, fmt.Errorf("request to %s failed: %w", base, err)
	}
	if response.StatusCode == http.StatusOK {
		return response, nil
	}
	defer func() { _ = response.Body.Close() }()
	var answer schema.Error
	b, err := httpx.ReadAll(response.Body, 64<<10)
	if err != nil || json.Unmarshal(b, &answer) != nil || answer.Reason == "" {
		answer = schema.Error{Error: response.Status, Reason: reasonUnknown,
			Hint: "Is this the URL of an Espresso node?"}
	}
	return nil, newError(base, response.StatusCode, answer)
}
