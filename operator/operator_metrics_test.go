package operator

import (
	"context"
	"errors"
	"maps"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/epochs"
)

// slashingChain is an L1 that slashes the operator at one block, and fails the query at another.
type slashingChain struct {
	finalizedChain
	slashedAt, refusesAt uint64
}

func (c slashingChain) SlashedPart(_ context.Context, _ types.Address, at types.L1Ref) (float64, error) {
	if at.Number == c.refusesAt {
		return 0, errors.New("too many requests")
	}
	if at.Number >= c.slashedAt {
		return 0.1, nil
	}
	return 0, nil
}

func TestOperatorMetricsReportSlashesAndPendingChanges(t *testing.T) {
	left := map[epochs.Change]int{}
	s := newOperatorMetrics(slashingChain{slashedAt: 7, refusesAt: 8}, types.Address{1},
		func() (map[epochs.Change]int, error) { return left, nil }, time.Second, zerolog.Nop())
	registry := prometheus.NewRegistry()
	registry.MustRegister(s)
	expect := func(at uint64, want map[string]float64) {
		t.Helper()
		if err := s.read(t.Context(), types.L1Ref{Number: at}); err != nil {
			t.Fatal(err)
		}
		if got := gauges(t, registry); !maps.Equal(got, want) {
			t.Errorf("at L1 block %d: %v, want %v", at, got, want)
		}
	}
	expect(6, map[string]float64{"eigen_slashing_status": 0, "espresso_slashed_fraction": 0})
	left["leaves"] = 2
	expect(7, map[string]float64{"eigen_slashing_status": 1, "espresso_slashed_fraction": 0.1,
		"espresso_epochs_left": 2})
	expect(8, map[string]float64{"eigen_slashing_status": 1, "espresso_slashed_fraction": 0.1,
		"espresso_epochs_left": 2})
}

// gauges returns the values of a registry's gauges by name.
func gauges(t *testing.T, registry *prometheus.Registry) map[string]float64 {
	t.Helper()
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	out := map[string]float64{}
	for _, f := range families {
		for _, m := range f.GetMetric() {
			out[f.GetName()] += m.GetGauge().GetValue()
		}
	}
	return out
}
