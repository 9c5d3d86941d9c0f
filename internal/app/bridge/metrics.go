package bridge

import (
	"math/big"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/espresso-avs/espresso/internal/build"
)

type metrics struct {
	registry                                  *prometheus.Registry
	attestations, failures                    prometheus.Counter
	finalized, attested, settled, unconfirmed prometheus.Gauge
	weight, unsecured, stall, proposal        prometheus.Gauge
}

func newMetrics() *metrics {
	registry := prometheus.NewRegistry()
	registry.MustRegister(build.Metric())
	counter := func(name, help string) prometheus.Counter {
		return promauto.With(registry).NewCounter(prometheus.CounterOpts{Name: name, Help: help})
	}
	gauge := func(name, help string) prometheus.Gauge {
		return promauto.With(registry).NewGauge(prometheus.GaugeOpts{Name: name, Help: help})
	}
	return &metrics{
		registry:     registry,
		attestations: counter("espresso_attester_attestations_total", "Attestations that were mined."),
		failures:     counter("espresso_attester_failed_rounds_total", "Polling rounds that found a problem."),
		finalized:    gauge("espresso_attester_finalized_block", "The rollup node's newest finalized block."),
		attested:     gauge("espresso_attester_attested_block", "The rollup block of the last attestation."),
		settled:      gauge("espresso_attester_settled_block", "The highest rollup block with a settled root."),
		unconfirmed: gauge("espresso_attester_unconfirmed_roots",
			"Accepted roots that differ from the rollup node's, or that have been ahead of it for 20 minutes."),
		weight: gauge("espresso_attester_remaining_weight_ratio",
			"The attesters' current weight as a fraction of the total. A root needs more than two thirds."),
		unsecured: gauge("espresso_attester_unsecured_weight_ratio",
			"The fraction of the total weight that the attesters have lost, or that their delegators can take away. "+
				"Always 0 for a bridge with fixed weights."),
		stall: gauge("espresso_attester_stall_ratio",
			"The elapsed fraction of the stall delay. At 1, deposits close. Always 0 for the Rollup contract."),
		proposal: gauge("espresso_attester_proposal_pending", "1 if new attesters have been proposed, otherwise 0."),
	}
}

// Metrics returns the service's metrics.
func (a *Attester) Metrics() prometheus.Gatherer { return a.metrics.registry }

func (m *metrics) setStatus(s *Status) {
	if s.TotalWeight.Sign() > 0 {
		ratio, _ := new(big.Rat).SetFrac(sumWeights(s.Attesters), s.TotalWeight).Float64()
		m.weight.Set(ratio)
	}
	if ratio, known := s.unsecuredWeight(); known {
		m.unsecured.Set(ratio)
	}
	if s.Replaceable {
		m.stall.Set(1 - (float64(s.StalledFrom)-float64(s.L1Block))/float64(s.StallDelay))
	}
	if s.Proposal != nil {
		m.proposal.Set(1)
	} else {
		m.proposal.Set(0)
	}
}
