package altda

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/internal/app/buyer"
	"github.com/espresso-avs/espresso/internal/atomicfile/diskwatch"
	"github.com/espresso-avs/espresso/internal/failover"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// Limits on HTTP connections.
const (
	clientConnections = 1024
	shutdownGrace     = 3 * time.Second
)

// Server is an alt-DA server. Create it with New.
type Server struct {
	cfg     Config
	network *network
	log     zerolog.Logger
	warn    *warnings
	now     func() time.Time
	metrics *metrics
	history *history
	puts    puts
	buyer   *buyer.Buyer // nil without a reservation

	lastBlockMs atomic.Int64 // the timestamp of the last block that watchChain verified
}

// New creates a server that accepts only what the verifier can verify. It does not contact any node.
func New(cfg Config, verifier *client.Verifier, log zerolog.Logger, now func() time.Time) (*Server, error) {
	all, err := client.New(cfg.Operators)
	if err != nil {
		return nil, err
	}
	s := &Server{
		cfg:     cfg,
		network: &network{verifier: verifier, all: all},
		log:     log,
		warn:    &warnings{log: log, now: now, kinds: map[string]repetition{}},
		now:     now,
		history: newHistory(cfg),
	}
	s.metrics = newMetrics(s.history)
	var nodes []*client.Client
	for _, url := range cfg.Operators {
		node, err := client.New([]string{url})
		if err != nil {
			return nil, err
		}
		nodes = append(nodes, node)
	}
	s.network.nodes = failover.Of(failover.Options{}, nodes, nil)
	return s, nil
}

// UseReservation makes the server submit through a reservation, unless b is nil. Call it before Run.
func (s *Server) UseReservation(b *buyer.Buyer) (err error) {
	if s.buyer = b; b != nil {
		s.network.reserved, err = client.New(s.cfg.Operators, b.Option())
	}
	return err
}

// Run serves requests until ctx ends, and closes the listener.
func (s *Server) Run(ctx context.Context, listener net.Listener) error {
	limits := httpx.ServerOptions{ClientConns: clientConnections, Grace: shutdownGrace}
	var watchers sync.WaitGroup
	defer watchers.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	watchers.Go(func() { s.watchChain(ctx) })
	watchers.Go(func() { s.network.watchNodes(ctx) })
	watchers.Go(func() { s.history.watch(ctx, s.network.all, s.log) })
	return httpx.Serve(ctx, listener, s.routes(), limits)
}

func (s *Server) routes() http.Handler {
	put, check := s.handler("put", s.put), health.All(s.problems, s.buyer.Problems)
	mux := http.NewServeMux()
	mux.Handle("POST /put", put)
	mux.Handle("POST /put/{commitment...}", put)
	mux.Handle("GET /get/{commitment}", s.handler("get", s.get))
	mux.Handle("GET /healthz", check)
	mux.Handle("GET /metrics", check.Metrics(append(s.metrics.collectors(), s.buyer.Metrics()...)...))
	// An input is encoded again for each submission, so it costs as much as JSON.
	rule := httpx.BodyRule{Limit: s.cfg.MaxInputBytes, Copies: httpx.JSONCopies}
	return httpx.NewBodies().Guard(mux, func(*http.Request) httpx.BodyRule { return rule },
		func(w http.ResponseWriter, _ *http.Request, status int, err error) {
			http.Error(w, publicMessage(status, err), status)
		})
}

// operation returns the body of a successful response, or an error and its HTTP status.
type operation func(*http.Request) (body []byte, status int, err error)

// handler limits, measures and logs an operation (put or get). Each operation has its own limit on concurrent requests,
// so that a stalled chain, which blocks every put, does not block reads. A request beyond the limit is rejected.
func (s *Server) handler(name string, run operation) http.HandlerFunc {
	slots := httpx.NewCounter(s.cfg.MaxRequests, 2*s.cfg.MaxRequests)
	return func(w http.ResponseWriter, r *http.Request) {
		began := s.now()
		var body []byte
		status, err := http.StatusTooManyRequests, errors.New("too many concurrent requests; raise max_requests")
		if from := httpx.ClientOf(r.RemoteAddr); slots.Acquire(from) {
			defer slots.Release(from)
			body, status, err = run(r)
		}
		s.metrics.requests.WithLabelValues(name, strconv.Itoa(status)).Inc()
		s.metrics.seconds.WithLabelValues(name).Observe(s.now().Sub(began).Seconds())
		if err != nil {
			s.logFailure(r, name, status, err)
			if errors.Is(err, diskwatch.ErrDisk) {
				w.Header().Set("Retry-After", "5")
			}
			http.Error(w, publicMessage(status, err), status)
			return
		}
		w.Header().Set("Content-Type", "application/octet-stream")
		_, _ = w.Write(body) // the client may have disconnected
	}
}

// logFailure logs the cause of an error response, because Optimism's client reports only the status.
func (s *Server) logFailure(r *http.Request, operation string, status int, err error) {
	if r.Context().Err() != nil {
		s.warn.about(operation).Str("operation", operation).Msg("alt-DA client disconnected before the response")
		return
	}
	s.warn.about(operation+strconv.Itoa(status)).Err(err).Str("operation", operation).Int("status", status).
		Msg("alt-DA request failed")
}

// publicMessage hides the errors of nodes, because they contain the nodes' URLs.
func publicMessage(status int, err error) string {
	if large, ok := errors.AsType[*http.MaxBytesError](err); ok {
		return errAboveLimit(large.Limit).Error()
	}
	if status == http.StatusServiceUnavailable && !errors.Is(err, httpx.ErrBusy) &&
		!errors.Is(err, diskwatch.ErrDisk) {
		return "no node returned a valid proof in time; retry, and see the server's log for the cause"
	}
	return err.Error()
}

func errAboveLimit(limit int64) error {
	return fmt.Errorf("the input is larger than max_input_bytes (%d); restart op-batcher with "+
		"--max-l1-tx-size-bytes=%d or less", limit, min(limit, maxFrameData))
}

func (s *Server) put(r *http.Request) ([]byte, int, error) {
	if s.cfg.ReadOnly {
		return nil, http.StatusForbidden, errors.New("this server is configured with read_only")
	}
	if r.PathValue("commitment") != "" {
		// A put that already names its commitment must be using a keccak commitment, because a client cannot compute
		// any other kind in advance. This server does not support those.
		return s.reject([]byte(r.URL.Path), http.StatusBadRequest, errKeccak)
	}
	input, err := io.ReadAll(r.Body)
	var tooLarge *http.MaxBytesError
	switch {
	case errors.As(err, &tooLarge):
		return s.reject(input, http.StatusRequestEntityTooLarge, errAboveLimit(tooLarge.Limit))
	case errors.Is(err, httpx.ErrBusy):
		return nil, http.StatusServiceUnavailable, err
	case err != nil:
		return nil, http.StatusBadRequest, fmt.Errorf("read the input: %w", err)
	case len(input) == 0:
		return nil, http.StatusBadRequest, errors.New("the input is empty")
	}
	if err := checkFrames(input); err != nil {
		return s.reject(input, http.StatusRequestEntityTooLarge, err)
	}
	// The server stores no inputs, but it must record the payments for a reservation.
	if err := diskwatch.Check(r.Context()); err != nil && s.cfg.Reservation.Enabled() {
		return nil, http.StatusServiceUnavailable, err
	}
	return s.store(r.Context(), httpx.ClientOf(r.RemoteAddr), input)
}

// reject responds to a put that no retry can fix. input is whatever identifies the put's retries.
func (s *Server) reject(input []byte, status int, reason error) ([]byte, int, error) {
	s.puts.recordRejection(hashOf(input), reason, s.now())
	return nil, status, reason
}

// store responds to a valid put, and records the outcome.
func (s *Server) store(ctx context.Context, from netip.Prefix, input []byte) ([]byte, int, error) {
	a, overlaps := s.puts.begin(from, input)
	defer s.puts.end(a)
	if overlaps {
		s.warn.about("overlap").Msg("a client's puts overlap; if it is op-batcher, set " +
			"--altda.max-concurrent-da-requests=1, because op-node drops frames that are out of order")
	}
	c, err := s.order(ctx, input)
	switch {
	case errors.Is(err, errTooLarge):
		return s.reject(input, http.StatusRequestEntityTooLarge, err)
	case err != nil && ctx.Err() != nil:
		s.puts.recordDisconnect(a.input, s.now())
		return nil, http.StatusServiceUnavailable, err
	case err != nil:
		s.puts.recordFailure(a.input, s.now())
		return nil, http.StatusServiceUnavailable, err
	}
	s.puts.recordSuccess(a.input)
	s.history.include(c)
	s.metrics.bytes.WithLabelValues("put").Add(float64(len(input)))
	s.log.Info().Uint64("height", uint64(c.height)).Int("bytes", len(input)).Msg(
		"stored an alt-DA input on the sequencer")
	return c.encode(), http.StatusOK, nil
}

// get responds with 404 only if the input provably does not exist. op-node retries after any other error, but a 404 can
// make it stop permanently.
func (s *Server) get(r *http.Request) ([]byte, int, error) {
	c, err := parseCommitment(r.PathValue("commitment"))
	if err != nil {
		return nil, http.StatusBadRequest, err
	}
	input, err := s.network.get(r.Context(), s.cfg.Timeout, c)
	if errors.Is(err, errAbsent) {
		return nil, http.StatusNotFound, err
	}
	if err != nil {
		return nil, http.StatusServiceUnavailable, err
	}
	s.history.include(c)
	s.metrics.bytes.WithLabelValues("get").Add(float64(len(input)))
	return input, http.StatusOK, nil
}
