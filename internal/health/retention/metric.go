package retention

import "github.com/prometheus/client_golang/prometheus"

// MissingBlocks returns the metric with which operators and full nodes report the gaps of their own archive.
func MissingBlocks(count func() uint64) prometheus.Collector {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "espresso_archive_missing_blocks",
		Help: "Upper bound on the blocks whose payload or blobs this archive should have, but lacks. 0 if it prunes.",
	}, func() float64 { return float64(count()) })
}
