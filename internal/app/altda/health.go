package altda

import (
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/health"
)

// pollInterval is the time between two checks of the chain or the nodes.
const pollInterval = 5 * time.Second

// problems is the health check.
func (s *Server) problems() (out []health.Problem) {
	now := s.now()
	if now.Sub(time.UnixMilli(s.lastBlockMs.Load())) >= health.ChainTimeout {
		out = append(out, health.Problem{Reason: "chain", Detail: "no block from the last " +
			health.ChainTimeout.String() + " has been verified; check the log, the operators and the system clock"})
	}
	return append(out, s.puts.problems(now)...)
}

// watchChain verifies the latest block until ctx ends. This also keeps the verifier's stake tables current, so that
// requests do not have to wait for them.
func (s *Server) watchChain(ctx context.Context) {
	for {
		block, err := s.network.recentBlock(ctx, s.cfg.Timeout, s.now().Add(-health.ChainTimeout))
		if err == nil {
			s.lastBlockMs.Store(int64(block.Header.TimestampMs))
			s.history.include(commitment{namespace: s.cfg.Namespace, height: block.Height})
			s.metrics.height.Set(float64(block.Height))
		} else if ctx.Err() == nil {
			s.warn.about("chain").Err(err).Msg("failed to verify a recent block")
		}
		if clock.Sleep(ctx, pollInterval) != nil {
			return
		}
	}
}

type metrics struct {
	requests   *prometheus.CounterVec
	seconds    *prometheus.HistogramVec
	bytes      *prometheus.CounterVec
	height     prometheus.Gauge
	unarchived prometheus.GaugeFunc
}

func newMetrics(h *history) *metrics {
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
		unarchived: prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "espresso_altda_unarchived_namespaces",
			Help: "1 if no reachable node permanently keeps the chain's inputs, and otherwise 0.",
		}, func() float64 { return float64(len(h.watcher.Shortfall().Namespaces)) }),
	}
}

func (m *metrics) collectors() []prometheus.Collector {
	return []prometheus.Collector{m.requests, m.seconds, m.bytes, m.height, m.unarchived}
}
