package altda_test

import (
	"context"
	"net/http"
	"testing"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
)

// partialNode is a full node with keep.namespaces, which has no proofs for the other namespaces.
type partialNode struct{ api.Node }

func (n partialNode) Prove(ctx context.Context, h types.Height, ns types.NamespaceID) (*payload.Proof, error) {
	if ns != 42 {
		return nil, api.ErrPruned
	}
	return n.Node.Prove(ctx, h, ns)
}

func TestHealthAcceptsANodeThatKeepsOneNamespace(t *testing.T) {
	f := newFixture(t)
	cfg := config(f.operator(partialNode{f.node}))
	cfg.Namespace, cfg.ReadOnly = 0, true
	url := f.startHealthy(cfg)
	f.expect(url+"/metrics", nil, http.StatusOK, "espresso_healthy 1")
}
