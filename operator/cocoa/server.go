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
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/operator/cocoa/cache"
	"github.com/espresso-avs/espresso/operator/cocoa/wire"
)

// Tables provides the stake tables, which determine the operators that may upload and their shares. Committee must not
// block on the network.
type Tables interface {
	Committee(types.Epoch) (*committee.Committee, bool)
}

// Deps holds the dependencies of a relay.
type Deps struct {
	Domain  types.Domain
	Tables  Tables
	Now     func() time.Time
	Log     zerolog.Logger
	Metrics *prometheus.Registry // served at /metrics, or nil to create a new registry
	// Health returns the problems of the source of stake tables. If there are any, /healthz returns 503. It may be nil.
	Health func() []schema.CheckReason
	// Listen, if set, returns the listener to use instead of the configured address.
	Listen func() net.Listener
}

// shutdownGrace is how long requests in progress may continue when the relay stops.
const shutdownGrace = 2 * time.Second

// maxProofs is the number of namespace proofs that are built concurrently. Each needs its whole payload in memory.
const maxProofs = 4

// Server is a Cocoa relay, an untrusted server that distributes leaders' payloads to the operators. Create one with
// New.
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
	rates     *httpx.Rates // for clients without a session
	metrics   *metrics
	handler   http.Handler

	uploads *uploadSlots
	proving *httpx.Slots  // one per namespace proof being built
	unread  *httpx.Unread // limits the memory of proofs being sent
}

// New validates cfg, opens the disk cache and starts listening. Call Run to serve requests, or Close to release the
// port.
func New(cfg Config, deps Deps) (*Server, error) {
	if err := cfg.Validate(); err != nil {
		return nil, fmt.Errorf("cocoa:\n%w", err)
	}
	if deps.Metrics == nil {
		deps.Metrics = prometheus.NewRegistry()
	}
	s := &Server{cfg: cfg, domain: deps.Domain, tables: deps.Tables, now: deps.Now, log: deps.Log,
		documents: newDocumentCache(cfg.Storage.HotBytes),
		codes:     newCodes(cfg.Storage.Encodings), rates: httpx.NewRates(float64(cfg.Readers.Requests),
			2*cfg.Readers.Requests, maxClients),
		uploads: newUploadSlots(cfg.Storage.Uploads), proving: httpx.NewSlots(maxProofs),
		// Even with a small cache, one client's proof must leave space for another's.
		unread: httpx.NewUnread(cfg.Storage.HotBytes/8, max(cfg.Storage.HotBytes, 4*wire.MaxDocument(cfg.MaxPayload)))}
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
	if deps.Listen != nil {
		s.listener = deps.Listen()
	} else if s.listener, err = httpx.ListenTCP(cfg.Listen); err != nil {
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
	s.handler = httpx.NewBodies().Guard(s.withLimits(s.mux(deps.Metrics, check)), s.bodyRule, s.rejectBody)
	return s, nil
}

// URL returns the relay's public URL in canonical form.
func (s *Server) URL() string { return s.url }

// Addr returns the address that the relay listens on.
func (s *Server) Addr() string { return s.listener.Addr().String() }

func (s *Server) mux(reg *prometheus.Registry, check health.Check) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+wire.PathChallenge, s.challenge)
	mux.HandleFunc("POST "+wire.PathSessions, s.login)
	mux.HandleFunc("PUT "+wire.PathPayloads+"{commitment}", s.upload)
	progressTimeout := s.cfg.Time.timeout(httpx.ProgressPart)
	mux.Handle("GET "+wire.PathPayloads+"{commitment}", httpx.BoundSilence(http.HandlerFunc(s.download),
		progressTimeout))
	mux.Handle("GET "+wire.PathPayloads+"{commitment}/namespaces/{id}",
		httpx.BoundSilence(http.HandlerFunc(s.namespace), progressTimeout))
	mux.HandleFunc("POST "+wire.PathProposals, s.proposal)
	mux.HandleFunc("GET "+wire.PathStream, s.stream)
	mux.Handle("GET "+wire.PathHealth, check)
	mux.Handle("GET "+wire.PathMetrics, health.Scrape(reg))
	mux.HandleFunc("/", func(w http.ResponseWriter, _ *http.Request) {
		s.writeError(w, newError(http.StatusNotFound, NotFound,
			"no such path; see docs/services/cocoa.md for the routes"))
	})
	return mux
}

// Run serves until ctx ends. It closes the listener.
func (s *Server) Run(ctx context.Context) error {
	t := s.cfg.Time
	options := httpx.ServerOptions{
		ClientConns:   s.cfg.Readers.Connections,
		Conns:         s.cfg.Readers.All,
		HeaderTimeout: t.Header,
		Idle:          time.Minute,
		Grace:         shutdownGrace,
		// Uploads and streams set their own deadlines.
		Deadlines: &httpx.Deadlines{Read: t.Header + t.Request, Write: t.Header + 2*t.Request},
	}
	if err := httpx.Serve(ctx, s.listener, s.handler, options); err != nil {
		return fmt.Errorf("serve relay: %w", err)
	}
	return nil
}

// Close closes the listener of a server whose Run method was never called.
func (s *Server) Close() error {
	if err := s.listener.Close(); !errors.Is(err, net.ErrClosed) {
		return err
	}
	return nil
}

// writeJSON sends a JSON response that must not be cached.
func writeJSON(w http.ResponseWriter, status int, v any) {
	w.Header().Set("Cache-Control", "no-store")
	_ = httpx.WriteJSON(w, status, v) // encoding these types cannot fail
}
