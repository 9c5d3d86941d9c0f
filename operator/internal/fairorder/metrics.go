package fairorder

import "github.com/prometheus/client_golang/prometheus"

type metrics struct {
	lists    prometheus.Counter
	failures *prometheus.CounterVec
	delivery prometheus.Histogram
	pending  prometheus.GaugeFunc
}

func newMetrics(s *Service) *metrics {
	m := &metrics{
		lists: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "espresso_fair_lists_total",
			Help: "Lists of transactions that this operator had timestamped for fair ordering.",
		}),
		failures: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "espresso_fair_failures_total",
			Help: "Failed steps of fair ordering: timestamp or cutoff (no quorum signed), late (a list missed its " +
				"cut-off and was timestamped again), sign (the signer failed) or read (a block was unreadable).",
		}, []string{"step"}),
		delivery: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name:    "espresso_fair_delivery_seconds",
			Help:    "Time from accepting a transaction for fair ordering until its position is final.",
			Buckets: prometheus.ExponentialBuckets(0.25, 2, 10),
		}),
		pending: prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "espresso_fair_pending_bytes",
			Help: "Size of the transactions that this operator accepted for fair ordering and that are not delivered.",
		}, func() float64 {
			s.mu.Lock()
			defer s.mu.Unlock()
			size := s.ownBytes
			for _, r := range s.reserved {
				size += r.bytes
			}
			return float64(size)
		}),
	}
	for _, step := range []string{"timestamp", "cutoff", "late", "sign", "read"} {
		m.failures.WithLabelValues(step)
	}
	return m
}

// Metrics returns the service's collectors, for the node's registry.
func (s *Service) Metrics() []prometheus.Collector {
	return []prometheus.Collector{s.metrics.lists, s.metrics.failures, s.metrics.delivery, s.metrics.pending}
}
