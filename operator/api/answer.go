package api

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/internal/atomicfile/diskwatch"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/operator/internal/reservations"
)

// httpError is an error with the HTTP response that reports it.
type httpError struct {
	status int
	body   schema.Error
	retry  int // value of Retry-After in seconds, or 0 for no header
}

func (r *httpError) Error() string { return r.body.Error }

func httpErrorf(status int, reason, hint, format string, args ...any) error {
	return &httpError{status: status, body: schema.Error{Error: fmt.Sprintf(format, args...), Reason: reason,
		Hint: hint}}
}

func badRequest(hint, format string, args ...any) error {
	return httpErrorf(http.StatusBadRequest, schema.ReasonBadRequest, hint, format, args...)
}

func notFound(hint, format string, args ...any) error {
	return httpErrorf(http.StatusNotFound, schema.ReasonNotFound, hint, format, args...)
}

func later(status int, reason, hint string, seconds int, format string, args ...any) error {
	return &httpError{status, schema.Error{Error: fmt.Sprintf(format, args...), Reason: reason, Hint: hint}, seconds}
}

// httpErrorOf converts any error into a response that is safe to show to a client. If the error is internal, it is also
// returned as the second result, for the caller to log.
func httpErrorOf(err error) (*httpError, error) {
	var r *httpError
	var full *mempool.Refusal
	var reservation *reservations.Error
	var large *http.MaxBytesError
	var data *httpx.DataSizeError
	var before *BeforeFirstError
	switch {
	case errors.As(err, &r):
		return r, nil
	case errors.As(err, &full):
		return mempoolRefusal(full), nil
	case errors.As(err, &reservation):
		return reservationRefusal(reservation), nil
	case errors.As(err, &large):
		return asRefusal(httpErrorf(http.StatusRequestEntityTooLarge, schema.ReasonBodyLarge,
			"Send less data per request; see /v0/availability/limits.",
			"body is larger than %d bytes", large.Limit)), nil
	case errors.As(err, &data):
		return mempoolRefusal(&mempool.Refusal{Reason: mempool.TooLarge, Have: data.Size, Limit: data.Limit}), nil
	case errors.Is(err, httpx.ErrBusy):
		return asRefusal(later(http.StatusServiceUnavailable, schema.ReasonUnavailable,
			"Retry shortly, or use another node.", 1, "%v", httpx.ErrBusy)), nil
	case errors.As(err, &before):
		return asRefusal(httpErrorf(http.StatusGone, schema.ReasonPruned,
			"Use a node that has the whole history (docs/operators/syncing.md).", "%s", before)), nil
	case errors.Is(err, ErrNotFound):
		return asRefusal(notFound("It may not be final yet. Retry, or use another node.", "not found")), nil
	case errors.Is(err, ErrPruned):
		return asRefusal(httpErrorf(http.StatusGone, schema.ReasonPruned,
			"Use an archive node. The header is under /v0.",
			"older than what this node keeps")), nil
	case errors.Is(err, ErrNoIndex):
		return asRefusal(httpErrorf(http.StatusNotImplemented, schema.ReasonNoIndex,
			"Use an `espresso node` with PostgreSQL (docs/rollups/clients.md).", "no index for this query")), nil
	case errors.Is(err, diskwatch.ErrDisk):
		return asRefusal(later(http.StatusServiceUnavailable, schema.ReasonUnavailable, "Use another node.", 5,
			"this node cannot store submissions, because its disk has stalled or fails")), nil
	case errors.Is(err, ErrUnavailable), errors.Is(err, context.DeadlineExceeded):
		return asRefusal(later(http.StatusServiceUnavailable, schema.ReasonUnavailable,
			"Retry shortly, or use another node.", 1,
			"temporarily unavailable")), nil
	case errors.Is(err, context.Canceled):
		return asRefusal(later(http.StatusServiceUnavailable, schema.ReasonUnavailable,
			"The node is stopping. Use another node.", 1, "stopping")), nil
	default:
		return asRefusal(httpErrorf(http.StatusInternalServerError, schema.ReasonInternal,
			"The node's operator can find the cause in its log.",
			"internal error")), err
	}
}

func asRefusal(err error) *httpError {
	var r *httpError
	if errors.As(err, &r) {
		return r
	}
	return &httpError{status: http.StatusInternalServerError, body: schema.Error{Error: "internal error",
		Reason: schema.ReasonInternal}}
}

func mempoolRefusal(r *mempool.Refusal) *httpError {
	out := &httpError{body: schema.Error{Error: r.Error(), Reason: string(r.Reason)}}
	switch r.Reason {
	case mempool.TooLarge:
		out.status, out.body.Hint = http.StatusRequestEntityTooLarge, "Split the transaction."
		if r.Limit == 0 { // A full node does not know the operators' limit.
			out.body.Error = "transaction exceeds the operators' size limit"
		}
	case mempool.Duplicate:
		out.status, out.body.Hint = http.StatusConflict, "No action is needed: it is pending."
	case mempool.Decided:
		out.status, out.body.Hint = http.StatusConflict, "It is already final. Look it up by its hash."
	case mempool.NamespaceFull:
		out.status, out.retry, out.body.Hint = http.StatusTooManyRequests, 1,
			"This namespace has used its share of the mempool. Slow down and retry."
	case mempool.Busy:
		out.status, out.retry, out.body.Hint = http.StatusServiceUnavailable, 2,
			"The chain is overloaded. Slow down and retry."
	case mempool.Full:
		out.status, out.retry, out.body.Hint = http.StatusServiceUnavailable, 1,
			"Retry shortly, or use another node."
	}
	return out
}

// encoded is a response that is already JSON, so that it can be shared between clients.
type encoded []byte

func encode(v any) (encoded, error) {
	if b, ready := v.(encoded); ready {
		return b, nil
	}
	b, err := json.Marshal(v)
	if err != nil {
		return nil, fmt.Errorf("encode response: %w", err)
	}
	return b, nil
}

func writeJSON(w http.ResponseWriter, status int, v any) error {
	b, err := encode(v)
	if err != nil {
		return err
	}
	httpx.WriteEncoded(w, status, b)
	return nil
}

// writeError sends the response for err, and logs err if it is internal.
func (s *Server) writeError(w http.ResponseWriter, r *http.Request, err error) {
	ref, fault := httpErrorOf(err)
	if fault != nil {
		s.log.Error().Err(fault).Str("path", r.URL.Path).Msg("api request failed")
	}
	if ref.retry > 0 {
		w.Header().Set("Retry-After", fmt.Sprint(ref.retry))
	}
	body := any(ref.body)
	if _, pattern := s.mux.Handler(r); s.refusals[pattern] != nil {
		body = s.refusals[pattern](ref.status, ref.body)
	}
	if err := writeJSON(w, ref.status, body); err != nil {
		s.log.Error().Err(err).Msg("failed to encode api error response")
	}
}
