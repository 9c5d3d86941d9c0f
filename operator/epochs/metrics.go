package epochs

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// Metrics returns the gauges about the stake tables and the randomness beacon.
func (e *Epochs) Metrics() []prometheus.Collector {
	return []prometheus.Collector{
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "espresso_stake_table_age_ratio",
			Help: "Age of the newest stake table that the chain has fixed, as a fraction of its lifetime. It " +
				"expires at 1."}, e.tableAge),
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "espresso_beacon_output_missed",
			Help: "1 if the chain dropped the randomness beacon's input for this epoch without an output, " +
				"otherwise 0."}, func() float64 {
			if e.beacon.missed.Load() {
				return 1
			}
			return 0
		}),
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "espresso_beacon_wait_seconds",
			Help: "Time for which this node has waited for the randomness beacon's next output, or 0 if no " +
				"input is open."}, func() float64 {
			if j := e.beacon.job.Load(); j != nil {
				return time.Since(j.since).Seconds()
			}
			return 0
		}),
	}
}

// tableAge returns the used fraction of the newest stake table's lifetime, by Ethereum's finalized block.
func (e *Epochs) tableAge() float64 {
	a, err := e.agenda()
	if err != nil || e.window < 2 {
		return 0
	}
	p, readAt := e.peerManager, max(a.Next.L1.Number, a.After.L1.Number)
	p.mu.Lock()
	defer p.mu.Unlock()
	return float64(max(p.finalized.Number, readAt)-readAt) / float64(e.window/2)
}
