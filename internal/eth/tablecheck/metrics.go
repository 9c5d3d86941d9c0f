package tablecheck

import "github.com/prometheus/client_golang/prometheus"

// Describe implements prometheus.Collector.
func (c *Checker) Describe(out chan<- *prometheus.Desc) { prometheus.DescribeByCollect(c, out) }

// Collect implements prometheus.Collector.
func (c *Checker) Collect(out chan<- prometheus.Metric) {
	falseTables := prometheus.NewGauge(prometheus.GaugeOpts{Name: "espresso_stake_tables_false",
		Help: "Number of certified stake tables that differ from the stake on EigenLayer."})
	unchecked := prometheus.NewGauge(prometheus.GaugeOpts{Name: "espresso_stake_tables_unchecked",
		Help: "Number of recent certified stake tables that could not be compared with EigenLayer, plus 1 while " +
			"new tables cannot be read."})
	unchecked.Set(float64(len(c.unchecked())))
	if c.failing.Load() {
		unchecked.Inc()
	}
	c.mu.Lock()
	for _, r := range c.records {
		if isFalse(r) {
			falseTables.Inc()
		}
	}
	c.mu.Unlock()
	out <- falseTables
	out <- unchecked
}
