package api

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/operator/explorer"
	"github.com/espresso-avs/espresso/operator/httplimit"
)

// Limits bound what clients may ask. Zero values are refused by New: start from DefaultLimits.
type Limits struct {
	BodyBytes     int64         // of a POST body; base64 takes a third more than the transaction
	TxBytes       int           // the largest transaction that the node takes, to be told; 0: not known
	Headers       int           // headers in one range
	Blocks        int           // blocks in one range
	RangeBytes    int64         // bytes of one range that are held in memory at a time
	Rate          float64       // requests a second per client (an IPv4 address or an IPv6 /64)
	Burst         int           // requests at once per client
	Clients       int           // rate buckets kept
	Streams       int           // open streams per client
	AllStreams    int           // open streams in all
	Conns         int           // connections in all
	ClientConns   int           // connections per client
	Heavy         int           // answers with payloads or proofs in the making at once
	Request       time.Duration // for making an answer, and for each MiB that a client sends or reads
	Header        time.Duration // for reading a request's header
	Idle          time.Duration // of a kept connection
	Heartbeat     time.Duration // of a stream on which nothing was written for so long: an empty line
	ShutdownGrace time.Duration // for answers under way when the node stops
	Origins       Origins       // of web pages that may read the answers; none by default
}

// DefaultLimits suit a public node.
func DefaultLimits() Limits {
	return Limits{
		BodyBytes: 2 << 20, Headers: 500, Blocks: 100, RangeBytes: 32 << 20, Rate: 100, Burst: 200, Clients: 16_384,
		Streams: 32, AllStreams: 1024,
		Conns: 2048, ClientConns: 512, Heavy: 16, Request: 10 * time.Second, Header: 5 * time.Second, Idle: time.Minute,
		Heartbeat: 15 * time.Second, ShutdownGrace: 3 * time.Second,
	}
}

// unreadBytes is what answers with payloads may take in memory while their clients read them.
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

// Server answers HTTP. Make it with New.
type Server struct {
	node    Node
	limits  Limits
	log     zerolog.Logger
	now     func() time.Time
	metrics *metrics
	rates   *httplimit.Rates
	streams *httplimit.Counter
	heavy   chan struct{}
	unread  *httplimit.Unread // heavy answers on their way
	recent  *explorer.Explorer
	scanner *explorer.Scanner
	names   []schema.NamespaceName
	mux     *http.ServeMux
	own     []route // beside those that are mounted
	// refusals are the forms of bodies other than schema.Error, by pattern
	refusals map[string]func(status int, e schema.Error) any
	handler  http.Handler
	sockets  sync.WaitGroup // WebSockets, which net/http does not wait for
}

// New builds a server. Its metrics are registered with reg, and everything that reg has is shown at status/metrics. now
// is the clock of the rate buckets and of time-since-last-decide. New opens nothing.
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
		rates:   httplimit.NewRates(limits.Rate, limits.Burst, limits.Clients),
		streams: httplimit.NewCounter(limits.Streams, limits.AllStreams),
		heavy:   make(chan struct{}, limits.Heavy),
		unread:  httplimit.NewUnread(limits.unreadBytes()/4, limits.unreadBytes()),
	}
	s.recent = explorer.New(explorer.Config{
		Chain: node, Moment: s.moment, Peers: node.Peers, News: node.News, Now: now,
		Names: func() []schema.NamespaceName { return s.names },
	})
	s.scanner = explorer.NewScanner(node, now)
	s.mux, s.refusals = http.NewServeMux(), map[string]func(int, schema.Error) any{}
	s.own = s.routes(reg)
	for _, r := range s.own {
		s.handle(r)
	}
	s.handler = httplimit.BoundSilence(s.withLimits(s.mux), limits.Request)
	return s, nil
}

// Handler is the whole API, for callers that serve it themselves.
func (s *Server) Handler() http.Handler { return s.handler }

// Wrap puts another handler before the API. Call it before Serve.
func (s *Server) Wrap(by func(http.Handler) http.Handler) { s.handler = by(s.handler) }

// Serve answers on a listener until ctx ends, then lets answers under way finish. It closes the listener.
func (s *Server) Serve(ctx context.Context, listener net.Listener) error {
	server := &http.Server{
		Handler:           s.handler,
		ReadHeaderTimeout: s.limits.Header,
		ReadTimeout:       s.limits.Request,
		WriteTimeout:      s.limits.Request + s.limits.Header,
		IdleTimeout:       s.limits.Idle,
		MaxHeaderBytes:    16 << 10,
	}
	defer s.sockets.Wait()
	limited := httplimit.Listen(listener, httplimit.NewCounter(s.limits.ClientConns, s.limits.Conns))
	if err := httplimit.Serve(ctx, server, limited, s.limits.ShutdownGrace); err != nil {
		return fmt.Errorf("serve api: %w", err)
	}
	return nil
}
