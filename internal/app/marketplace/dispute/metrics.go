package dispute

import "github.com/prometheus/client_golang/prometheus"

type metrics struct {
	height, cases, unanswered prometheus.Gauge
	dropped                   prometheus.Counter
	transactions              *prometheus.CounterVec
}

func newMetrics() *metrics {
	m := &metrics{
		height: prometheus.NewGauge(prometheus.GaugeOpts{Name: "espresso_marketplace_watched_height",
			Help: "Latest sequencer block that the slasher has checked for preconfirmations."}),
		cases: prometheus.NewGauge(prometheus.GaugeOpts{Name: "espresso_marketplace_broken_rounds",
			Help: "Rounds with a broken preconfirmation whose penalty or cover has not been paid yet."}),
		unanswered: prometheus.NewGauge(prometheus.GaugeOpts{Name: "espresso_marketplace_unanswered_challenges",
			Help: "Open challenges that are false, or that the slasher could not check."}),
		dropped: prometheus.NewCounter(prometheus.CounterOpts{Name: "espresso_marketplace_dropped_messages_total",
			Help: "Late preconfirmations that the slasher ignored because too many were waiting to be checked."}),
		transactions: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "espresso_marketplace_transactions_total",
			Help: "Transactions that the slasher has submitted to the marketplace, by function."}, []string{"action"}),
	}
	for _, action := range []string{Contradict, Challenge, Answer, Expire, Compensate, Withdraw} {
		m.transactions.WithLabelValues(action)
	}
	return m
}

// Metrics returns the watcher's metrics.
func (w *Watcher) Metrics() []prometheus.Collector {
	m := w.metrics
	return []prometheus.Collector{m.height, m.cases, m.unanswered, m.dropped, m.transactions}
}
