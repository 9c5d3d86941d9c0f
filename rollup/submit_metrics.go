package rollup

import "github.com/prometheus/client_golang/prometheus"

// SubmissionMetrics returns counters for the node's submissions. Failures show that the rollup needs a reservation.
func (n *Node) SubmissionMetrics() []prometheus.Collector {
	counter := func(name, help string, pick func(accepted, failed uint64) uint64) prometheus.Collector {
		return prometheus.NewCounterFunc(prometheus.CounterOpts{Name: name, Help: help},
			func() float64 { return float64(pick(n.from.Nodes.Submissions())) })
	}
	return []prometheus.Collector{
		counter("espresso_rollup_accepted_submissions_total", "Submissions that an operator accepted.",
			func(accepted, _ uint64) uint64 { return accepted }),
		counter("espresso_rollup_failed_submissions_total", "Submissions that no operator accepted.",
			func(_, failed uint64) uint64 { return failed }),
	}
}
