package ethrpc

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"syscall"
	"time"

	"github.com/espresso-avs/espresso/internal/clock"
)

// maxGatewayRetries is how many times in a row a request is retried after a gateway failure.
const maxGatewayRetries = 2

// request tracks a list of calls until one endpoint has replied to all of them.
type request struct {
	*Endpoint
	calls      []call
	replies    []reply
	unanswered []int // Indexes of the calls that have no reply yet.
	size       int   // Number of calls in the next batch.
	halved     bool  // Whether a larger batch has just been rejected.
	limited    int   // Number of consecutive rate limit responses.
	failures   int   // Number of consecutive gateway failures.
	maxWait    time.Duration
}

// run returns a reply for every call. It sends the calls in the largest batches that the endpoint accepts.
func (e *Endpoint) run(ctx context.Context, calls []call, maxWait time.Duration) ([]reply, error) {
	r := &request{Endpoint: e, calls: calls, replies: make([]reply, len(calls)), maxWait: maxWait}
	for i := range calls {
		r.unanswered = append(r.unanswered, i)
	}
	r.size = int(e.items.largestOf(uint64(len(calls))))
	for len(r.unanswered) > 0 {
		if err := r.step(ctx); err != nil {
			return nil, err
		}
	}
	return r.replies, nil
}

// step sends one batch and stores its replies. If the batch fails, step prepares a retry or returns an error.
func (r *request) step(ctx context.Context) error {
	part := slices.Clone(r.unanswered[:min(r.size, len(r.unanswered))])
	leave, err := r.limiter.wait(ctx, &r.maxWait)
	if err != nil {
		return err
	}
	sent := time.Now()
	a, err := r.post(ctx, part)
	leave()
	if err != nil {
		r.chainChecked.Store(nil)
		return r.retryOrFail(ctx, err)
	}
	left, limit := r.keepReplies(part, a)
	r.unanswered = append(left, r.unanswered[len(part):]...)
	switch {
	case limit != "":
		r.limiter.recordRateLimit(sent, r.scrub(limit), a.after)
		if r.limited++; r.limited%2 == 0 { // The provider may count each call in a batch toward its rate limit.
			r.halve(len(part))
		}
		return nil
	case len(left) == 0:
		r.limiter.recordSuccess()
		r.items.accepted(uint64(len(part)), r.halved)
		r.halved, r.limited, r.failures = false, 0, 0
		return nil
	case len(left) < len(part):
		return nil
	case a.status >= http.StatusInternalServerError:
		return r.retryOrFail(ctx, errors.New(r.scrub(a.message)))
	case len(part) > 1 && !a.isFinal():
		r.halve(len(part))
		return nil
	case a.message != "":
		return errors.New(r.scrub(a.message))
	default:
		return fmt.Errorf("the response is truncated: no reply to %s", r.calls[part[0]].Method)
	}
}

func (r *request) halve(n int) {
	if n > 1 {
		r.size, r.halved = n/2, true
	}
}

// post sends a batch once. The errors that it returns contain no secrets.
func (r *request) post(ctx context.Context, part []int) (*answer, error) {
	calls := make([]call, len(part))
	for i, k := range part {
		calls[i] = r.calls[k]
	}
	short, cancel := context.WithTimeout(ctx, r.options.Timeout)
	defer cancel()
	a, err := r.wire.send(short, calls)
	switch {
	case err == nil:
		return a, nil
	case errors.Is(ctx.Err(), context.Canceled):
		return nil, context.Canceled
	case errors.Is(err, context.DeadlineExceeded) || short.Err() != nil:
		return nil, fmt.Errorf("request timed out: %w", context.DeadlineExceeded)
	default:
		return nil, &wireError{text: r.scrub(err.Error()), cause: err}
	}
}

// wireError is a connection error whose message has been scrubbed of secrets. It only unwraps to a syscall.Errno,
// because other causes may contain the URL.
type wireError struct {
	text  string
	cause error
}

func (e *wireError) Error() string { return e.text }

func (e *wireError) Unwrap() error {
	var system syscall.Errno
	if errors.As(e.cause, &system) {
		return system
	}
	return nil
}

// isConnectionLost reports whether the connection broke during the request, as it does when a load balancer restarts.
func (e *wireError) isConnectionLost() bool {
	return errors.Is(e.cause, io.EOF) || errors.Is(e.cause, io.ErrUnexpectedEOF) ||
		errors.Is(e.cause, syscall.ECONNRESET)
}

// retryOrFail waits briefly and returns nil if the request should be retried. Otherwise, it returns err.
func (r *request) retryOrFail(ctx context.Context, err error) error {
	var connection *wireError
	if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) ||
		r.failures >= maxGatewayRetries ||
		errors.As(err, &connection) && !connection.isConnectionLost() {
		return err
	}
	r.failures++
	if clock.Sleep(ctx, firstBackoff*time.Duration(r.failures)) != nil {
		return err
	}
	return nil
}

// keepReplies stores the final replies in a response, and returns the calls that must be retried. If the provider rate
// limited any of them, limit is its error message.
func (r *request) keepReplies(part []int, a *answer) (left []int, limit string) {
	if a.status == http.StatusTooManyRequests || a.status == http.StatusPaymentRequired {
		return part, a.words()
	}
	byID := make(map[string]*reply, len(a.replies))
	for i := range a.replies {
		byID[string(a.replies[i].ID)] = &a.replies[i]
	}
	if len(part) == 1 && len(a.replies) == 1 { // Some providers omit the ID when they reject a call.
		byID[string(r.calls[part[0]].ID)] = &a.replies[0]
	}
	for _, k := range part {
		got := byID[string(r.calls[k].ID)]
		switch {
		case got == nil || got.empty():
			left = append(left, k)
		case got.Error.isRateLimit():
			left, limit = append(left, k), got.Error.Message
			a.after = max(a.after, got.Error.backoff())
		case len(part) > 1 && got.Error.isBatchTooLarge():
			left = append(left, k)
		default:
			r.replies[k] = r.cleanReply(k, got)
		}
	}
	return left, limit
}

// cleanReply removes secrets from a reply. If a retried transaction is already known to the endpoint, an earlier
// attempt delivered it, so the error is replaced with a successful result.
func (r *request) cleanReply(k int, got *reply) reply {
	if got.Error == nil {
		return *got
	}
	if r.failures > 0 && r.calls[k].isTransaction() && Known(got.Error) {
		return reply{Result: r.calls[k].transaction()}
	}
	clean := *got.Error
	clean.Message = r.scrub(clean.Message)
	return reply{Error: &clean}
}
