package admission

import (
	"errors"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/decryption"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/epochs/epochstest"
	"github.com/espresso-avs/espresso/operator/internal/capacity"
	"github.com/espresso-avs/espresso/operator/internal/fairorder"
)

// floodedPool is a mempool in which nothing becomes final.
type floodedPool struct{ *mempool.Pool }

func (p floodedPool) Size() (count, bytes int) { return p.Len(), p.Bytes() }

// A tiny transaction would pass a flood in 16 namespaces. Its padded list and cut-off would not.
func TestGateCountsAFairSubmissionWithItsPadding(t *testing.T) {
	pool := floodedPool{mempool.New(mempool.DefaultLimits())}
	for ns := range types.NamespaceID(16) {
		if _, err := pool.Add(payload.Transaction{Namespace: ns, Data: make([]byte, 16<<10)}); err != nil {
			t.Fatal(err)
		}
	}
	table, err := committee.New(0, types.Hash{}, epochstest.Members(t, 1))
	if err != nil {
		t.Fatal(err)
	}
	for _, protocol := range []types.Protocol{types.ProtocolPadded - 1, types.ProtocolPadded} {
		com, wantBusy := table.WithTerms(committee.Terms{Protocol: protocol}), protocol == types.ProtocolPadded
		g := New(Config{
			TxBytes:    1 << 10,
			Tables:     epochs.NewTables(types.Address{}, types.DefaultParams(), com),
			Decryption: new(decryption.Service),
			Now:        time.Now,
			FairOrder: fairorder.New(fairorder.Config{
				MaxBytes:  1 << 20,
				Epoch:     func() types.Epoch { return 0 },
				Committee: func(types.Epoch) (verify.Committee, bool) { return com, true },
				Peers:     func() []types.Address { return nil },
				Link:      capacity.HomeLink(0),
				Now:       time.Now,
			}),
		})
		g.link.read, g.backlog.pool = func() link { return link{} }, pool
		err := g.submitFair(t.Context(), payload.Transaction{Namespace: 99, Data: []byte("tiny")})
		refusal, refused := errors.AsType[*mempool.Refusal](err)
		if busy := refused && refusal.Reason == mempool.Busy; busy != wantBusy || !busy && err != nil {
			t.Errorf("protocol %d: got the error %v, want busy: %t", protocol, err, wantBusy)
		}
	}
}
