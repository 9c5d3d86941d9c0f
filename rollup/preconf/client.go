package preconf

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// MaxMessage is the maximum size in bytes of a request, a response, or one line of a stream.
const MaxMessage = 2*(market.PreconfirmationHead+market.MaxBody) + 1024

// ErrUnavailable means that the preconfer cannot sign at the moment, regardless of the transaction.
var ErrUnavailable = errors.New("the preconfer is not available")

// Request is the body of POST /v0/preconfirm: one transaction, or the transactions of a tie.
type Request struct {
	Transactions []Transaction `json:"transactions"`
}

// Transaction is an Ethereum transaction for the rollup with the given namespace.
type Transaction struct {
	Namespace types.NamespaceID `json:"namespace"`
	Data      hexutil.Bytes     `json:"data"` // in the encoding of eth_sendRawTransaction
}

// Response has either the encoded preconfirmation, or the reason why there is none.
type Response struct {
	Preconfirmation hexutil.Bytes `json:"preconfirmation,omitempty"`
	Error           string        `json:"error,omitempty"`
}

// Client sends requests to preconfers. It is safe for concurrent use.
type Client struct {
	http         *http.Client
	allowPrivate bool
}

// NewClient returns a client. allowPrivate lets it connect to loopback and private addresses, as a devnet needs.
func NewClient(allowPrivate bool) *Client {
	options := httpx.ClientOptions{CheckRedirect: httpx.NoRedirects, DialTimeout: 3 * time.Second, Direct: true,
		NoCompression: true, IdleConns: 64}
	if !allowPrivate {
		options.CheckAddress = checkDialed
	}
	return &Client{http: httpx.NewClient(options), allowPrivate: allowPrivate}
}

// Close closes the idle connections.
func (c *Client) Close() { c.http.CloseIdleConnections() }

// Preconfirm requests a preconfirmation of exactly these transactions from the preconfer at a URL.
func (c *Client) Preconfirm(ctx context.Context, url string,
	txs []payload.Transaction) (*market.Preconfirmation, error) {
	var request Request
	for _, tx := range txs {
		request.Transactions = append(request.Transactions, Transaction{tx.Namespace, tx.Data})
	}
	raw, err := json.Marshal(&request)
	if err != nil {
		return nil, fmt.Errorf("encode the request: %w", err)
	}
	body, err := c.open(ctx, httpx.Request{Method: http.MethodPost, URL: url, Path: "/v0/preconfirm", JSON: raw})
	if err != nil {
		return nil, err
	}
	defer func() { _ = body.Close() }() // the response has been read
	response, err := readResponse(body)
	if err != nil {
		return nil, err
	}
	p, err := market.DecodePreconfirmation(response.Preconfirmation)
	if err == nil && !bytes.Equal(p.Data, market.EncodeBody(txs)) {
		return nil, fmt.Errorf("%w: the preconfer returned a promise for other transactions", market.ErrMalformed)
	}
	return p, err
}

// Follow passes a round's preconfirmations to deliver as they are signed, starting with the number from. It returns nil
// when the preconfer ends the stream, and otherwise the first error.
func (c *Client) Follow(ctx context.Context, url string, round uint64, from uint32,
	deliver func(*market.Preconfirmation) error) error {
	path := fmt.Sprintf("/v0/rounds/%d?from=%d", round, from)
	body, err := c.open(ctx, httpx.Request{URL: url, Path: path, Stream: true})
	if err != nil {
		return err
	}
	defer func() { _ = body.Close() }() // nothing is written
	lines := bufio.NewScanner(body)
	lines.Buffer(nil, MaxMessage)
	for next := from; lines.Scan(); next++ {
		raw, err := hexutil.Decode(lines.Text())
		if err != nil {
			return fmt.Errorf("%w: %w", market.ErrMalformed, err)
		}
		p, err := market.DecodePreconfirmation(raw)
		if err == nil && (p.Round != round || p.Number != next) {
			err = fmt.Errorf("%w: expected number %d of round %d", market.ErrMalformed, next, round)
		}
		if err == nil {
			err = deliver(p)
		}
		if err != nil {
			return err
		}
	}
	if err := lines.Err(); err != nil {
		return fmt.Errorf("read the preconfer's stream: %w", err)
	}
	return nil
}

// open sends a request, and returns the body of a successful response.
func (c *Client) open(ctx context.Context, request httpx.Request) (io.ReadCloser, error) {
	if err := CheckURL(request.URL, c.allowPrivate); err != nil {
		return nil, err
	}
	response, err := httpx.Open(ctx, c.http, request)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
	if response.StatusCode == http.StatusOK {
		return response.Body, nil
	}
	defer func() { _ = response.Body.Close() }() // the response has been read
	failure, _ := readResponse(response.Body)    // the status is enough if there is no explanation
	if response.StatusCode == http.StatusUnprocessableEntity {
		return nil, fmt.Errorf("the preconfer rejected the transaction: %.300s", failure.Error)
	}
	return nil, fmt.Errorf("%w: status %d: %.300s", ErrUnavailable, response.StatusCode, failure.Error)
}

func readResponse(body io.Reader) (r Response, err error) {
	raw, err := io.ReadAll(io.LimitReader(body, MaxMessage))
	if err == nil {
		err = json.Unmarshal(raw, &r)
	}
	if err != nil {
		return Response{}, fmt.Errorf("%w: the response is not JSON of at most %d bytes: %w", market.ErrMalformed,
			MaxMessage, err)
	}
	return r, nil
}
