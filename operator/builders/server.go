package builders

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/internal/atomicfile/diskwatch"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/operator/cocoa/wire"
)

// These reason codes appear in error responses and logs.
const (
	ReasonRequest   = "bad_request"
	ReasonProof     = "not_the_leader"
	ReasonUnknown   = "not_offered"
	ReasonFull      = "full"
	ReasonDuplicate = "not_taken" // the detail has the mempool's reason
	ReasonBroken    = "broken"
)

// These are the server's limits.
const (
	clientRequests  = 64    // concurrent requests per client, above which it gets 503
	clientRate      = 2_000 // requests per second and client, which may be a gateway for many users
	allRequests     = 4 * clientRequests
	clientConns     = 4 * clientRequests
	shutdownGrace   = 2 * time.Second
	progressTimeout = 10 * time.Second // allowed for each MiB that a client sends or reads
)

// Server serves a Builder to operators and users over HTTP.
type Server struct {
	builder  *Builder
	listener net.Listener
	log      zerolog.Logger
	check    health.Check
	rate     float64
}

// NewServer returns a server for b. Run closes the listener when it returns.
func NewServer(b *Builder, l net.Listener, log zerolog.Logger) *Server {
	return &Server{builder: b, listener: l, log: log, rate: clientRate}
}

// Run serves until ctx ends.
func (s *Server) Run(ctx context.Context) error {
	mux := http.NewServeMux()
	mux.HandleFunc("POST "+PathOffers, s.offer)
	mux.HandleFunc("POST "+PathClaims, s.claim)
	mux.HandleFunc("POST "+PathTransactions, s.transaction)
	mux.HandleFunc("POST "+PathBundles, s.bundle)
	s.mountBids(mux)
	mux.HandleFunc("GET "+PathHealth, s.healthz)
	mux.Handle("GET /metrics", s.check.Metrics(s.builder.metrics()...))
	limits := httpx.RequestLimits{Rate: s.rate, Concurrent: clientRequests, AllConcurrent: allRequests,
		Reject: s.rejectBusy}
	options := httpx.ServerOptions{ClientConns: clientConns, Stall: progressTimeout, Grace: shutdownGrace}
	handler := httpx.NewBodies().Guard(httpx.Limit(mux, limits), s.bodyRule, s.rejectBody)
	if err := httpx.Serve(ctx, s.listener, handler, options); err != nil {
		return fmt.Errorf("serve builder: %w", err)
	}
	return nil
}

// bodyRule returns the size limits and the memory cost of a request's body. The limit for submissions allows for
// base64, which adds a third.
func (s *Server) bodyRule(r *http.Request) httpx.BodyRule {
	cfg := &s.builder.cfg
	rule := httpx.BodyRule{Limit: int64(cfg.MaxBytes)*4/3 + 64<<10, DataLimit: cfg.MaxBytes, Copies: httpx.JSONCopies}
	switch r.URL.Path {
	case PathOffers, PathClaims:
		rule.Limit = wire.MaxJSON
	case PathSpaceOffers, PathSpaceClaims:
		rule.Limit, rule.DataLimit = maxSpaceRequest, 0
	case PathTransactions:
		rule.DataLimit = cfg.Pool.TxBytes
	}
	return rule
}

// rejectBody implements httpx.Rejecter.
func (s *Server) rejectBody(w http.ResponseWriter, _ *http.Request, status int, err error) {
	reason := ReasonRequest
	if status == http.StatusServiceUnavailable {
		reason = ReasonFull
	}
	s.writeError(w, status, reason, err.Error())
}

func (s *Server) rejectBusy(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Retry-After", "1")
	s.writeError(w, http.StatusServiceUnavailable, ReasonFull, "too many requests")
}

func (s *Server) offer(w http.ResponseWriter, r *http.Request) {
	var a Ask
	if err := wire.ReadJSON(r.Body, &a); err != nil {
		s.writeError(w, http.StatusBadRequest, ReasonRequest, err.Error())
		return
	}
	found, err := s.builder.Offer(&a)
	if errors.Is(err, ErrNoOffer) {
		w.WriteHeader(http.StatusNoContent)
		return
	}
	s.result(w, found, err)
}

func (s *Server) claim(w http.ResponseWriter, r *http.Request) {
	var c Claim
	if err := wire.ReadJSON(r.Body, &c); err != nil {
		s.writeError(w, http.StatusBadRequest, ReasonRequest, err.Error())
		return
	}
	doc, err := s.builder.Claim(&c)
	if err != nil {
		s.result(w, nil, err)
		return
	}
	w.Header().Set("Content-Type", wire.MediaType)
	_, _ = w.Write(wire.EncodeDocument(doc)) // the leader may have disconnected
}

func (s *Server) transaction(w http.ResponseWriter, r *http.Request) {
	var tx Transaction
	if !s.read(w, r, &tx) {
		return
	}
	id, err := s.builder.Add(payload.Transaction{Namespace: tx.Namespace, Data: tx.Payload})
	s.result(w, Submitted{id}, err)
}

func (s *Server) bundle(w http.ResponseWriter, r *http.Request) {
	var b Bundle
	if !s.read(w, r, &b) {
		return
	}
	out := &market.Bundle{Until: b.Until}
	for _, tx := range b.Transactions {
		out.Transactions = append(out.Transactions, payload.Transaction{Namespace: tx.Namespace, Data: tx.Payload})
	}
	id, err := s.builder.AddBundle(out)
	s.result(w, Submitted{id}, err)
}

// read decodes the JSON body of a submission into v, and sends an error response if that fails.
func (s *Server) read(w http.ResponseWriter, r *http.Request, v any) bool {
	body, err := io.ReadAll(r.Body) // the memory budget covers decoding only once the body is complete
	d := json.NewDecoder(bytes.NewReader(body))
	d.DisallowUnknownFields()
	if err == nil {
		err = d.Decode(v)
	}
	if err == nil {
		if _, more := d.Token(); !errors.Is(more, io.EOF) {
			err = errors.New("the body contains more than one JSON value")
		}
	}
	if err != nil {
		s.writeError(w, http.StatusBadRequest, ReasonRequest, err.Error())
	} else if err = diskwatch.Check(r.Context()); err != nil {
		w.Header().Set("Retry-After", "5")
		s.writeError(w, http.StatusServiceUnavailable, ReasonBroken, err.Error())
	}
	return err == nil
}

// result responds with v, or with the status and reason that correspond to err.
func (s *Server) result(w http.ResponseWriter, v any, err error) {
	var pool *mempool.Refusal
	switch {
	case err == nil:
		s.writeJSON(w, http.StatusOK, v)
	case errors.Is(err, ErrProof):
		s.writeError(w, http.StatusForbidden, ReasonProof, err.Error())
	case errors.Is(err, ErrUnknown):
		s.writeError(w, http.StatusNotFound, ReasonUnknown, err.Error())
	case errors.Is(err, ErrFull):
		s.writeError(w, http.StatusServiceUnavailable, ReasonFull, err.Error())
	case errors.As(err, new(oversizedBundle)):
		s.writeError(w, http.StatusRequestEntityTooLarge, ReasonRequest, err.Error())
	case errors.Is(err, market.ErrBundle):
		s.writeError(w, http.StatusBadRequest, ReasonRequest, err.Error())
	case errors.As(err, &pool) && pool.Reason == mempool.TooLarge:
		s.writeError(w, http.StatusRequestEntityTooLarge, ReasonDuplicate, err.Error())
	case errors.As(err, &pool):
		s.writeError(w, http.StatusConflict, ReasonDuplicate, err.Error())
	default:
		s.log.Error().Err(err).Msg("builder request failed")
		s.writeError(w, http.StatusInternalServerError, ReasonBroken, "see the builder's log")
	}
}

func (s *Server) writeError(w http.ResponseWriter, status int, reason, detail string) {
	s.writeJSON(w, status, Refusal{reason, detail})
}

func (s *Server) writeJSON(w http.ResponseWriter, status int, v any) {
	w.Header().Set("Cache-Control", "no-store")
	if err := httpx.WriteJSON(w, status, v); err != nil {
		s.log.Error().Err(err).Msg("failed to encode the builder's HTTP response")
	}
}
