package operator

import (
	"errors"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// A client misses the response and submits a transaction again, just after the node has restarted. The node must reject
// it as already decided.
func TestNodeRejectsDecidedTransactionAfterRestart(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runCluster(t, 4, nil, func(t *testing.T, w *cluster) {
		w.runAll()
		tx := payload.Transaction{Namespace: 1, Data: []byte("once")}
		w.await(0, w.awaitTransaction(0, w.submit(0, tx.Namespace, string(tx.Data))))
		w.stop(0)
		w.run(0)
		var refusal *mempool.Refusal
		if err := w.nodes[0].pool.Add(tx, tx.Hash()); !errors.As(err, &refusal) || refusal.Reason != mempool.Decided {
			t.Errorf("submitted again: %v", err)
		}
		ordered, err := w.nodes[0].batches.Ordered(nil, []types.Hash{{1}, tx.Hash()})
		if err != nil || !slices.Equal(ordered, []bool{false, true}) {
			t.Errorf("forwarded by a node that is behind: ordered %v, %v", ordered, err)
		}
	})
}
