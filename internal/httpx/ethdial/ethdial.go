// Package ethdial creates go-ethereum clients that follow the rules of package httpx. With go-ethereum's own dialers,
// requests have no timeout or size limit, follow any redirect, and quote the URL in errors.
package ethdial

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/internal/httpx"
)

// maxResponseBytes limits the size of one response.
const maxResponseBytes = 128 << 20

// Client is like RPC with the default timeout, but returns a typed client.
func Client(ctx context.Context, url string) (*ethclient.Client, error) {
	client, err := RPC(ctx, url, 0)
	if err != nil {
		return nil, err
	}
	return ethclient.NewClient(client), nil
}

// RPC returns a client for an http, https, ws or wss URL, or for the path of an IPC socket. The timeout limits each
// request to a URL. If it is zero, the request's deadline applies, or else httpx.DefaultTimeout. The client of a URL
// connects at its first request, and does not support subscriptions.
func RPC(ctx context.Context, url string, timeout time.Duration) (*rpc.Client, error) {
	if !strings.Contains(url, ":") {
		client, err := rpc.DialIPC(ctx, url)
		return client, httpx.ScrubError(err, url) // It may be a URL that lacks its scheme.
	}
	u, err := httpx.Parse(url, "http", "https", "ws", "wss")
	if err != nil {
		return nil, fmt.Errorf("invalid URL: %w", err)
	}
	options := httpx.ClientOptions{Timeout: timeout, Transport: httpx.SharedTransport}
	if secure, ok := strings.CutPrefix(u.Scheme, "ws"); ok {
		options.Transport = newSocketTransport(*u)
		u.Scheme = "http" + secure
		url = u.String()
	}
	return Over(ctx, url, forwarder{url, httpx.NewClient(options)})
}

// Over returns a client that passes its requests to the transport. The URL only names the server in errors.
func Over(ctx context.Context, url string, transport http.RoundTripper) (*rpc.Client, error) {
	scheme, host, _ := strings.Cut(httpx.Redact(url), "://")
	if host, _, _ = strings.Cut(host, "/"); scheme != "https" {
		scheme = "http"
	}
	client := httpx.NewClient(httpx.ClientOptions{Transport: transport, CheckRedirect: httpx.NoRedirects})
	return rpc.DialOptions(ctx, scheme+"://"+host, rpc.WithHTTPClient(client))
}

// forwarder sends requests to a URL that go-ethereum never sees, and therefore cannot print.
type forwarder struct {
	url    string
	client *http.Client
}

// RoundTrip implements http.RoundTripper.
func (f forwarder) RoundTrip(r *http.Request) (*http.Response, error) {
	defer func() { _ = r.Body.Close() }() // The body is an in-memory buffer.
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, err
	}
	request := httpx.Request{Method: r.Method, URL: f.url, Header: r.Header, JSON: body}
	response, err := httpx.Fetch(r.Context(), f.client, request, maxResponseBytes)
	if err != nil {
		return nil, httpx.Cause(err)
	}
	return &http.Response{StatusCode: response.StatusCode, Status: response.Status, Header: http.Header{},
		Body: io.NopCloser(bytes.NewReader(f.scrubMessages(response.Body)))}, nil
}

// scrubMessages removes credentials from the error messages of a JSON-RPC response or batch.
func (f forwarder) scrubMessages(body []byte) []byte {
	if !bytes.Contains(body, []byte(`"error"`)) {
		return body
	}
	replies := make([]struct {
		Error struct{ Message json.RawMessage }
	}, 1)
	if json.Unmarshal(body, &replies[0]) != nil && json.Unmarshal(body, &replies) != nil {
		return body
	}
	var pairs []string
	for _, reply := range replies {
		if message := string(reply.Error.Message); message != "" {
			pairs = append(pairs, message, httpx.Scrub(message, f.url))
		}
	}
	return []byte(strings.NewReplacer(pairs...).Replace(string(body)))
}
