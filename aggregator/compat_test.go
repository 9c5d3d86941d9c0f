package aggregator

import (
	"testing"

	"github.com/espresso-avs/espresso/compat"
)

// Dashboards and alerts that were written for earlier releases must keep working.
func TestTheMetricsAreWhatWasOffered(t *testing.T) {
	now := compat.Metrics("aggregator", NewMetrics().registry)
	compat.Check(t, compat.List{File: "metrics.txt", Of: "aggregator ", Now: now})
}
