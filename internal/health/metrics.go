package health

import (
	"context"
	"errors"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	dto "github.com/prometheus/client_model/go"

	"github.com/espresso-avs/espresso/internal/atomicfile/diskwatch"
	"github.com/espresso-avs/espresso/internal/health/logqueue"
)

// Scrape returns the /metrics handler of a service. It adds the state of the disk and of the log output to the metrics
// of own. If a stalled disk blocks own, it responds without those metrics.
func Scrape(own prometheus.Gatherer) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		all := prometheus.GathererFunc(func() ([]*dto.MetricFamily, error) { return gather(r.Context(), own) })
		promhttp.HandlerFor(all, promhttp.HandlerOpts{}).ServeHTTP(w, r)
	})
}

type gathered struct {
	families []*dto.MetricFamily
	err      error
}

func gather(ctx context.Context, own prometheus.Gatherer) ([]*dto.MetricFamily, error) {
	got, blocked := diskwatch.Await(ctx, func() (g gathered) {
		g.families, g.err = own.Gather()
		return g
	})
	failing := blocked != nil || diskwatch.Check(ctx) != nil
	common := prometheus.NewRegistry()
	common.MustRegister(commonMetrics(ctx, failing)...)
	if failing { // The service's own gauge does not cover the disk.
		common.MustRegister(Gauge(func() bool { return false }))
	}
	families, err := common.Gather()
	for _, family := range got.families {
		if !failing || family.GetName() != "espresso_healthy" {
			families = append(families, family)
		}
	}
	return families, errors.Join(got.err, err)
}

func commonMetrics(ctx context.Context, failing bool) []prometheus.Collector {
	disk := prometheus.NewGauge(prometheus.GaugeOpts{Name: "espresso_disk_failing",
		Help: "1 if a disk of the service has stalled, is full or returns errors."})
	if failing {
		disk.Set(1)
	}
	return []prometheus.Collector{
		disk,
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "espresso_disk_stalled_seconds",
			Help: "How long a write to a stalled disk has been pending, or 0."},
			func() float64 { return diskwatch.Stalled(ctx).Seconds() }),
		prometheus.NewCounterFunc(prometheus.CounterOpts{Name: "espresso_log_dropped_lines_total",
			Help: "Lines that were dropped because standard error or standard output was blocked or closed."},
			func() float64 { return float64(logqueue.Dropped()) }),
	}
}
