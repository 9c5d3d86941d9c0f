package operator

import (
	"context"
	"path/filepath"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/compat"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/api/apitest"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/progress"
)

// unsigned is a dummy signer for a network that never runs.
type unsigned struct{}

func (unsigned) Sign(types.Statement) (types.Signature, error) { return types.Signature{}, nil }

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
	registry.MustRegister(&operatorMetrics{slashed: new(float64), left: map[epochs.Change]int{"joins": 1}})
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
