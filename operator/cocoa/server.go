package cocoa

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"path/filepath"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/internal/httpjson"
	"github.com/espresso-avs/espresso/operator/cocoa/cache"
	"github.com/espresso-avs/espresso/operator/cocoa/wire"
	"github.com/espresso-avs/espresso/operator/httplimit"
)

// Tables knows the stake tables: who may write, and whose shares are whose. It must not wait for the network.
type Tables interface {
	Committee(types.Epoch) (*committee.Committee, bool)
}

// Deps is what a relay is given.
type Deps struct {
	Domain  types.Domain
	Tables  Tables
	Now     func() time.Time
	Log     zerolog.Logger
	Metrics *prometheus.Registry // shown at /metrics; nil: one of its own
	// Health returns the problems of Tables. If there are any, /healthz returns 503. It may be nil.
	Health func() []schema.CheckReason
}

// shutdownGrace is for answers under way when the relay stops.
const shutdownGrace = 2 * time.Second

// maxProofs is how many namespace proofs are made at once, each with its document in memory.
const maxProofs = 4

// Server is a relay. Make it with New.
type Server struct {
	cfg       Config
	url       string
	domain    types.Domain
	tables    Tables
	now       func() time.Time
	log       zerolog.Logger
	listener  net.Listener
	files     *cache.Cache
	documents *documentCache
	codes     *codes
	admission *admission
	hub       *hub
	rates     *httplimit.Rates // of client addresses without a session
	metrics   *metrics
	handler   http.Handler

	uploads *uploadSlots
	proving chan struct{}     // one token per namespace proof in the making
	unread  *httplimit.Unread // namespace proofs on their way
}

// New opens the cache and listens.
func New(cfg Config, deps Deps) (*Server, error) {
	if err := cfg.Validate(); err != nil {
		return nil, fmt.Errorf("cocoa:\n%w", err)
	}
	if deps.Metrics == nil {
		deps.Metrics = prometheus.NewRegistry()
	}
	s := &Server{cfg: cfg, domain: deps.Domain, tables: deps.Tables, now: deps.Now, log: deps.Log,
		documents: newDocumentCache(cfg.Storage.HotBytes),
		codes:     newCodes(cfg.Storage.Encodings), rates: httplimit.NewRates(float64(cfg.Readers.Requests),
			2*cfg.Readers.Requests, maxClients),
		uploads: newUploadSlots(cfg.Storage.Uploads), proving: make(chan struct{}, maxProofs),
		unread: httplimit.NewUnread(cfg.Storage.HotBytes/8, cfg.Storage.HotBytes)}
	var err error
	if s.files, err = cache.Open(filepath.Join(cfg.DataDir, "shelf"), cfg.Storage.DiskBytes, deps.Now); err != nil {
		return nil, err
	}
	s.hub = newHub(cfg.Storage.QueueBytes)
	if s.metrics, err = newMetrics(deps.Metrics, s.files.Size, s.hub.size, s.uploads.size); err != nil {
		return nil, err
	}
	check := s.check(deps.Health)
	if err := deps.Metrics.Register(health.Gauge(func() bool { return len(check()) == 0 })); err != nil {
		return nil, fmt.Errorf("register metrics: %w", err)
	}
	if s.listener, err = net.Listen("tcp", cfg.Listen); err != nil { //nolint:noctx // binding a local port does not wait
		return nil, fmt.Errorf("listen on %s: %w; change listen or stop what uses the port", cfg.Listen, err)
	}
	name := cfg.URL
	if name == "" {
		name = "http://" + s.listener.Addr().String()
	}
	if s.url, err = wire.Canonical(name); err != nil {
		return nil, errors.Join(err, s.listener.Close())
	}
	if s.admission, err = newAdmission(s.url, deps.Domain, deps.Tables, deps.Now, &cfg); err != nil {
		return nil, errors.Join(err, s.listener.Close())
	}
	s.handler = s.withLimits(s.mux(deps.Metrics, check))
	return s, nil
}

// URL is what operators call this relay.
func (s *Server) URL() string { return s.url }

// Addr is where it listens.
func (s *Server) Addr() string { return s.listener.Addr().String() }

func (s *Server) mux(reg *prometheus.Registry, check health.Check) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+wire.PathChallenge, s.challenge)
	mux.HandleFunc("POST "+wire.PathSessions, s.login)
	mux.HandleFunc("PUT "+wire.PathPayloads+"{commitment}", s.upload)
	silence := s.cfg.Time.patience(httplimit.ProgressPart)
	mux.Handle("GET "+wire.PathPayloads+"{commitment}", httplimit.BoundSilence(http.HandlerFunc(s.download), silence))
	mux.Handle("GET "+wire.PathPayloads+"{commitment}/namespaces/{id}",
		httplimit.BoundSilence(http.HandlerFunc(s.namespace), silence))
	mux.HandleFunc("POST "+wire.PathProposals, s.proposal)
	mux.HandleFunc("GET "+wire.PathStream, s.stream)
	mux.Handle("GET "+wire.PathHealth, check)
	mux.Handle("GET "+wire.PathMetrics, promhttp.HandlerFor(reg, promhttp.HandlerOpts{}))
	mux.HandleFunc("/", func(w http.ResponseWriter, _ *http.Request) {
		s.answer(w, refuse(http.StatusNotFound, NotFound, "no such path; docs/cocoa.md lists them"))
	})
	return mux
}

// Run serves until ctx ends. It closes the listener.
func (s *Server) Run(ctx context.Context) error {
	server := &http.Server{
		Handler:           s.handler,
		ReadHeaderTimeout: s.cfg.Time.Header,
		ReadTimeout:       s.cfg.Time.Header + s.cfg.Time.Request, // uploads and streams set their own
		WriteTimeout:      s.cfg.Time.Header + 2*s.cfg.Time.Request,
		IdleTimeout:       time.Minute,
		MaxHeaderBytes:    16 << 10,
	}
	listener := httplimit.Listen(s.listener, httplimit.NewCounter(s.cfg.Readers.Connections, s.cfg.Readers.All))
	if err := httplimit.Serve(ctx, server, listener, shutdownGrace); err != nil {
		return fmt.Errorf("serve relay: %w", err)
	}
	return nil
}

// Close lets the listener go, for a server that never ran.
func (s *Server) Close() error {
	if err := s.listener.Close(); !errors.Is(err, net.ErrClosed) {
		return err
	}
	return nil
}

// writeJSON answers with what no cache may keep.
func writeJSON(w http.ResponseWriter, status int, v any) {
	w.Header().Set("Cache-Control", "no-store")
	_ = httpjson.Write(w, status, v) // plain structs, which encode
}
