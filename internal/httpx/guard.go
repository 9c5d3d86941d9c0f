package httpx

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"strconv"
	"sync/atomic"
	"time"
)

const (
	// keepAliveBytes is the most unread bytes of a rejected request that are left to net/http, which discards them and
	// keeps the connection.
	keepAliveBytes = 128 << 10
	// lingerBytes is the most that is discarded after a response, so that the client can finish sending and read it.
	lingerBytes = 64 << 20
	// discardTimeout is the time for each ProgressPart that is discarded, and for sending the response.
	discardTimeout = 10 * time.Second
)

// Rejecter responds to a request with status 413 or 503, in the server's error format. The error is an
// *http.MaxBytesError, a *DataSizeError or ErrBusy.
type Rejecter func(w http.ResponseWriter, r *http.Request, status int, err error)

// Guard applies the size limits and the budget to the bodies that next reads, until next returns. It must be outside
// all other handlers, because it corrects their error responses:
//
//   - An oversized request gets status 413, whatever else rejected it.
//   - A request for whose body there was no memory gets status 503.
//   - Statuses 429 and 503 get a Retry-After header.
//   - The rest of the body is discarded. Closing the connection early would reset it, and many clients would then never
//     read the response.
func (b *Bodies) Guard(next http.Handler, ruleOf func(*http.Request) BodyRule, reject Rejecter) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Body == nil || r.Body == http.NoBody {
			next.ServeHTTP(w, r)
			return
		}
		rule, control := ruleOf(r), http.NewResponseController(w)
		out := &heldError{ResponseWriter: w}
		body := b.Open(ClientOf(r.RemoteAddr), r.Body, rule, func() {
			interrupt := control.SetReadDeadline
			if out.responding.Load() {
				interrupt = control.SetWriteDeadline
			}
			_ = interrupt(time.Now()) // This fails if the connection is closed, which has the same effect.
		})
		out.body = body
		if rule.Limit > 0 && r.ContentLength > rule.Limit {
			body.err = &http.MaxBytesError{Limit: rule.Limit}
		} else if rule.DataLimit > 0 && (r.ContentLength < 0 || r.ContentLength*3/4 > int64(rule.DataLimit)) {
			body.data = &base64Sizer{}
		}
		inner := r.WithContext(context.WithValue(r.Context(), bodyKey{}, body))
		inner.Body = io.NopCloser(body)
		func() {
			defer body.Release()
			next.ServeHTTP(out, inner)
		}()
		if out.status != 0 {
			(&rejection{out, r, body, control}).send(reject)
		}
	})
}

type bodyKey struct{}

// UseReserve charges a request's body to the reserve, which other requests cannot exhaust. Call it before the body is
// read.
func UseReserve(r *http.Request) {
	if body, ok := r.Context().Value(bodyKey{}).(*Body); ok && body.size == 0 {
		body.budget = body.reserve
	}
}

// heldError holds back an error response, and passes on any other.
type heldError struct {
	http.ResponseWriter
	body       *Body
	responding atomic.Bool // set by the first write that is passed on
	status     int         // 0 unless a response is held
	text       bytes.Buffer
}

// WriteHeader implements http.ResponseWriter.
func (h *heldError) WriteHeader(status int) {
	if status >= http.StatusBadRequest {
		h.status = status
	} else {
		h.ResponseWriter.WriteHeader(status)
	}
}

// Write implements http.ResponseWriter.
func (h *heldError) Write(p []byte) (int, error) {
	if h.status != 0 {
		return h.text.Write(p)
	}
	h.responding.Store(true)
	return h.body.Writer(h.ResponseWriter).Write(p)
}

// Unwrap lets http.ResponseController reach the connection.
func (h *heldError) Unwrap() http.ResponseWriter { return h.ResponseWriter }

func (h *heldError) advisesRetry() bool {
	return h.status == http.StatusTooManyRequests || h.status == http.StatusServiceUnavailable
}

// rejection is a request whose handler has returned an error response.
type rejection struct {
	out     *heldError
	request *http.Request
	body    *Body
	control *http.ResponseController
}

func (j *rejection) send(reject Rejecter) {
	header, stalled := j.out.Header(), j.body.broken && !j.body.holding.evicted
	if errors.Is(j.body.err, ErrBusy) {
		j.replace(reject, http.StatusServiceUnavailable, ErrBusy)
	}
	if !stalled && j.out.advisesRetry() && j.isSizeUnknown() {
		stalled = !j.discard(j.body.rule.Limit + 1 - j.body.size)
	}
	if err := j.oversize(); err != nil {
		header.Del("Retry-After")
		j.replace(reject, http.StatusRequestEntityTooLarge, err)
	} else if j.out.advisesRetry() && header.Get("Retry-After") == "" {
		header.Set("Retry-After", "1")
	}
	// An interrupted read cancels the context of all later requests on its connection.
	length := j.request.ContentLength
	closing := stalled || j.body.holding.evicted || !j.body.ended && (length < 0 || length-j.body.size > keepAliveBytes)
	if closing {
		header.Set("Connection", "close")
	}
	header.Set("Content-Length", strconv.Itoa(j.out.text.Len()))
	// These calls fail if the client has left.
	_ = j.control.SetWriteDeadline(time.Now().Add(discardTimeout))
	j.out.ResponseWriter.WriteHeader(j.out.status)
	_, _ = j.out.ResponseWriter.Write(j.out.text.Bytes())
	if closing && !stalled && j.control.Flush() == nil {
		j.discard(lingerBytes)
	}
}

// replace replaces the held response, unless the handler has already chosen the status.
func (j *rejection) replace(reject Rejecter, status int, err error) {
	if j.out.status != status {
		j.out.text.Reset()
		reject(j.out, j.request, status, err)
	}
}

// isSizeUnknown reports whether only the rest of the body can show if the request is oversized.
func (j *rejection) isSizeUnknown() bool {
	return j.body.rule.Limit > 0 && j.oversize() == nil && (j.request.ContentLength < 0 || j.body.data != nil)
}

// oversize returns the size limit that the request is known to exceed, or nil.
func (j *rejection) oversize() error {
	if large, ok := errors.AsType[*http.MaxBytesError](j.body.err); ok {
		return large
	}
	if data := j.body.data; data != nil && data.size() > j.body.rule.DataLimit {
		return &DataSizeError{data.size(), j.body.rule.DataLimit}
	}
	return nil
}

// discard measures and drops up to n more bytes of the body. It returns false if the sender stalls or disconnects.
func (j *rejection) discard(n int64) bool {
	if j.body.ended {
		return true
	}
	rest := &progressBody{ReadCloser: io.NopCloser(uncharged{j.body}), control: j.control, silence: discardTimeout}
	_, err := io.Copy(io.Discard, io.LimitReader(rest, n))
	return err == nil
}

// uncharged reads a body for a caller that does not keep it.
type uncharged struct{ body *Body }

// Read implements io.Reader.
func (u uncharged) Read(p []byte) (int, error) { return u.body.measure(p) }
