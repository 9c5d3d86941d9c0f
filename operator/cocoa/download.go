package cocoa

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"strconv"
	"time"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/operator/cocoa/cache"
	"github.com/espresso-avs/espresso/operator/cocoa/wire"
)

// immutable is the Cache-Control header for content-addressed responses, which never change.
const immutable = "public, max-age=31536000, immutable"

// download handles GET /v1/payloads/{commitment}. Package net/http implements ranges, If-None-Match and HEAD.
func (s *Server) download(w http.ResponseWriter, r *http.Request) {
	var commitment types.Hash
	if err := commitment.UnmarshalText([]byte(r.PathValue("commitment"))); err != nil {
		s.writeError(w, newError(http.StatusBadRequest, BadRequest, "read commitment: %w", err))
		return
	}
	if k := s.documents.get(commitment); k != nil {
		s.serve(w, r, commitment.String(), bytes.NewReader(k.raw))
		return
	}
	item, ref := s.find(commitment)
	if ref != nil {
		s.writeError(w, ref)
		return
	}
	doc, err := body(item)
	if err != nil {
		s.writeError(w, s.removeUnreadable(commitment, err))
	} else {
		s.serve(w, r, commitment.String(), doc)
	}
	if err := item.Close(); err != nil {
		s.log.Warn().Err(err).Msg("failed to close a cached file")
	}
}

// serve responds with immutable content, using tag as its ETag.
func (s *Server) serve(w http.ResponseWriter, r *http.Request, tag string, content io.ReadSeeker) {
	h := w.Header()
	h.Set("Content-Type", wire.MediaType)
	h.Set("ETag", `"`+tag+`"`)
	h.Set("Cache-Control", immutable)
	s.metrics.downloads.Inc()
	http.ServeContent(w, r, "", time.Time{}, content)
}

// find opens a cached item.
func (s *Server) find(commitment types.Hash) (*cache.Item, *httpError) {
	item, err := s.files.Get(commitment)
	switch {
	case errors.Is(err, cache.ErrNotFound):
		return nil, newError(http.StatusNotFound, NotFound, "payload %s is not on this relay", commitment)
	case err != nil:
		return nil, internalError(err)
	}
	return item, nil
}

// removeUnreadable deletes a cached item that has a valid checksum but cannot be parsed, such as one from another
// version.
func (s *Server) removeUnreadable(commitment types.Hash, err error) *httpError {
	s.log.Warn().Err(errors.Join(err, s.files.Drop(commitment))).Stringer("commitment", commitment).
		Msg("removed an unreadable payload from the cache")
	return newError(http.StatusNotFound, NotFound, "payload %s is not on this relay", commitment)
}

// namespace handles GET /v1/payloads/{commitment}/namespaces/{id}, which returns one namespace with its proof. The
// reader also needs the operators' certificate that the payload is correctly encoded (see package payload).
func (s *Server) namespace(w http.ResponseWriter, r *http.Request) {
	var commitment types.Hash
	err := commitment.UnmarshalText([]byte(r.PathValue("commitment")))
	id, idErr := strconv.ParseUint(r.PathValue("id"), 10, 64)
	if err := errors.Join(err, idErr); err != nil {
		s.writeError(w, newError(http.StatusBadRequest, BadRequest, "read path: %w", err))
		return
	}
	client := httpx.ClientOf(r.RemoteAddr)
	proof, ref := s.prove(r.Context(), client, commitment, types.NamespaceID(id))
	if ref != nil {
		s.writeError(w, ref)
		return
	}
	size := int64(len(proof))
	if !s.unread.TryAcquire(client, size) {
		s.writeError(w, retryAfter(http.StatusServiceUnavailable, Busy, time.Second,
			"too many proofs are queued for slow clients"))
		return
	}
	defer s.unread.Release(client, size)
	s.serve(w, r, commitment.String()+"/"+strconv.FormatUint(id, 10), bytes.NewReader(proof))
}

// prove builds the response for a namespace. It limits concurrency, but releases its slot before the response is sent,
// so slow readers do not block others.
func (s *Server) prove(ctx context.Context, client netip.Prefix, commitment types.Hash,
	id types.NamespaceID) ([]byte, *httpError) {
	if err := s.proving.Acquire(ctx, client); err != nil {
		return nil, newError(http.StatusRequestTimeout, TooSlow, "%w", err)
	}
	defer s.proving.Release(client)
	k, ref := s.cachedDocument(commitment)
	if ref != nil {
		return nil, ref
	}
	proof, err := payload.Prove(k.doc.Payload, k.doc.Namespaces, k.code, k.roots, id)
	if err != nil {
		return nil, internalError(fmt.Errorf("prove namespace %d of %s: %w", id, commitment, err))
	}
	return wire.EncodeNamespace(k.doc.Namespaces, proof), nil
}

// cachedDocument returns a payload with its namespace table from memory, loading it from disk if necessary.
func (s *Server) cachedDocument(commitment types.Hash) (*cachedDocument, *httpError) {
	if k := s.documents.get(commitment); k != nil {
		return k, nil
	}
	item, ref := s.find(commitment)
	if ref != nil {
		return nil, ref
	}
	k, err := loadDocument(item, s.cfg.MaxPayload)
	if cerr := item.Close(); cerr != nil {
		s.log.Warn().Err(cerr).Msg("failed to close a cached file")
	}
	if err != nil {
		return nil, s.removeUnreadable(commitment, err)
	}
	s.documents.put(commitment, k)
	return k, nil
}
