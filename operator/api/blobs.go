package api

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// Blobs is the part of a node that accepts and serves blobs (docs/internals/blobs.md).
type Blobs interface {
	// MaxBlob returns the size of the largest blob that the node accepts.
	MaxBlob() int
	// SubmitBlob returns once a valid reference to the blob is final. The data has passed blob.Count.
	SubmitBlob(ctx context.Context, ns types.NamespaceID, data []byte) (schema.OrderedBlob, error)
	// Blob returns the opening (see blob.Open) for a transaction of a final block. If that transaction is not a valid
	// reference, the error wraps ErrNotFound.
	Blob(ctx context.Context, h types.Height, ns types.NamespaceID, index int) ([]byte, error)
}

// SubmitBlob can return errors that wrap these. The client receives their whole text.
var (
	ErrBlobsOff  = errors.New("blobs are not enabled")
	ErrBlobLarge = errors.New("the blob is too large")
	ErrBlobQuota = errors.New("the storage quota for blobs is used up")
	ErrBlobBusy  = errors.New("the blob is not final")
)

const (
	submitBlobPath = "/v0/submit/blob/{namespace}"
	binaryType     = "application/octet-stream"
	// blobTimeout limits the time from the end of a blob's upload until its reference is final.
	blobTimeout = 25 * time.Second
)

// ServeBlobs enables the routes for blobs. Call it before Serve.
func (s *Server) ServeBlobs(b Blobs) { s.blobs = b }

func (s *Server) submitBlob(w http.ResponseWriter, r *http.Request) {
	ordered, err := s.orderBlob(r)
	if err == nil {
		err = writeJSON(w, http.StatusOK, ordered)
	}
	if err != nil {
		s.writeError(w, r, blobError(err))
	}
}

func (s *Server) orderBlob(r *http.Request) (none schema.OrderedBlob, err error) {
	ns, err := namespaceOf(r)
	if err != nil {
		return none, err
	}
	if err := s.checkUpload(r); err != nil {
		return none, err
	}
	header, _ := r.Context().Value(checkedHeaderKey{}).(checkedHeader)
	if header.err != nil {
		return none, header.err
	}
	data, err := readBody(r.Body)
	if err != nil {
		return none, err
	}
	if _, err := blob.Count(data); err != nil {
		return none, badRequest("Put a 32-bit big-endian length before each transaction.", "%v", err)
	}
	ctx := r.Context()
	if header.ticket != nil {
		if ctx, err = s.claim(r, blob.SubmissionHash(ns, data)); err != nil {
			return none, err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, blobTimeout)
	defer cancel()
	return s.blobs.SubmitBlob(ctx, ns, data)
}

// checkUpload checks a submission before its body is read.
func (s *Server) checkUpload(r *http.Request) error {
	switch kind := r.Header.Get("Content-Type"); {
	case s.blobs == nil:
		return ErrBlobsOff
	case kind != binaryType:
		return httpErrorf(http.StatusUnsupportedMediaType, schema.ReasonContentType,
			"Send Content-Type: "+binaryType+".", "content type %q is not supported", clip(kind))
	case r.ContentLength > int64(s.blobs.MaxBlob()):
		return fmt.Errorf("%w: %d bytes, and this node accepts %d", ErrBlobLarge, r.ContentLength, s.blobs.MaxBlob())
	}
	return nil
}

// blobError converts the errors of SubmitBlob to responses, and returns other errors unchanged.
func blobError(err error) error {
	switch {
	case errors.Is(err, ErrBlobsOff):
		return httpErrorf(http.StatusNotImplemented, schema.ReasonBlobsOff,
			"Submit ordinary transactions, or use another node.", "%v", err)
	case errors.Is(err, ErrBlobLarge):
		return httpErrorf(http.StatusRequestEntityTooLarge, schema.ReasonBodyLarge, "Split the blob.", "%v", err)
	case errors.Is(err, ErrBlobQuota):
		return later(http.StatusTooManyRequests, schema.ReasonBlobQuota,
			"Use another operator, or submit ordinary transactions.", 10, "%v", err)
	case errors.Is(err, ErrBlobBusy):
		return later(http.StatusServiceUnavailable, schema.ReasonUnavailable,
			"Submit the same blob again, to this node or to another one.", 1, "%v", err)
	}
	return err
}

func (s *Server) serveBlob(w http.ResponseWriter, r *http.Request) { s.serveBinary(w, r, s.opening) }

func (s *Server) serveBinary(w http.ResponseWriter, r *http.Request, answer func(*http.Request) (any, error)) {
	v, release, err := s.prepare(r, route{method: http.MethodGet, answer: answer})
	defer release()
	if err != nil {
		s.writeError(w, r, err)
		return
	}
	opening, _ := v.(encoded)
	w.Header().Set("Content-Type", binaryType)
	_, _ = w.Write(opening) // An error means that the client has disconnected.
}

func (s *Server) opening(r *http.Request) (any, error) {
	h, badHeight := heightOf(r)
	ns, badNamespace := namespaceOf(r)
	index, badIndex := number(r, "index")
	if err := s.checkBlobRead(h, errors.Join(badHeight, badNamespace, badIndex)); err != nil {
		return nil, err
	}
	opening, err := s.fetches.read(r.Context(), httpx.ClientOf(r.RemoteAddr), r.URL.Path,
		func(ctx context.Context) ([]byte, error) {
			return s.blobs.Blob(ctx, h, ns, int(min(index, math.MaxInt32)))
		})
	return encoded(opening), err
}

// checkBlobRead returns the error of a request's parameters, or the reason why no blob at height h can be read.
func (s *Server) checkBlobRead(h types.Height, parameters error) error {
	switch {
	case parameters != nil:
		return parameters
	case s.blobs == nil:
		return blobError(ErrBlobsOff)
	case h > s.node.Tip():
		return s.notDecided(h)
	}
	return nil
}
