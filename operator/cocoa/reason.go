package cocoa

import (
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/espresso-avs/espresso/operator/cocoa/wire"
)

// Reason is a code for why a request was rejected. It appears in the response and is a metric label.
type Reason string

// These are the relay's reason codes.
const (
	BadRequest Reason = "cocoa_request"    // The path, a parameter or the body is invalid.
	NotFound   Reason = "cocoa_not_found"  // The relay does not have the payload, or has evicted it.
	Oversize   Reason = "cocoa_oversize"   // The upload exceeds the relay's size limit.
	NoLength   Reason = "cocoa_no_length"  // The upload has no Content-Length header.
	WrongData  Reason = "cocoa_commitment" // The payload has a different commitment in this epoch.
	// The namespace table is unsorted, has gaps, or does not end at the payload size.
	BadTable  Reason = "cocoa_table"
	NoSession Reason = "cocoa_session" // The session token is missing or has expired. Log in again.
	// The login signature is invalid, has expired or was already used.
	BadProof       Reason = "cocoa_proof"
	NotMember      Reason = "cocoa_not_member" // The operator is not in the epoch's stake table.
	UnknownEpoch   Reason = "cocoa_epoch"      // The relay does not have the epoch's stake table yet.
	BadProposal    Reason = "cocoa_proposal"   // The body is not a proposal that the sender signed for this epoch.
	TooMany        Reason = "cocoa_rate"       // The client or operator exceeded its rate limit. Retry later.
	Busy           Reason = "cocoa_busy"       // The relay is overloaded. Retry later, or use another relay.
	TooSlow        Reason = "cocoa_slow"       // The upload timed out.
	reasonInternal Reason = "cocoa_broken"     // The relay or its disk had an internal error.
)

// httpError is an error with the HTTP response that reports it.
type httpError struct {
	status   int
	reason   Reason
	detail   error
	after    time.Duration // value of the Retry-After header
	internal bool          // an internal error, which is logged and not shown to the client
}

func (h *httpError) Error() string { return fmt.Sprintf("%s: %v", h.reason, h.detail) }

// Unwrap returns the underlying error.
func (h *httpError) Unwrap() error { return h.detail }

func newError(status int, reason Reason, format string, args ...any) *httpError {
	return &httpError{status: status, reason: reason, detail: fmt.Errorf(format, args...)}
}

func retryAfter(status int, reason Reason, after time.Duration, format string, args ...any) *httpError {
	r := newError(status, reason, format, args...)
	r.after = max(after, time.Second)
	return r
}

func internalError(err error) *httpError {
	return &httpError{status: http.StatusInternalServerError, reason: reasonInternal, detail: err, internal: true}
}

// writeError sends an error response and counts it in the metrics.
func (s *Server) writeError(w http.ResponseWriter, ref *httpError) {
	s.metrics.refused.WithLabelValues(string(ref.reason)).Inc()
	text := ref.detail.Error()
	if ref.internal {
		s.log.Error().Err(ref.detail).Str("reason", string(ref.reason)).Msg("relay request failed")
		text = "see the relay's log"
	}
	if ref.after > 0 {
		w.Header().Set("Retry-After", strconv.Itoa(int((ref.after+time.Second-1)/time.Second)))
	}
	for _, h := range []string{"ETag", "Content-Type"} {
		w.Header().Del(h)
	}
	writeJSON(w, ref.status, wire.Refusal{Reason: string(ref.reason), Detail: text})
}
