package operator

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/operator/internal/operatortest"

	"github.com/espresso-avs/espresso/operator/internal/capacity"
)

// newOperatorConfig returns the settings of an operator that starts from config-files/operator.yaml.
func newOperatorConfig() Config { return operatortest.WithSampleSettings(DefaultConfig()) }

// Package simulation has the same test for its nodes.
func TestHarnessesUseTheSampleConfiguration(t *testing.T) {
	sample, err := LoadConfig(filepath.Join("..", "config-files", "operator.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	local := newCluster(t, 1, nil)
	local.start.Sockets = []string{"127.0.0.1:0"}
	got := operatortest.DifferingKeys(effective(local.config(0)), effective(sample))
	// Tests poll the API of a cluster, and tell its nodes apart by name.
	want := slices.Concat(operatortest.HarnessDifferences, []string{"name", "api.rate_per_second", "api.burst"})
	slices.Sort(got)
	if slices.Sort(want); !slices.Equal(got, want) {
		t.Errorf("the cluster differs from the sample in %v, want %v", got, want)
	}
}

// effective replaces the zeros that select a default.
func effective(cfg Config) Config {
	cfg.Blobs = cfg.Blobs.withDefaults()
	if cfg.Reservations.NetworkMbit == 0 {
		cfg.Reservations.NetworkMbit = capacity.AssumedSpeed * 8 / 1e6
	}
	return cfg
}

func TestHarnessesUseTheSampleDeployment(t *testing.T) {
	start := newCluster(t, 1, nil).start
	operatortest.CheckSampleDeployment(t, "..", start.Protocol, start.Params, start.Tables)
}
