package cocoa

import (
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/espresso-avs/espresso/compat"
)

// Dashboards and alerts for earlier releases must keep working.
func TestTheMetricsAreWhatWasOffered(t *testing.T) {
	registry := prometheus.NewRegistry()
	size := func() (int, int64) { return 0, 0 }
	if _, err := newMetrics(registry, size, size, func() int { return 0 }); err != nil {
		t.Fatal(err)
	}
	compat.Check(t, compat.List{File: "metrics.txt", Of: "relay ", Now: compat.Metrics("relay", registry)})
}
