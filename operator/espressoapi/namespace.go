package espressoapi

import (
	"context"
	"errors"
	"net/http"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
)

// namespaceData holds one namespace's transactions in a block. If there are none, the proof is null, because the
// header's namespace table already shows that.
type namespaceData struct {
	Proof        *proof               `json:"proof"`
	Transactions []schema.Transaction `json:"transactions"`
}

// proof links a namespace's bytes to the payload commitment (payload.DecodeProof). It has its own JSON key, so that a
// verifier for Espresso's commitments rejects it instead of misreading it.
type proof struct {
	Savoiardi []byte `json:"Savoiardi"`
}

func (s *server) namespaceData(ctx context.Context, b *types.Block, ns types.NamespaceID) (namespaceData, error) {
	out := namespaceData{Transactions: []schema.Transaction{}}
	if _, _, ok := payload.Find(b.Namespaces, ns); !ok {
		return out, nil
	}
	p, err := s.node.Prove(ctx, b.Height, ns)
	if errors.Is(err, api.ErrBadEncoding) {
		return out, nil // an incorrectly encoded payload counts as empty
	}
	if err != nil {
		return out, err
	}
	for data := range payload.Of(b.Namespaces, ns, p.Data) {
		tx := payload.Transaction{Namespace: ns, Data: data}
		out.Transactions = append(out.Transactions, schema.NewTransaction(tx))
	}
	out.Proof = &proof{payload.EncodeProof(p)}
	return out, nil
}

func (s *server) namespace(r *http.Request) (any, error) {
	ns, err := api.Number(r, "namespace")
	if err != nil {
		return nil, err
	}
	b, err := s.blockAt(r)
	if err != nil {
		return nil, err
	}
	return s.namespaceData(r.Context(), b, types.NamespaceID(ns))
}

// namespaces responds with an entry for every height of the range, because clients derive the heights by counting.
func (s *server) namespaces(r *http.Request) (any, error) {
	ns, err := api.Number(r, "namespace")
	if err != nil {
		return nil, err
	}
	return many(s, s.limits.Blocks, func(ctx context.Context, b *types.Block) (namespaceData, error) {
		return s.namespaceData(ctx, b, types.NamespaceID(ns))
	})(r)
}
