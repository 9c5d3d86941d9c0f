package ethrpc

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"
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
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, w.url, bytes.NewReader(body))
	if err != nil {
		return nil, errors.New("the endpoint's URL is invalid")
	}
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("Accept", "application/json")
	response, err := w.client.Do(request)
	if err != nil {
		var outer *url.Error // A url.Error contains the full URL, including secrets.
		if errors.As(err, &outer) {
			err = outer.Err
		}
		return nil, err
	}
	defer func() { _ = response.Body.Close() }() // An error on close does not affect the response.
	raw, err := io.ReadAll(io.LimitReader(response.Body, maxResponseBytes+1))
	if err != nil {
		return nil, fmt.Errorf("read the response: %w", err)
	}
	return parseResponse(response, raw), nil
}

func parseResponse(response *http.Response, raw []byte) *answer {
	a := &answer{status: response.StatusCode, after: retryAfter(response.Header)}
	if len(raw) > maxResponseBytes {
		a.status, a.message = http.StatusRequestEntityTooLarge, fmt.Sprintf("the response exceeds %d bytes",
			maxResponseBytes)
		return a
	}
	replies, err := decodeReplies(raw)
	if err != nil {
		a.message = fmt.Sprintf("invalid JSON-RPC response with status %s: %s", response.Status, excerpt(raw))
		return a
	}
	a.replies = replies
	return a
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
