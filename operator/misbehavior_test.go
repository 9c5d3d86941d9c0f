package operator

import (
	"testing"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/operator/api"
)

func TestWrapAPIDropsOnlySelectedTransactions(t *testing.T) {
	t.Parallel()
	runCluster(t, 1, nil, func(t *testing.T, w *cluster) {
		w.runAll()
		honest := w.nodes[0].newAPIView()
		deps := Dependencies{LeavesOut: func(tx payload.Transaction) bool { return tx.Namespace == 1 }}
		view := deps.wrapAPI(honest)
		if _, ok := view.(api.Finder); !ok {
			t.Error("the wrapper hides api.Finder")
		}

		dropped := payload.Transaction{Namespace: 1, Data: []byte("dropped")}
		if hash, err := view.Submit(t.Context(), dropped); err != nil || hash != dropped.Hash() {
			t.Fatalf("the dropped transaction was not acknowledged: %s, %v", hash, err)
		}
		if _, err := honest.Submit(t.Context(), dropped); err != nil {
			t.Errorf("the node already knew the dropped transaction: %v", err)
		}

		accepted := payload.Transaction{Namespace: 2, Data: []byte("accepted")}
		if _, err := view.Submit(t.Context(), accepted); err != nil {
			t.Fatal(err)
		}
		w.awaitTransaction(0, accepted.Hash())
	})
}
