package reservations

import "github.com/prometheus/client_golang/prometheus"

type metrics struct{ bytes, rejected *prometheus.CounterVec }

func newMetrics() metrics {
	return metrics{
		bytes: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "espresso_reservations_bytes_total",
			Help: "Bytes submitted under reservations, by result: charged, refunded after a charge, or excess.",
		}, []string{"result"}),
		rejected: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "espresso_reservations_rejected_total",
			Help: "Rejected purchases and headers of reservations, by reason.",
		}, []string{"reason"}),
	}
}

// Metrics returns the Book's metrics.
func (b *Book) Metrics() []prometheus.Collector {
	return []prometheus.Collector{
		b.metrics.bytes,
		b.metrics.rejected,
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "espresso_reservations_promised_bytes_per_second",
			Help: "Sum of the rates that this operator has granted or sold.",
		}, func() float64 { return 1000 * float64(b.promised()) }),
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "espresso_reservations_deliverable_bytes_per_second",
			Help: "Total rate that this operator can deliver to reservations in the current epoch.",
		}, func() float64 { return 1000 * float64(b.cfg.Deliverable()) }),
	}
}
