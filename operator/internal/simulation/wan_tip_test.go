package simulation

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/internal/indexer"
	"github.com/espresso-avs/espresso/operator/internal/inspect"
	"github.com/espresso-avs/espresso/operator/progress"
)

// gap is a range of heights that includes both ends.
type gap struct{ from, to types.Height }

// indexDelay slows down the indexing of node 3.
type indexDelay struct {
	held     atomic.Pointer[gap] // These heights are not indexed. It may be nil.
	perBlock atomic.Int64        // The time that indexing any other block takes.
}

func (d *indexDelay) install(_ *wan, i int, deps *operator.Dependencies) {
	if i != 3 {
		return
	}
	inspect.HooksOf(deps).BeforeIndex = func(ctx context.Context, b *types.Block) {
		for wait := time.Duration(d.perBlock.Load()); clock.Sleep(ctx, wait) == nil; wait = time.Second {
			if g := d.held.Load(); g == nil || b.Height < g.from || b.Height > g.to {
				return
			}
		}
	}
}

// loadBlocks submits the configured load until the chain has grown by the given number of blocks.
func (w *wan) loadBlocks(blocks types.Height) {
	for end := w.views[0].Tip() + blocks; w.views[0].Tip() < end; time.Sleep(wanStep) {
		w.submitDue(&w.setup)
	}
}

// checkWorksAtTip stops node 2, so that every batch and every cut-off needs node 3.
func (w *wan) checkWorksAtTip() {
	w.t.Helper()
	w.awaitAtTip(3, 60)
	w.stop(2)
	from := w.views[0].Tip()
	_, err := w.views[3].Submit(w.t.Context(),
		payload.Transaction{Namespace: fairNamespace, Data: fair.Submission([]byte("at the tip"))})
	w.must(err)
	proposed, cutOff := false, false
	w.until("a cut-off, and a block with transactions from node 3", func() bool {
		for w.loadAndPrune(1); from < w.views[0].Tip(); from++ {
			b, txs := w.transactionsAt(from)
			for _, tx := range txs {
				_, err := fair.DecodeCutOff(tx.Data)
				proposed, cutOff = proposed || b.Header.Proposer == 3, cutOff || err == nil
			}
		}
		return proposed && cutOff
	})
	w.until("node 3 frees its batches", func() bool { held, _, _ := w.nodes[3].Batches.Size(); return held == 0 })
	if s := w.service(3, progress.Chain); s.Status != api.Up {
		w.t.Errorf("node 3 is not healthy: %s", s.Reason)
	}
}

func TestOperatorWorksAtTheTipAfterCheckpointStart(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	delay := &indexDelay{}
	runWANWith(t, "n=4,entry=1,epoch=64,kB=2,tx=200", delay.install, func(t *testing.T, w *wan) {
		w.loadAndPrune(80)
		delay.held.Store(&gap{1, 50})
		w.restartFromCheckpoint(3)
		w.checkWorksAtTip()
		w.stop(3) // The gaps must survive a restart.
		delay.held.Store(nil)
		w.run(3)
		w.awaitHistory(3)
	})
}

// Node 3 stops while it holds batches, which it must not propose again.
func TestOperatorWorksAtTheTipAfterDowntime(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	delay := &indexDelay{}
	runWANWith(t, "n=4,entry=1,kB=2,tx=200", delay.install, func(t *testing.T, w *wan) {
		w.loadBlocks(20)
		w.stop(3)
		w.loadBlocks(indexer.SettleBlocks + 2*indexer.MinSkip)
		delay.held.Store(&gap{w.views[0].Tip() - indexer.MinSkip, w.views[0].Tip()})
		w.loadAndPrune(65)
		w.run(3)
		w.checkWorksAtTip()
		delay.held.Store(nil)
		w.awaitHistory(3)
	})
}

func TestHealthFailsIfTheIndexerFallsBehind(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	delay := &indexDelay{}
	runWANWith(t, "n=4,entry=1", delay.install, func(t *testing.T, w *wan) {
		delay.perBlock.Store(int64(30 * time.Second))
		if time.Sleep(135 * time.Second); w.service(3, progress.Chain).Status != api.Down {
			t.Errorf("the node is healthy at height %d of %d", w.views[3].Tip(), w.views[0].Tip())
		}
		delay.perBlock.Store(0)
		w.until("the node is healthy", func() bool { return w.service(3, progress.Chain).Status == api.Up })
	})
}

// Each transaction is submitted once, while the indexer of another operator is more than fair.Memory blocks behind.
func TestLaggingOperatorDoesNotRepeatFairLists(t *testing.T) {
	testsize.FullOnly(t)
	t.Parallel()
	delay := &indexDelay{}
	runWANWith(t, "n=4,entry=1,kB=1,tx=200", delay.install, func(t *testing.T, w *wan) {
		delay.held.Store(&gap{1, 1 << 32})
		w.loadBlocks(100)
		const count = 10
		for i := range count {
			_, err := w.views[0].Submit(t.Context(),
				payload.Transaction{Namespace: fairNamespace, Data: fair.Submission(fmt.Append(nil, "transfer ", i))})
			w.must(err)
			w.loadBlocks(1)
		}
		w.loadBlocks(fair.Memory + 32)
		delay.perBlock.Store(int64(100 * time.Millisecond))
		delay.held.Store(nil)
		w.loadBlocks(120)
		reader := fair.NewReader(fair.Verifier{Separator: w.start.Domain.Separator(), Namespace: fairNamespace,
			Crypto: verify.BLS{}})
		lists, delivered := 0, 0
		for h := types.Height(1); h <= w.views[0].Tip(); h++ {
			txs, _ := w.namespaceAt(h)
			for _, tx := range txs {
				if fair.IsList(tx) {
					lists++
				}
			}
			delivered += len(reader.NextIn(true, h, w.start.Tables[0], nil, txs).Transactions)
		}
		if lists > 2*count || delivered != count {
			t.Errorf("%d transactions caused %d lists and %d deliveries", count, lists, delivered)
		}
	})
}
