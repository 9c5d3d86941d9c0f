package progress

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/espresso-avs/espresso/operator/api"
)

// avsName is the label value that identifies this AVS in dashboards that cover several.
const avsName = "espresso"

// eigenMetrics returns the gauges that EigenLayer specifies for every AVS node, with the same names and labels as in
// eigensdk-go.
func eigenMetrics(status func() api.Status) []prometheus.Collector {
	gauge := func(name, help string, labels prometheus.Labels, value func(api.Status) float64) prometheus.Collector {
		labels["avs_name"] = avsName
		return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Namespace: "eigen", Name: name, Help: help,
			ConstLabels: labels}, func() float64 { return value(status()) })
	}
	return []prometheus.Collector{
		gauge("performance_score", "Percentage of the node's services that are up, from 0 to 100. It is 0 while the "+
			"node is not connected to a quorum.", prometheus.Labels{}, score),
		gauge("registered_stakes", "Weight of the operator in the current epoch's stake table, in wei.",
			prometheus.Labels{"quorum_number": "0", "quorum_name": avsName},
			func(s api.Status) float64 { return float64(s.Weight) * weiPerWeight }),
	}
}

// weiPerWeight converts a stake weight, which is in gwei, to wei.
const weiPerWeight = 1e9

// score returns the percentage of the health check's services that are up, or 0 if the node is unhealthy.
func score(s api.Status) float64 {
	if s.Health == api.Unhealthy || len(s.Services) == 0 {
		return 0
	}
	up := 0
	for _, one := range s.Services {
		if one.Status == api.Up {
			up++
		}
	}
	return float64(100*up) / float64(len(s.Services))
}
