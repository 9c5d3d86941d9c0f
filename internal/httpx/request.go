package httpx

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"strings"
	"time"
)

// DefaultTimeout limits a request that is not a stream, if neither its context nor its client does.
const DefaultTimeout = time.Minute

// ErrTooLarge means that a response exceeds the caller's limit.
var ErrTooLarge = errors.New("the response is too large")

// Request describes one HTTP request.
type Request struct {
	Method string // The default is GET.
	URL    string // The server's URL as it was configured, which may contain credentials.
	Path   string // The route and query to append. Errors show it.
	Header http.Header
	JSON   []byte           // An encoded JSON body.
	Body   io.Reader        // Any other body.
	Length int64            // The size of Body, if it is not a reader of package bytes or strings.
	Rewind func() io.Reader // Returns such a Body again, for a retry if an idle connection was closed.
	Stream bool             // Only the context limits the request. The caller must detect a stalled response.
}

// Response is a complete response.
type Response struct {
	StatusCode int
	Status     string // For example, "404 Not Found".
	Header     http.Header
	Body       []byte
}

// Fetch is like Open, but also reads the body. It returns ErrTooLarge if a successful response exceeds limit bytes. The
// body of any other response usually ends up in an error message, so it is scrubbed and cut off at the limit.
func Fetch(ctx context.Context, client *http.Client, r Request, limit int64) (*Response, error) {
	response, err := Open(ctx, client, r)
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }() // An error on close does not affect the response.
	out := &Response{StatusCode: response.StatusCode, Status: response.Status, Header: response.Header}
	if response.StatusCode/100 != 2 {
		out.Body = ErrorBody(response.Body, limit, r.URL)
	} else if out.Body, err = ReadAll(response.Body, limit); err != nil {
		return nil, fmt.Errorf("read the response of %s: %w", Redact(r.URL), ScrubError(err, r.URL))
	}
	return out, nil
}

// Open sends a request and returns the response, whatever its status. The caller must close the body. If there is no
// response, the error is a *url.Error without credentials. The client may be nil, or come from outside this package.
func Open(ctx context.Context, client *http.Client, r Request) (*http.Response, error) {
	request, err := r.build(ctx)
	if err != nil {
		return nil, err
	}
	agent := http.Client{Transport: SharedTransport}
	if client != nil {
		agent = *client
	}
	if agent.CheckRedirect == nil {
		agent.CheckRedirect = withinServer
	}
	if _, limited := ctx.Deadline(); r.Stream {
		agent.Timeout = 0
	} else if !limited && agent.Timeout == 0 {
		agent.Timeout = DefaultTimeout
	}
	response, err := agent.Do(request)
	if err != nil {
		return nil, &url.Error{Op: request.Method, URL: Redact(r.URL) + r.Path, Err: ScrubError(Cause(err), r.URL)}
	}
	// The server chooses the text after the code, and could echo the request in it.
	response.Status = strings.TrimSpace(fmt.Sprintf("%d %s", response.StatusCode, http.StatusText(response.StatusCode)))
	return response, nil
}

func (r Request) build(ctx context.Context) (*http.Request, error) {
	if _, err := Parse(r.URL); err != nil {
		return nil, fmt.Errorf("invalid URL: %w", err)
	}
	if r.JSON != nil {
		r.Body = bytes.NewReader(r.JSON)
	}
	request, err := http.NewRequestWithContext(ctx, r.Method, Join(r.URL, r.Path), r.Body)
	if err != nil {
		return nil, fmt.Errorf("invalid request: %w", ScrubError(Cause(err), r.URL))
	}
	if r.JSON != nil {
		request.Header.Set("Content-Type", "application/json")
	}
	if r.Length > 0 {
		request.ContentLength = r.Length
	}
	if r.Rewind != nil {
		request.GetBody = func() (io.ReadCloser, error) { return io.NopCloser(r.Rewind()), nil }
	}
	maps.Copy(request.Header, r.Header)
	return request, nil
}

// ReadAll reads a response body. It returns ErrTooLarge if the body exceeds limit bytes.
func ReadAll(body io.Reader, limit int64) ([]byte, error) {
	b, err := io.ReadAll(io.LimitReader(body, limit+1))
	if err != nil {
		return nil, err
	}
	if int64(len(b)) > limit {
		return nil, fmt.Errorf("%w: longer than %d bytes", ErrTooLarge, limit)
	}
	return b, nil
}

// ErrorBody returns up to limit bytes of an error response, without the credentials of the server's URL.
func ErrorBody(body io.Reader, limit int64, server string) []byte {
	// It reads beyond the limit, so that the cut cannot leave the start of a credential.
	b, _ := io.ReadAll(io.LimitReader(body, limit+2*int64(len(server)))) // The status already reports a failure.
	b = []byte(Scrub(string(b), server))
	return b[:min(int64(len(b)), limit)]
}
