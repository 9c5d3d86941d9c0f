package l1reader

import (
	"context"
	"errors"
	"maps"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/epochs"
)

// slashingChain is an L1 that slashes the operator at one block, and fails the query at another.
type slashingChain struct {
	Chain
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
	s := NewMetrics(slashingChain{slashedAt: 7, refusesAt: 8}, types.Address{1},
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

// ejectingChain is an L1 on which an ejection is pending until the given time.
type ejectingChain struct {
	Chain
	until time.Time
}

func (c ejectingChain) PendingEjection(context.Context, types.Address) (*registry.Ejection, error) {
	if time.Now().After(c.until) {
		return nil, nil
	}
	return &registry.Ejection{After: 7_300}, nil
}

// No block is finalized in this test, because the deadline does not depend on finality.
func TestOperatorMetricsReportPendingEjection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		s := NewMetrics(ejectingChain{until: time.Now().Add(time.Hour)}, types.Address{1}, nil, time.Second,
			zerolog.New(&log))
		metrics := prometheus.NewRegistry()
		metrics.MustRegister(s)
		go s.Run(t.Context())
		for _, want := range []float64{7_300, 0} {
			time.Sleep(45 * time.Minute)
			if got, ok := gauges(t, metrics)["espresso_ejection_deadline_block"]; !ok || got != want {
				t.Errorf("the deadline is %v (exported: %v), want %v", got, ok, want)
			}
		}
		if text := log.String(); strings.Count(text, "is being ejected") != 1 || !strings.Contains(text, "7300") {
			t.Errorf("the log is %q", text)
		}
	})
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
