package operator

import (
	"context"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/compat"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/api/apitest"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/internal/l1reader"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/progress"
)

// unsigned is a dummy signer for a network that never runs.
type unsigned struct{}

func (unsigned) Sign(types.Statement) (types.Signature, error) { return types.Signature{}, nil }

// unslashedL1 is an L1 on which no operator has been slashed.
type unslashedL1 struct{ l1reader.Chain }

func (unslashedL1) SlashedPart(context.Context, types.Address, types.L1Ref) (float64, error) {
	return 0, nil
}

// readOperatorMetrics returns the metrics of an operator that is about to join, after their first refresh.
func readOperatorMetrics(t *testing.T) (m *l1reader.Metrics) {
	synctest.Test(t, func(t *testing.T) {
		changes := func() (map[epochs.Change]int, error) { return map[epochs.Change]int{"joins": 1}, nil }
		m = l1reader.NewMetrics(unslashedL1{}, types.Address{}, changes, time.Second, zerolog.Nop())
		m.NoteFinalized(types.L1Ref{Number: 1})
		go m.Run(t.Context())
		synctest.Wait()
	})
	return m
}

// Dashboards and alerts written for earlier releases must keep working. The registry holds the metrics of the node, its
// API and its network.
func TestTheMetricsAreWhatWasOffered(t *testing.T) {
	registry := prometheus.NewRegistry()
	if _, err := progress.NewMetrics(registry); err != nil {
		t.Fatal(err)
	}
	if err := progress.RegisterStatus(registry, func() api.Status { return api.Status{} }); err != nil {
		t.Fatal(err)
	}
	registry.MustRegister(readOperatorMetrics(t))
	node := apitest.NewNode(apitest.NewChain(t, 1, 1), mempool.DefaultLimits())
	if _, err := api.New(node, registry, zerolog.Nop(), time.Now, api.DefaultLimits()); err != nil {
		t.Fatal(err)
	}
	identity, err := p2p.LoadIdentity(filepath.Join(t.TempDir(), "identity"))
	if err != nil {
		t.Fatal(err)
	}
	network, err := p2p.New(p2p.Config{
		Listen: []string{"127.0.0.1:0"}, Identity: identity, Signer: unsigned{}, Metrics: registry,
		Members: p2p.NewCommittees(types.Domain{}, types.Address{1}),
		Handler: func(context.Context, types.Address, p2p.Class, []byte) error { return nil },
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := network.Close(); err != nil {
		t.Error(err)
	}
	compat.Check(t, compat.List{File: "metrics.txt", Of: "operator ", Now: compat.Metrics("operator", registry)})
}
