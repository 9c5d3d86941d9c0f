package progress

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// RPC counts a node's requests to Ethereum, under the metric names of EigenLayer's specification for AVS nodes.
type RPC struct {
	requests *prometheus.CounterVec
	seconds  *prometheus.HistogramVec
}

var _ prometheus.Collector = (*RPC)(nil)

// NewRPC returns a collector for the node's registry. Pass its ObserveClient method in chain.Config.
func NewRPC() *RPC {
	labels, constant := []string{"method", "client_version"}, prometheus.Labels{"avs_name": avsName}
	return &RPC{
		requests: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "eigen_rpc_request_total",
			Help: "JSON-RPC requests to Ethereum, by method.", ConstLabels: constant}, labels),
		seconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{Name: "eigen_rpc_request_duration_seconds",
			Help: "Duration of JSON-RPC requests to Ethereum, by method. Each request in a batch counts with " +
				"the duration of the whole batch.",
			ConstLabels: constant, Buckets: prometheus.ExponentialBuckets(0.001, 4, 8)}, labels),
	}
}

// ObserveClient records a completed or failed request to an endpoint that runs the given Ethereum client.
func (r *RPC) ObserveClient(method, clientVersion string, took time.Duration) {
	r.requests.WithLabelValues(method, clientVersion).Inc()
	r.seconds.WithLabelValues(method, clientVersion).Observe(took.Seconds())
}

// Observe is like ObserveClient, with the client version "unknown".
func (r *RPC) Observe(method string, took time.Duration) { r.ObserveClient(method, "unknown", took) }

// Describe implements prometheus.Collector.
func (r *RPC) Describe(out chan<- *prometheus.Desc) {
	r.requests.Describe(out)
	r.seconds.Describe(out)
}

// Collect implements prometheus.Collector.
func (r *RPC) Collect(out chan<- prometheus.Metric) {
	r.requests.Collect(out)
	r.seconds.Collect(out)
}
