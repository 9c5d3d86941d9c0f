package batches

import "github.com/prometheus/client_golang/prometheus"

// metrics holds the counters of batches that are sent in two hops.
type metrics struct {
	rounds                                *prometheus.CounterVec
	firstRounds, retryRounds, wholeRounds prometheus.Counter
	invalidPieces, delayedViews           prometheus.Counter
}

func newMetrics() metrics {
	rounds := prometheus.NewCounterVec(prometheus.CounterOpts{Name: "espresso_batch_rounds_total",
		Help: "Attempts to distribute this node's batches on slow links, by round. The rounds retry and whole mean " +
			"that other operators did not forward their pieces in time."}, []string{"round"})
	return metrics{
		rounds:      rounds,
		firstRounds: rounds.WithLabelValues("first"),
		retryRounds: rounds.WithLabelValues("retry"),
		wholeRounds: rounds.WithLabelValues("whole"),
		invalidPieces: prometheus.NewCounter(prometheus.CounterOpts{Name: "espresso_batch_invalid_pieces_total",
			Help: "Pieces of batches that were dropped because the operator that forwarded them had changed them."}),
		delayedViews: prometheus.NewCounter(prometheus.CounterOpts{Name: "espresso_batch_delayed_views_total",
			Help: "Slow views whose proposal had a batch without a certificate. After each, this node only proposes " +
				"certified batches for a few seconds."}),
	}
}

// Metrics returns the exchange's Prometheus collectors.
func (ex *Exchange) Metrics() []prometheus.Collector {
	return []prometheus.Collector{ex.metrics.rounds, ex.metrics.invalidPieces, ex.metrics.delayedViews}
}
