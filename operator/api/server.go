package api

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/finality"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile/diskwatch"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/operator/explorer"
	"github.com/espresso-avs/espresso/operator/internal/reservations"
)

// Limits holds the server's resource limits. Start from DefaultLimits, because New rejects zero values.
type Limits struct {
	BodyBytes     int64         // maximum POST body, which base64 makes a third larger than the transaction
	TxBytes       int           // the node's maximum transaction size, or 0 if unknown
	Headers       int           // maximum headers per range
	Blocks        int           // maximum blocks per range
	RangeBytes    int64         // bytes of one range that are held in memory at a time
	Rate          float64       // requests per second per client (an IPv4 address or an IPv6 /64)
	Burst         int           // burst size per client
	Clients       int           // number of clients that the rate limiter tracks
	Streams       int           // open streams per client
	AllStreams    int           // open streams in total
	Conns         int           // connections in total
	ClientConns   int           // connections per client
	Heavy         int           // responses with payloads or proofs that are built concurrently, half per client
	Request       time.Duration // timeout for building a response, and for each MiB transferred
	Header        time.Duration // timeout for reading a request header
	Idle          time.Duration // timeout for idle keep-alive connections
	Heartbeat     time.Duration // an idle stream sends an empty line at this interval
	ShutdownGrace time.Duration // time for requests in progress when the node stops
	Origins       Origins       // web origins that may read responses (default: none)
}

// DefaultLimits returns limits that are suitable for a public node.
func DefaultLimits() Limits {
	return Limits{
		BodyBytes: 2 << 20, Headers: 500, Blocks: 100, RangeBytes: 32 << 20, Rate: 100, Burst: 200, Clients: 16_384,
		Streams: 32, AllStreams: 1024,
		Conns: 2048, ClientConns: 512, Heavy: 16, Request: 10 * time.Second, Header: 5 * time.Second, Idle: time.Minute,
		Heartbeat: 15 * time.Second, ShutdownGrace: 3 * time.Second,
	}
}

// WithStreams returns limits that allow each client n streams, as a reverse proxy needs. It raises the other limits to
// match, so that one client can use at most half of all streams and connections.
func (l Limits) WithStreams(n int) Limits {
	l.Streams, l.AllStreams, l.ClientConns = n, max(l.AllStreams, 2*n), max(l.ClientConns, 2*n)
	l.Conns = max(l.Conns, 2*l.ClientConns)
	return l
}

// unreadBytes returns the memory budget for responses that clients have not finished reading.
func (l Limits) unreadBytes() int64 { return int64(l.Heavy) * l.RangeBytes }

func (l Limits) check() error {
	counts := []int64{l.BodyBytes, int64(l.Headers), int64(l.Blocks), l.RangeBytes, int64(l.Burst), int64(l.Clients),
		int64(l.Streams),
		int64(l.AllStreams), int64(l.Conns), int64(l.ClientConns), int64(l.Heavy)}
	for _, n := range counts {
		if n <= 0 {
			return errors.New("api: every limit must be positive")
		}
	}
	for _, d := range []time.Duration{l.Request, l.Header, l.Idle, l.Heartbeat, l.ShutdownGrace} {
		if d <= 0 {
			return errors.New("api: every timeout must be positive")
		}
	}
	if l.Rate <= 0 {
		return errors.New("api: the rate must be positive")
	}
	if err := l.Origins.Check(); err != nil {
		return fmt.Errorf("api: origins: %w", err)
	}
	return nil
}

// Server serves the API. Create one with New.
type Server struct {
	node    Node
	limits  Limits
	log     zerolog.Logger
	now     func() time.Time
	metrics *metrics
	rates   *httpx.Rates
	streams *httpx.Counter
	heavy   *httpx.Slots
	fetches *blobReads
	sound   *soundnessWaiter
	unread  *httpx.Unread // limits the memory of responses being sent
	recent  *explorer.Explorer
	scanner *explorer.Scanner
	prover  func() *finality.Prover // created on first use, because a new full node has no status yet
	names   []schema.NamespaceName
	full    func(top types.Height) ([]*types.Checkpoint, error) // source of full certificates, or nil
	mux     *http.ServeMux
	own     []route // the built-in routes
	// refusals holds the error formatters of mounted routes, by pattern.
	refusals map[string]func(status int, e schema.Error) any
	handler  http.Handler
	dealings *DealingIndex
	blobs    Blobs // or nil
	bodies   *httpx.Bodies
	book     *reservations.Book // nil if the node offers no reservations
	sockets  sync.WaitGroup     // WebSockets, which net/http does not wait for

	// checkDisk is for the web page, whose snapshots belong to no request. It is nil until Serve is called.
	checkDisk atomic.Pointer[func() error]

	pace func(context.Context, netip.Addr, io.Writer) io.Writer // see PaceHistory

	servicesAsObject bool // see ServeEigenServicesAsObject
}

// New returns a server, or an error if limits is invalid. It registers its metrics with reg, and serves all of reg at
// /metrics and /v0/status/metrics. The function now is the clock for rate limits and for the time since the last block.
// New does not open a listener.
func New(node Node, reg *prometheus.Registry, log zerolog.Logger,
	now func() time.Time, limits Limits) (*Server, error) {
	if err := limits.check(); err != nil {
		return nil, err
	}
	m, err := newMetrics(reg)
	if err != nil {
		return nil, fmt.Errorf("register api metrics: %w", err)
	}
	s := &Server{
		node: node, limits: limits, log: log, now: now, metrics: m,
		rates:   httpx.NewRates(limits.Rate, limits.Burst, limits.Clients),
		streams: httpx.NewCounter(limits.Streams, limits.AllStreams),
		heavy:   httpx.NewSlots(limits.Heavy),
		fetches: newBlobReads(),
		sound:   &soundnessWaiter{node: node, now: now, longest: limits.Request / 2},
		bodies:  httpx.NewBodies(),
		unread:  httpx.NewUnread(limits.unreadBytes()/4, limits.unreadBytes()),
	}
	s.recent = explorer.New(explorer.Config{
		Chain: node, Moment: s.moment, Peers: node.Peers, News: node.News, Now: now,
		Names: func() []schema.NamespaceName { return s.names },
	})
	s.prover = sync.OnceValue(func() *finality.Prover { return finality.NewProver(node.Status().Params) })
	s.scanner, s.dealings = explorer.NewScanner(node, now), NewDealingIndex(node)
	s.mux, s.refusals = http.NewServeMux(), map[string]func(int, schema.Error) any{}
	s.own = s.routes(reg)
	for _, r := range s.own {
		s.handle(r)
	}
	s.handler = httpx.BoundSilence(s.withLimits(s.mux), limits.Request)
	return s, nil
}

// Handler returns the API's handler, for callers that run their own HTTP server.
func (s *Server) Handler() http.Handler { return s.bodies.Guard(s.handler, s.bodyRule, s.rejectBody) }

// Wrap wraps the API's handler in middleware. Call it before Serve.
func (s *Server) Wrap(by func(http.Handler) http.Handler) { s.handler = by(s.handler) }

// Serve serves requests until ctx ends, and then gives those in progress time to finish. It closes the listener.
func (s *Server) Serve(ctx context.Context, listener net.Listener) error {
	options := httpx.ServerOptions{
		ClientConns:   s.limits.ClientConns,
		Conns:         s.limits.Conns,
		HeaderTimeout: s.limits.Header,
		Idle:          s.limits.Idle,
		Grace:         s.limits.ShutdownGrace,
		Deadlines:     &httpx.Deadlines{Read: s.limits.Request, Write: s.limits.Request + s.limits.Header},
	}
	if s.book != nil {
		options.Favored = s.book.IsHolder
	}
	s.checkDisk.Store(new(func() error { return diskwatch.Check(ctx) }))
	defer s.sockets.Wait()
	defer s.fetches.stop()
	if err := httpx.Serve(ctx, listener, s.Handler(), options); err != nil {
		return fmt.Errorf("serve api: %w", err)
	}
	return nil
}
