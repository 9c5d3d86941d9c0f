package altda

import (
	"context"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/health"
)

// pollInterval is the time between two checks of the chain.
const pollInterval = 5 * time.Second

// status is what the health check reports. It is safe for concurrent use.
type status struct {
	mu        sync.Mutex // guards the fields below
	lastBlock time.Time  // the timestamp of the last block that watchChain verified
	putFailed time.Time  // when the last request to store data failed; zero if it succeeded
}

func (s *status) recordPut(err error, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.putFailed = (time.Time{}); err != nil {
		s.putFailed = now
	}
}

func (s *status) recordBlock(created time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lastBlock = created
}

// problems is the health check. A failed request to store data (a put) counts only for a while, because a load balancer
// sends no further puts to an unhealthy server.
func (s *Server) problems() []health.Problem {
	s.status.mu.Lock()
	defer s.status.mu.Unlock()
	var out []health.Problem
	recent := s.now().Add(-health.ChainTimeout)
	if !s.status.lastBlock.After(recent) {
		out = append(out, health.Problem{Reason: "chain", Detail: "no block from the last " +
			health.ChainTimeout.String() + " has been verified; check the log, the operators and the system clock"})
	}
	if s.status.putFailed.After(recent) {
		out = append(out, health.Problem{Reason: "put", Detail: "the last input could not be stored; check the log"})
	}
	return out
}

// watchChain verifies the latest block until ctx ends. This also keeps the verifier's stake tables current, so that
// requests do not have to wait for them.
func (s *Server) watchChain(ctx context.Context) {
	for {
		block, err := s.network.recentBlock(ctx, s.cfg.Timeout, s.now().Add(-health.ChainTimeout))
		if err == nil {
			s.status.recordBlock(time.UnixMilli(int64(block.Header.TimestampMs)))
			s.metrics.height.Set(float64(block.Height))
		} else if ctx.Err() == nil {
			s.log.Warn().Err(err).Msg("failed to verify a recent block")
		}
		if clock.Sleep(ctx, pollInterval) != nil {
			return
		}
	}
}

type metrics struct {
	requests *prometheus.CounterVec
	seconds  *prometheus.HistogramVec
	bytes    *prometheus.CounterVec
	height   prometheus.Gauge
}

func newMetrics() *metrics {
	return &metrics{
		requests: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "espresso_altda_requests_total",
			Help: "Alt-DA requests by operation (put or get) and HTTP status.",
		}, []string{"operation", "code"}),
		seconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "espresso_altda_request_seconds",
			Help:    "Duration of alt-DA requests by operation.",
			Buckets: prometheus.ExponentialBuckets(0.005, 3, 10),
		}, []string{"operation"}),
		bytes: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "espresso_altda_input_bytes_total",
			Help: "Bytes of inputs that were stored (put) or returned (get).",
		}, []string{"operation"}),
		height: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "espresso_altda_verified_height",
			Help: "Height of the latest block that the health check verified.",
		}),
	}
}

func (m *metrics) collectors() []prometheus.Collector {
	return []prometheus.Collector{m.requests, m.seconds, m.bytes, m.height}
}
