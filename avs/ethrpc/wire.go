package ethrpc

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/espresso-avs/espresso/internal/httpx"
)

// maxResponseBytes limits the size of one response. A batch of stake table entries uses about a tenth of it, and the
// receipts of a large block about a third.
const maxResponseBytes = 32 << 20

// wire sends calls to an endpoint once, without retries, and returns its response.
type wire interface {
	send(ctx context.Context, calls []call) (*answer, error)
	close()
}

// answer is an endpoint's response to one request, which may contain several calls.
type answer struct {
	status  int           // HTTP status code.
	replies []reply       // In any order, and possibly incomplete. Empty if the whole request was rejected.
	message string        // Describes the response if it is not valid JSON-RPC.
	after   time.Duration // Value of the Retry-After header, or zero if there is none.
}

// httpWire sends calls over HTTP or HTTPS.
type httpWire struct {
	url    string
	client *http.Client
}

func (w *httpWire) close() { w.client.CloseIdleConnections() }

func (w *httpWire) send(ctx context.Context, calls []call) (*answer, error) {
	body, err := encodeCalls(calls)
	if err != nil {
		return nil, fmt.Errorf("encode the request: %w", err)
	}
	request := httpx.Request{Method: http.MethodPost, URL: w.url, JSON: body,
		Header: http.Header{"Accept": {"application/json"}}}
	response, err := httpx.Fetch(ctx, w.client, request, maxResponseBytes)
	if errors.Is(err, httpx.ErrTooLarge) {
		return &answer{status: http.StatusRequestEntityTooLarge,
			message: fmt.Sprintf("the response exceeds %d bytes", maxResponseBytes)}, nil
	}
	if err != nil {
		return nil, httpx.Cause(err)
	}
	a := &answer{status: response.StatusCode, after: retryAfter(response.Header)}
	if a.replies, err = decodeReplies(response.Body); err != nil {
		// Scrub first, because the excerpt could end in the middle of a secret.
		text := excerpt([]byte(httpx.Scrub(string(response.Body), w.url)))
		a.replies, a.message = nil, fmt.Sprintf("invalid JSON-RPC response with status %s: %s", response.Status, text)
	}
	return a, nil
}

// retryAfter parses the Retry-After header, which is either a number of seconds or a date.
func retryAfter(h http.Header) time.Duration {
	text := strings.TrimSpace(h.Get("Retry-After"))
	if seconds, err := strconv.ParseUint(text, 10, 31); err == nil {
		return time.Duration(seconds) * time.Second
	}
	if at, err := http.ParseTime(text); err == nil {
		return max(time.Until(at), 0)
	}
	return 0
}
