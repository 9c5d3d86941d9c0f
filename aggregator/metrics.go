package aggregator

import (
	"math/big"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/posting"
	"github.com/espresso-avs/espresso/internal/build"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// Metrics holds the aggregator's Prometheus metrics. A nil *Metrics is valid and records nothing.
type Metrics struct {
	registry    *prometheus.Registry
	best, chain prometheus.Gauge
	ok, bad     prometheus.Counter
	gas, cost   prometheus.Gauge
	conflict    prometheus.Gauge
	fund        fundMetrics
}

// NewMetrics creates the metrics in their own registry.
func NewMetrics() *Metrics {
	gauge := func(name, help string) prometheus.Gauge {
		return prometheus.NewGauge(prometheus.GaugeOpts{Namespace: "espresso", Subsystem: "aggregator", Name: name,
			Help: help})
	}
	counter := func(name, help string) prometheus.Counter {
		return prometheus.NewCounter(prometheus.CounterOpts{Namespace: "espresso", Subsystem: "aggregator", Name: name,
			Help: help})
	}
	m := &Metrics{
		registry: prometheus.NewRegistry(),
		best: gauge("provable_height",
			"Height of the highest block for which the aggregator has a finality proof."),
		chain: gauge("l1_height", "Height of the highest block that the light client has finalized."),
		ok:    counter("checkpoints_confirmed_total", "Checkpoints confirmed on L1."),
		bad:   counter("checkpoints_failed_total", "Checkpoints that reverted, in simulation or on L1."),
		gas:   gauge("checkpoint_gas", "Gas used by the last confirmed checkpoint."),
		cost:  gauge("checkpoint_cost_gwei", "Cost of the last confirmed checkpoint, in gwei."),
		conflict: prometheus.NewGauge(prometheus.GaugeOpts{Name: "espresso_aggregator_conflict",
			Help: "1 if the nodes have certified a block that does not extend the light client's, and 0 otherwise."}),
	}
	m.registry.MustRegister(m.best, m.chain, m.ok, m.bad, m.gas, m.cost, m.conflict, build.Metric())
	m.fund = newFundMetrics(m.registry)
	return m
}

func (m *Metrics) accepted(o poster.Outcome) {
	if m == nil {
		return
	}
	gwei, _ := new(big.Float).Quo(new(big.Float).SetInt(o.Cost()), big.NewFloat(1e9)).Float64()
	m.ok.Inc()
	m.gas.Set(float64(o.GasUsed))
	m.cost.Set(gwei)
}

func (m *Metrics) failed() {
	if m != nil {
		m.bad.Inc()
	}
}

func (m *Metrics) heights(s Stats) {
	if m != nil {
		m.best.Set(float64(s.Best))
		m.chain.Set(float64(s.OnChain))
	}
}

func (m *Metrics) observeConflict(found bool) {
	switch {
	case m == nil:
	case found:
		m.conflict.Set(1)
	default:
		m.conflict.Set(0)
	}
}

// Handler serves /healthz, /stats and /metrics. /healthz returns 503 with the reason while Health returns an error.
func (a *Aggregator) Handler() http.Handler {
	var own prometheus.Gatherer
	if a.d.Metrics != nil {
		tables := prometheus.NewRegistry()
		if a.d.TableCheck != nil {
			tables.MustRegister(a.d.TableCheck)
		}
		own = prometheus.Gatherers{a.d.Metrics.registry, tables}
	}
	mux := posting.Probe(own, a.d.Poster, a.Health)
	mux.HandleFunc("GET /stats", func(w http.ResponseWriter, _ *http.Request) {
		_ = httpx.WriteJSON(w, http.StatusOK, a.Stats()) // Stats can always be encoded.
	})
	return mux
}
