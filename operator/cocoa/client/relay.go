package client

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/operator/cocoa/wire"
)

// relay holds the session and the backoff state for one relay.
type relay struct {
	url   string
	cfg   *Config
	http  *http.Client
	login chan struct{} // one token, held while logging in

	streamFailed atomic.Bool // set from a failure of the push stream until it is open again

	mu       sync.Mutex // guards the fields below
	token    string
	ends     time.Time
	retryAt  time.Time // end of the current backoff
	failures int       // recent failures, which determine the backoff
	failedAt time.Time // time of the last failure
}

func (r *relay) inBackoff(now time.Time) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return now.Before(r.retryAt)
}

// startBackoff starts a relay's backoff, which doubles if the previous failure was recent. A success does not reset it,
// because a dishonest relay could alternate valid and invalid responses.
func (r *relay) startBackoff(err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := r.cfg.Now()
	if now.Before(r.retryAt) { // concurrent failures count once
		return
	}
	if now.Sub(r.failedAt) > 2*r.cfg.RestTo {
		r.failures = 0
	}
	delay := backoff.Delay(r.cfg.Rest, r.cfg.RestTo, r.failures)
	r.failures++
	r.retryAt, r.failedAt = now.Add(delay), now
	r.cfg.Log.Debug().Err(err).Str("relay", httpx.Redact(r.url)).Dur("rest", delay).Msg(
		"the relay that distributes payloads failed; waiting before the next attempt")
}

// backOffIfAtFault starts the backoff if err is the relay's fault. Canceled requests and missing data are not.
func (r *relay) backOffIfAtFault(ctx context.Context, err error) {
	var ref *responseError
	switch {
	case err == nil:
	case errors.Is(err, ErrMismatch):
		r.startBackoff(err)
	case errors.Is(err, ErrNotFound), errors.Is(err, errObserver), errors.Is(ctx.Err(), context.Canceled):
	case errors.As(err, &ref) && ref.status < 500 && ref.status != http.StatusTooManyRequests:
		// The relay works and has rejected the request itself, so a backoff would not help.
	default:
		r.startBackoff(err)
	}
}

// responseError is an error response from a relay.
type responseError struct {
	status int
	wire.Refusal
}

func (r *responseError) Error() string {
	return fmt.Sprintf("the relay rejected the request: status %d, %.40q: %.200q", r.status, r.Reason, r.Detail)
}

// Is makes every responseError match ErrRefused.
func (r *responseError) Is(target error) bool { return target == ErrRefused }

// request describes one HTTP request to a relay.
type request struct {
	method, path string
	body         func() io.Reader // nil for no body
	size         int64            // length of the body
	session      bool             // the request requires a session
}

// send performs a request, and returns the response if its status is in want. The caller must close the body. If the
// session has expired, send logs in again once.
func (r *relay) send(ctx context.Context, q request, want ...int) (*http.Response, error) {
	for try := 0; ; try++ {
		token, err := r.session(ctx, q.session)
		if err != nil {
			return nil, err
		}
		hr := httpx.Request{Method: q.method, URL: r.url, Path: q.path, Stream: q.path == wire.PathStream}
		if q.body != nil {
			hr.Body, hr.Length, hr.Rewind = q.body(), q.size, q.body
		}
		if token != "" {
			hr.Header = http.Header{"Authorization": {"Bearer " + token}}
		}
		response, err := httpx.Open(ctx, r.http, hr)
		if err != nil {
			return nil, fmt.Errorf("request to relay: %w", err)
		}
		for _, status := range want {
			if response.StatusCode == status {
				return response, nil
			}
		}
		err = r.readError(response)
		if response.StatusCode != http.StatusUnauthorized || !q.session || try > 0 {
			return nil, err
		}
		r.dropToken(token)
	}
}

// readError converts an error response into an error, and closes its body.
func (r *relay) readError(response *http.Response) error {
	ref := &responseError{status: response.StatusCode}
	if err := wire.ReadJSON(response.Body, &ref.Refusal); err != nil {
		ref.Detail = "the error response is unreadable"
	}
	ref.Detail = httpx.Scrub(ref.Detail, r.url)
	if err := response.Body.Close(); err != nil {
		return fmt.Errorf("close response: %w", err)
	}
	if response.StatusCode == http.StatusNotFound {
		return fmt.Errorf("%w: %s", ErrNotFound, ref.Detail)
	}
	return ref
}

// session returns the session token, and logs in if there is none and need is true. Other requests also send an
// existing token, so that the operator's higher rate limit applies.
func (r *relay) session(ctx context.Context, need bool) (string, error) {
	if token := r.current(); token != "" || !need {
		return token, nil
	}
	select {
	case r.login <- struct{}{}:
		defer func() { <-r.login }()
	case <-ctx.Done():
		return "", ctx.Err()
	}
	if token := r.current(); token != "" {
		return token, nil
	}
	s, err := r.logIn(ctx)
	if err != nil {
		return "", fmt.Errorf("log in at relay %s: %w", httpx.Redact(r.url), err)
	}
	life := time.Unix(int64(s.Expires), 0).Sub(r.cfg.Now())
	r.mu.Lock()
	defer r.mu.Unlock()
	r.token, r.ends = s.Token, r.cfg.Now().Add(life*4/5)
	return s.Token, nil
}

func (r *relay) current() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.token == "" || !r.cfg.Now().Before(r.ends) {
		return ""
	}
	return r.token
}

func (r *relay) dropToken(token string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.token == token {
		r.token = ""
	}
}

var errObserver = errors.New("this node is not in any stake table")

// logIn signs the relay's challenge and opens a session. The signature covers the configured URL, not one that the
// relay supplies, so the relay cannot use it to log in elsewhere.
func (r *relay) logIn(ctx context.Context) (*wire.Session, error) {
	if r.cfg.Self == nil || r.cfg.Signer == nil {
		return nil, errObserver
	}
	e, operator, ok := r.cfg.Self()
	if !ok {
		return nil, errObserver
	}
	ctx, cancel := context.WithTimeout(ctx, r.cfg.Patience)
	defer cancel()
	var c wire.Challenge
	if err := r.requestJSON(ctx, request{method: http.MethodGet, path: wire.PathChallenge}, &c); err != nil {
		return nil, err
	}
	if c.Relay != r.url {
		return nil, fmt.Errorf("%w: the relay reports its URL as %.200q; use that URL in this node's configuration, "+
			"or correct url in the relay's configuration", ErrMismatch, httpx.Scrub(c.Relay, r.url))
	}
	auth := wire.Auth(r.url, e, uint64(r.cfg.Now().Add(wire.ProofLife).Unix()), c.Challenge)
	sig, err := r.cfg.Signer.Sign(auth)
	if err != nil {
		return nil, fmt.Errorf("sign proof: %w", err)
	}
	body, err := json.Marshal(wire.Login{Operator: operator, Epoch: e, Expiry: auth.Expiry, Challenge: c.Challenge,
		Signature: sig})
	if err != nil {
		return nil, err
	}
	s := new(wire.Session)
	q := request{method: http.MethodPost, path: wire.PathSessions, body: func() io.Reader {
		return bytes.NewReader(body)
	}, size: int64(len(body))}
	if err := r.requestJSON(ctx, q, s); err != nil {
		return nil, err
	}
	if s.Token == "" || len(s.Token) > 256 {
		return nil, fmt.Errorf("%w: a token of %d characters", ErrMismatch, len(s.Token))
	}
	return s, nil
}

// requestJSON performs a login request, whose response is a small JSON value.
func (r *relay) requestJSON(ctx context.Context, q request, v any) error {
	response, err := r.send(ctx, q, http.StatusOK)
	if err != nil {
		return err
	}
	return errors.Join(wire.ReadJSON(response.Body, v), response.Body.Close())
}

// fetch downloads a response of at most limit bytes.
func (r *relay) fetch(ctx context.Context, path string, limit int64) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, r.cfg.timeout(limit))
	defer cancel()
	response, err := r.send(ctx, request{method: http.MethodGet, path: path}, http.StatusOK)
	if err != nil {
		return nil, err
	}
	b, err := readAll(response, limit)
	if cerr := response.Body.Close(); err == nil && cerr != nil {
		err = fmt.Errorf("close response: %w", cerr)
	}
	return b, err
}

// readAll reads a response body. It checks the declared length against limit before it allocates.
func readAll(response *http.Response, limit int64) ([]byte, error) {
	n := response.ContentLength
	if n < 0 || n > limit {
		return nil, fmt.Errorf("%w: response of %d bytes, limit %d", ErrMismatch, n, limit)
	}
	b := make([]byte, n)
	if _, err := io.ReadFull(response.Body, b); err != nil {
		return nil, fmt.Errorf("read response: %w", err)
	}
	return b, nil
}

func epochQuery(e uint64) string { return "?" + wire.ParamEpoch + "=" + strconv.FormatUint(e, 10) }
