package blobs

import (
	"errors"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/espresso-avs/espresso/operator/api"
)

type metrics struct {
	submissions, receipts *prometheus.CounterVec
	unreferenced          prometheus.Counter
}

func newMetrics() metrics {
	return metrics{
		submissions: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "espresso_blob_submissions_total",
			Help: "Blobs that were submitted to this node, by result (ok, quota or failed)."}, []string{"result"}),
		receipts: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "espresso_blob_receipts_total",
			Help: "Receipts that other operators requested, by result (ok, quota or failed)."}, []string{"result"}),
		unreferenced: prometheus.NewCounter(prometheus.CounterOpts{Name: "espresso_blob_unreferenced_total",
			Help: "Shares that were deleted because their blob was never ordered."}),
	}
}

func resultOf(err error) string {
	switch {
	case err == nil:
		return "ok"
	case errors.Is(err, api.ErrBlobQuota):
		return "quota"
	}
	return "failed"
}

// Metrics returns the service's metrics, for the caller to register.
func (s *Service) Metrics() []prometheus.Collector {
	return []prometheus.Collector{
		s.metrics.submissions, s.metrics.receipts, s.metrics.unreferenced,
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "espresso_blob_own_bytes",
			Help: "Disk space of this node's shares of the blobs that it dispersed itself."},
			func() float64 { own, _, _ := s.Store.space(s.Self); return float64(own) }),
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "espresso_blob_stored_bytes",
			Help: "Disk space of this node's shares of all blobs."},
			func() float64 { _, total, _ := s.Store.space(s.Self); return float64(total) }),
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "espresso_blob_capacity_bytes",
			Help: "Disk space that shares of blobs may use. Each author gets its fraction of the stake."},
			func() float64 { _, _, capacity := s.Store.space(s.Self); return float64(capacity) }),
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "espresso_blob_missing_shares",
			Help: "Shares of ordered blobs that this node lacks, and has yet to restore."},
			func() float64 { return float64(s.Missing()) }),
		prometheus.NewCounterFunc(prometheus.CounterOpts{Name: "espresso_blob_restored_shares_total",
			Help: "Missing shares that this node has computed from those of other operators."},
			func() float64 { return float64(s.restored.Load()) }),
		prometheus.NewCounterFunc(prometheus.CounterOpts{Name: "espresso_blob_fetched_bytes_total",
			Help: "Bytes of blobs that were retrieved for API requests."},
			func() float64 { return float64(s.Data.Fetched()) }),
	}
}
