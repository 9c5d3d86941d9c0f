package api

import (
	"context"
	"fmt"
	"net/http"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/espresso-avs/espresso/client/reserved"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// route describes one route of the API. Exactly one of answer, stream and raw is set.
type route struct {
	method, path string
	heavy        bool                             // the response contains payloads or proofs
	answer       func(*http.Request) (any, error) // returns the JSON value for a 200 response
	// stream returns the function that builds each block's lines, for a stream that starts at the path's {height}.
	stream func(*http.Request) (LineBuilder, error)
	raw    http.HandlerFunc
	// a literal path segment that is registered as a parameter (see Route.Word)
	word      string
	httpError func(status int, e schema.Error) any // formats errors, or nil for schema.Error
}

func (r route) String() string { return r.method + " " + r.path }

// wordSegment is the name of the path parameter that stands in for a literal segment, if that segment would conflict
// with another route (see Route.Word).
const wordSegment = "word"

// pattern returns the route's ServeMux pattern. The root path needs {$}, because a lone slash matches every path.
func (r route) pattern() string {
	switch {
	case r.path == "/":
		return r.String() + "{$}"
	case r.word != "":
		return strings.Replace(r.String(), "/"+r.word+"/", "/{"+wordSegment+"}/", 1)
	default:
		return r.String()
	}
}

// routes returns all built-in routes. They are documented in docs/openapi.yaml.
func (s *Server) routes(reg *prometheus.Registry) []route {
	const get, av = http.MethodGet, "/v0/availability"
	others := slices.Concat(s.explorerRoutes(), s.scanRoutes(), s.searchRoutes(), s.reservationRoutes())
	return slices.Concat(others, s.statusRoutes(reg), []route{
		{method: http.MethodPost, path: "/v0/submit/submit", raw: s.submit},

		{method: get, path: av + "/header/{height}", answer: s.header},
		{method: get, path: av + "/header/hash/{hash}", answer: s.headerByHash},
		{method: get, path: av + "/header/{from}/{until}", answer: s.headers},
		{method: get, path: av + "/block/{height}", answer: s.block, heavy: true},
		{method: get, path: av + "/block/hash/{hash}", answer: s.blockByHash, heavy: true},
		{method: get, path: av + "/block/{from}/{until}", answer: s.blocks},
		{method: get, path: av + "/block/{height}/namespace/{namespace}", answer: s.namespace, heavy: true},
		{method: get, path: av + "/block/{from}/{until}/namespaces/{namespaces}", answer: s.parts, heavy: true},
		{method: get, path: av + "/leaf/{height}", answer: s.leaf},
		{method: get, path: av + "/leaf/{from}/{until}", answer: s.leaves},
		{method: get, path: av + "/leaf/hash/{hash}", answer: s.leafByHash},
		{method: get, path: av + "/payload/{height}", answer: s.payload, heavy: true},
		{method: get, path: av + "/payload/block-hash/{hash}", answer: s.payloadByHash, heavy: true},
		{method: get, path: av + "/transaction/hash/{hash}", answer: s.transaction, heavy: true},
		{method: get, path: av + "/transaction/hash/{hash}/noproof", answer: s.transactionNoProof, heavy: true},
		{method: get, path: av + "/blob/{height}/{namespace}/{index}", raw: s.serveBlob},
		{method: get, path: av + "/blobs/{height}/{namespace}/{indexes}", raw: s.serveBlobs},
		{method: http.MethodPost, path: submitBlobPath, raw: s.submitBlob},
		{method: get, path: av + "/limits", answer: s.limitsResponse},
		{method: get, path: av + "/stream/headers/{height}", stream: s.streamHeaders},
		{method: get, path: av + "/stream/blocks/{height}", stream: s.streamBlocks},
		{method: get, path: av + "/stream/blocks/{height}/namespace/{namespace}", stream: s.streamNamespace},
		{method: get, path: av + "/stream/transactions/{height}/namespace/{namespace}", stream: s.streamTransactions},
		{method: get, path: "/v0/checkpoint/latest", answer: s.checkpointLatest},
		{method: get, path: "/v0/checkpoint/resume", answer: s.resumption, heavy: true},
		{method: get, path: "/v0/checkpoint/full/{height}", answer: s.fullCertificates},
		{method: get, path: "/v0/checkpoint/{height}", answer: s.checkpoint},
		{method: get, path: "/v0/checkpoint/{height}/below/{anchor}", answer: s.ancestry},
		{method: get, path: "/v0/evidence", answer: s.evidence},
		{method: get, path: "/v0/evidence/stream", raw: s.streamEvidence},
		{method: get, path: "/v0/evidence/fallback", answer: s.fallbackCommit},
		{method: get, path: "/v0/evidence/conflict", answer: s.conflict},
		{method: get, path: "/v0/evidence/certificates/{height}/{era}/{view}/{lane}", answer: s.certificates,
			heavy: true},

		{method: get, path: "/v0/node/block-height", answer: s.blockCount},
		{method: get, path: "/v0/node/transactions/count", answer: s.transactionCount},
		{method: get, path: "/v0/node/payloads/size", answer: s.payloadSize},
		{method: get, path: "/v0/node/stake-table/current", answer: s.tableCurrent},
		{method: get, path: "/v0/node/stake-table/{epoch}", answer: s.table},
		{method: get, path: "/v0/node/stake-table/{epoch}/planned", answer: s.plannedTable, heavy: true},
		{method: get, path: "/v0/node/dealing/{epoch}", answer: s.dealing, heavy: true},
	})
}

// statusRoutes returns the routes for monitoring.
func (s *Server) statusRoutes(reg *prometheus.Registry) []route {
	const get = http.MethodGet
	scrape := health.Scrape(reg).ServeHTTP
	return []route{
		{method: get, path: "/v0/status", answer: s.status},
		{method: get, path: "/v0/status/block-height", answer: s.height},
		{method: get, path: "/v0/status/success-rate", answer: s.successRate},
		{method: get, path: "/v0/status/time-since-last-decide", answer: s.sinceDecide},
		{method: get, path: "/v0/status/metrics", raw: scrape},
		{method: get, path: "/metrics", raw: scrape},
		{method: get, path: "/healthcheck", raw: s.healthcheck},
		{method: get, path: "/v0/healthcheck", raw: s.healthcheck},
		{method: get, path: "/v1/healthcheck", raw: s.healthcheck},
		{method: get, path: "/healthz", raw: s.healthz},
		{method: get, path: "/readyz", raw: s.readyz},

		{method: get, path: "/eigen/node", answer: s.eigenNode},
		{method: get, path: "/eigen/node/health", raw: s.eigenHealth},
		{method: get, path: "/eigen/node/services", answer: s.eigenServices},
		{method: get, path: "/eigen/node/services/{id}/health", raw: s.eigenServiceHealth},
	}
}

// explorerRoutes returns the routes for the web page and its data.
func (s *Server) explorerRoutes() []route {
	const get, explorer = http.MethodGet, "/v0/explorer"
	return []route{
		{method: get, path: "/", raw: s.page},
		{method: get, path: explorer + "/live", answer: s.live},
		{method: get, path: explorer + "/totals", answer: s.totals},
		{method: get, path: explorer + "/account", answer: s.account},
		{method: get, path: explorer + "/operator/{operator}", answer: s.attendance, heavy: true},
		{method: get, path: explorer + "/blocks/{from}/{until}", answer: s.summaries},
		{method: get, path: explorer + "/contents/{height}", answer: s.contents, heavy: true},
		{method: get, path: explorer + "/namespace/{namespace}", answer: s.activity, heavy: true},
		{method: get, path: explorer + "/transaction/{hash}", answer: s.transactionState},
		{method: get, path: explorer + "/decryption/{hash}", answer: s.decryption, heavy: true},
		{method: get, path: explorer + "/evidence", answer: s.evidenceSummaries, heavy: true},
	}
}

func (s *Server) searchRoutes() []route {
	const get, search = http.MethodGet, "/v0/search"
	return []route{
		{method: get, path: search + "/headers", answer: s.searchHeaders},
		{method: get, path: search + "/transactions/{namespace}", answer: s.searchTransactions, heavy: true},
	}
}

// handle registers a route.
func (s *Server) handle(r route) {
	handler := r.raw
	switch {
	case r.answer != nil:
		handler = s.jsonHandler(r)
	case r.stream != nil:
		handler = s.streamHandler(r.stream)
	}
	if r.stream == nil {
		handler = s.withPacing(handler)
	}
	s.mux.HandleFunc(r.pattern(), s.withMetrics(r.path, handler))
	if r.httpError != nil {
		s.refusals[r.pattern()] = r.httpError
	}
}

// jsonHandler runs a route that responds with JSON.
func (s *Server) jsonHandler(r route) http.HandlerFunc {
	return func(w http.ResponseWriter, req *http.Request) {
		v, release, err := s.prepare(req, r)
		defer release()
		if list, ok := v.(*Range); ok && err == nil {
			err = s.writeRange(w, req, list)
		} else if err == nil {
			err = writeJSON(w, http.StatusOK, v)
		}
		if err != nil {
			s.writeError(w, req, err)
		}
	}
}

// smallResponse is the size up to which a response without payloads or proofs is not charged to the memory budget for
// unread responses. The limit on connections already bounds the memory of such responses.
const smallResponse = 64 << 10

// prepare runs a route's handler and returns a *Range or the encoded response. Until the caller calls release, the
// response counts against the memory limit for responses that clients have not read.
func (s *Server) prepare(req *http.Request, r route) (v any, release func(), err error) {
	ctx, cancel := context.WithTimeout(req.Context(), s.limits.Request)
	defer cancel()
	client, calls := httpx.ClientOf(req.RemoteAddr), 0
	build := func() (any, int64, error) {
		// A request with a body cannot be run a second time, because the first run consumed the body.
		if calls++; calls > 1 && r.method != http.MethodGet {
			return nil, 0, ErrUnavailable
		}
		v, err := r.answer(req.WithContext(ctx))
		if _, streamed := v.(*Range); streamed || err != nil {
			return v, 0, err
		}
		body, err := encode(v)
		return body, int64(len(body)), err
	}
	var size int64
	if r.heavy {
		v, size, err = buildHeavy(ctx, s, client, build)
	} else if v, size, err = build(); size <= smallResponse {
		return v, func() {}, err
	} else if !s.unread.TryAcquire(client, size) {
		// The memory limit for unread responses is reached. Fail instead of waiting, because nothing would limit the
		// memory of the waiting responses.
		err = ErrUnavailable
	}
	if err != nil {
		return nil, func() {}, err
	}
	return v, func() { s.unread.Release(client, size) }, nil
}

// withMetrics records request metrics. It labels them with the route's pattern, to keep the cardinality low.
func (s *Server) withMetrics(path string, next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		start, rec := s.now(), &recorder{ResponseWriter: w, status: http.StatusOK}
		defer func() {
			s.metrics.requests.WithLabelValues(path, strconv.Itoa(rec.status)).Inc()
			s.metrics.seconds.WithLabelValues(path).Observe(s.now().Sub(start).Seconds())
		}()
		next(rec, r)
	}
}

// withLimits wraps all routes. It recovers from panics, applies CORS and the rate limit, and replaces the mux's
// plain-text errors with JSON.
func (s *Server) withLimits(mux *http.ServeMux) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		defer func() {
			v := recover()
			if v == http.ErrAbortHandler { //nolint:errorlint // net/http compares it the same way
				panic(v) //nolint:forbidigo // net/http's own way to cut a connection
			}
			if v != nil {
				s.log.Error().Interface("panic", v).Bytes("stack", debug.Stack()).Str("path", r.URL.Path).
					Msg("api request failed")
				s.writeError(w, r, fmt.Errorf("panic: %v", v))
			}
		}()
		w.Header().Set("X-Content-Type-Options", "nosniff")
		if httpx.CORS(s.limits.Origins, w, r, reserved.HeaderName) {
			return // a preflight response is cheaper than a rate limit error
		}
		r, exempt := s.admitReserved(r)
		if !exempt && !s.rates.Allow(httpx.ClientOf(r.RemoteAddr), s.now()) {
			s.metrics.limited.Inc()
			s.writeError(w, r, later(http.StatusTooManyRequests, schema.ReasonRate,
				"Reduce the request rate. A stream delivers many blocks with one request.", 1,
				"more than %g requests a second", s.limits.Rate))
			return
		}
		if _, pattern := mux.Handler(r); pattern == "" {
			s.unrouted(w, r, mux)
			return
		}
		mux.ServeHTTP(w, r)
	})
}

// unrouted responds to a request that matches no route, with 404 or 405 as the mux decides.
func (s *Server) unrouted(w http.ResponseWriter, r *http.Request, mux *http.ServeMux) {
	rec := &statusRecorder{header: http.Header{}}
	mux.ServeHTTP(rec, r)
	if rec.status == http.StatusMethodNotAllowed {
		w.Header().Set("Allow", rec.header.Get("Allow"))
		s.writeError(w, r, httpErrorf(http.StatusMethodNotAllowed, schema.ReasonMethod, "Use "+rec.header.Get("Allow")+
			".",
			"%s is not allowed here", r.Method))
		return
	}
	s.writeError(w, r, noSuchPath())
}

// noSuchPath returns the error for an unknown route. Clients match on its text to detect older nodes.
func noSuchPath() error { return notFound("docs/openapi.yaml lists every path.", "no such path") }

// recorder records the status of a response.
type recorder struct {
	http.ResponseWriter
	status int
}

// WriteHeader implements http.ResponseWriter.
func (r *recorder) WriteHeader(status int) {
	r.status = status
	r.ResponseWriter.WriteHeader(status)
}

// Unwrap lets http.ResponseController reach deadlines and flushing.
func (r *recorder) Unwrap() http.ResponseWriter { return r.ResponseWriter }

// statusRecorder records a response's status and header, and discards its body.
type statusRecorder struct {
	header http.Header
	status int
}

// Header implements http.ResponseWriter.
func (s *statusRecorder) Header() http.Header { return s.header }

// Write implements http.ResponseWriter.
func (s *statusRecorder) Write(b []byte) (int, error) { return len(b), nil }

// WriteHeader implements http.ResponseWriter.
func (s *statusRecorder) WriteHeader(status int) { s.status = status }

type metrics struct {
	requests *prometheus.CounterVec
	seconds  *prometheus.HistogramVec
	limited  prometheus.Counter
	streams  prometheus.Gauge
}

func newMetrics(reg *prometheus.Registry) (*metrics, error) {
	m := &metrics{
		requests: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "espresso_api_requests_total",
			Help: "HTTP requests by route and status."}, []string{"route", "code"}),
		seconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{Name: "espresso_api_request_seconds",
			Help: "Response time in seconds, by route.", Buckets: prometheus.ExponentialBuckets(0.0005, 4, 9)},
			[]string{"route"}),
		limited: prometheus.NewCounter(prometheus.CounterOpts{Name: "espresso_api_rate_limited_total",
			Help: "Requests rejected by the rate limit."}),
		streams: prometheus.NewGauge(prometheus.GaugeOpts{Name: "espresso_api_streams", Help: "Open streams."}),
	}
	for _, c := range []prometheus.Collector{m.requests, m.seconds, m.limited, m.streams} {
		if err := reg.Register(c); err != nil {
			return nil, err
		}
	}
	return m, nil
}

// since returns the seconds from then to now. It is never negative, even if the clock was set back.
func since(now, then time.Time) float64 { return max(0, now.Sub(then).Seconds()) }
