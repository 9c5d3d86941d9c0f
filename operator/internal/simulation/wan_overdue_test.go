package simulation

import (
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/progress"
)

// freezeIndexers stops the indexers of the given nodes permanently. The nodes continue to vote and to lead.
func (w *wan) freezeIndexers(nodes ...int) {
	synctest.Wait()
	for _, i := range nodes {
		w.nodes[i].Indexer.OnIndexed = func(types.Hash, []types.Hash) error {
			<-w.t.Context().Done()
			return w.t.Context().Err()
		}
	}
}

// Half of the operators vote, but free no batches. After 26 seconds, they sign no more of them. Node 1 is one of those
// operators in the second case, and also accepts transactions.
func TestWideAreaOrdersTransactionsWithoutCertificates(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	for _, frozen := range []int{2, 1} {
		t.Run(fmt.Sprint("node ", frozen), func(t *testing.T) {
			t.Parallel()
			runWAN(t, "n=4,entry=2,kB=2,tx=100", func(t *testing.T, w *wan) {
				w.freezeIndexers(frozen, 3)
				accepted := 0
				for _, phase := range []string{"for=45", "for=10,kB=20,tx=500"} {
					s, err := w.setup.with(phase)
					w.must(err)
					if w.play(phase).Counters["era timeout/left_out"] > 0 {
						t.Error("a node took transactions that it had not indexed for censored ones")
					}
					accepted += w.load.accepted / s.txBytes
				}
				if failing := w.nodes[0].Batches.UncertifiedFor(); failing < 10*time.Second {
					t.Fatalf("batches have only failed for %v", failing)
				}
				w.play("for=25,kB=0")
				if got := w.status(0).Transactions; got != uint64(accepted) || accepted < 900 {
					t.Errorf("%d transactions were ordered, and %d of 1,300 were accepted", got, accepted)
				}
			})
		})
	}
}

func TestWideAreaHealthFailsWhileTransactionStaysPending(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	var honest atomic.Bool
	runWANWith(t, "n=4", func(_ *wan, _ int, deps *operator.Dependencies) {
		deps.Empty = func(types.Slot) bool { return !honest.Load() }
	}, func(t *testing.T, w *wan) {
		expect := func(after time.Duration, reason progress.Reason, want api.ServiceStatus) {
			t.Helper()
			time.Sleep(after)
			if services := w.views[0].Status().Services; !slices.ContainsFunc(services, func(s api.Service) bool {
				return s.ID == string(reason) && s.Status == want
			}) {
				t.Fatalf("%s is not %s: %+v", reason, want, services)
			}
		}
		_, err := w.views[0].Submit(t.Context(), payload.Transaction{Namespace: 1, Data: []byte("omitted")})
		w.must(err)
		expect(55*time.Second, progress.Mempool, api.Up)
		expect(10*time.Second, progress.Mempool, api.Down)
		expect(0, progress.Chain, api.Up)
		honest.Store(true)
		expect(15*time.Second, progress.Mempool, api.Up)
		if got := w.status(0).Transactions; got != 1 {
			t.Errorf("the transaction was ordered %d times", got)
		}
	})
}
