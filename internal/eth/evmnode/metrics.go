package evmnode

import "github.com/prometheus/client_golang/prometheus"

// metrics describe the use of an Endpoint.
type metrics struct {
	calls         prometheus.Counter
	rejected      *prometheus.CounterVec
	seconds       prometheus.Histogram
	sockets       prometheus.Gauge
	subscriptions prometheus.Gauge
}

func newMetrics() *metrics {
	m := &metrics{
		calls: prometheus.NewCounter(prometheus.CounterOpts{Name: "espresso_rpc_calls_total",
			Help: "JSON-RPC calls within the rate limit. Each call in a batch counts."}),
		rejected: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "espresso_rpc_rejected_total",
			Help: "JSON-RPC requests that were rejected, by the key of the limit under rpc."}, []string{"limit"}),
		seconds: prometheus.NewHistogram(prometheus.HistogramOpts{Name: "espresso_rpc_request_seconds",
			Help: "Time to execute a JSON-RPC request.", Buckets: []float64{0.005, 0.025, 0.1, 0.5, 1, 5, 30}}),
		sockets: prometheus.NewGauge(prometheus.GaugeOpts{Name: "espresso_rpc_websockets",
			Help: "Open WebSocket connections."}),
		subscriptions: prometheus.NewGauge(prometheus.GaugeOpts{Name: "espresso_rpc_subscriptions",
			Help: "Active subscriptions and filters."}),
	}
	for _, limit := range []string{"hosts", "origins", "rate_per_second", "concurrent", "subscriptions",
		"request_bytes", "response_bytes", "batch", "log_blocks", "timeout"} {
		m.rejected.WithLabelValues(limit) // a series must exist before its first increase can be seen
	}
	return m
}

// count records a rejection if a limit caused it, and returns it.
func (m *metrics) count(r *rejection) *rejection {
	if r.limit != "" {
		m.rejected.WithLabelValues(r.limit).Inc()
	}
	return r
}

// Metrics returns the server's metrics. They only count requests if the server has an Endpoint.
func (s *Server) Metrics() []prometheus.Collector {
	m := s.metrics
	return []prometheus.Collector{m.calls, m.rejected, m.seconds, m.sockets, m.subscriptions}
}
