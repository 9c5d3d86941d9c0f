package simulation

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/internal/inspect"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
)

// restartFromCheckpoint removes the store of node i, and starts the node from a checkpoint at the tip.
func (w *wan) restartFromCheckpoint(i int) {
	w.stop(i)
	w.must(os.RemoveAll(filepath.Join(w.dirs[i], "store")))
	l1, change := &operatortest.CheckpointL1{ChangingL1: w.l1}, w.change
	other := w.nodes[slices.IndexFunc(w.nodes, func(n *inspect.Node) bool { return n != nil })]
	l1.Post(w.t, other.Disk, other.Disk.Tip().Height)
	w.change = func(w *wan, i int, deps *operator.Dependencies) {
		cfg := operator.DefaultConfig()
		cfg.DataDir, cfg.Key.Vault, cfg.Key.Doppelganger = w.dirs[i], filepath.Join(w.dirs[i], "vault"), 0
		cfg.P2P.Listen, cfg.API.Listen = []string{w.hosts[i].Addr().String() + ":9470"}, "127.0.0.1:0"
		if deps.L1 = l1; change != nil {
			change(w, i, deps)
		}
		ctx, cancel := context.WithTimeout(w.t.Context(), 3*time.Minute)
		defer cancel()
		n, err := operator.Open(ctx, cfg, *deps)
		w.must(err)
		w.must(inspect.PartsOf(n).Close())
	}
	w.run(i)
	w.change = change
}

// loadAndPrune submits the configured load, and makes the nodes prune every second.
func (w *wan) loadAndPrune(seconds int) {
	for range seconds {
		for range time.Second / wanStep {
			w.submitDue(&w.setup)
			time.Sleep(wanStep)
		}
		for _, n := range w.nodes {
			if n != nil {
				_, err := n.Disk.Retain(w.t.Context(), n.Retain)
				w.must(err)
			}
		}
	}
}

// awaitAtTip submits the configured load until node i serves the newest blocks, for at most the given time.
func (w *wan) awaitAtTip(i, seconds int) {
	w.t.Helper()
	took := 0
	for ; w.views[i].Tip()+8 < w.views[0].Tip(); took++ {
		if took == seconds {
			w.t.Fatalf("node %d has indexed height %d of %d", i, w.views[i].Tip(), w.views[0].Tip())
		}
		w.loadAndPrune(1)
	}
	w.t.Logf("node %d reached the tip in %d s, and left %d blocks", i, took, w.nodes[i].Indexer.Gaps().Size())
}

// awaitHistory waits until node i has no gaps. It must then find every transaction, and none may be ordered twice.
func (w *wan) awaitHistory(i int) {
	w.t.Helper()
	w.until("the gaps are filled", func() bool { return w.nodes[i].Indexer.Gaps().Size() == 0 })
	for h := min(w.views[0].Tip(), w.views[i].Tip()); h > 0; h-- {
		w.nodes[0].ReopenEpoch(w.start.Params.EpochOf(h))
		_, txs := w.transactionsAt(h)
		for _, tx := range txs {
			if at, err := w.nodes[i].Disk.Transaction(tx.Hash()); err != nil || at.Height != h {
				w.t.Fatalf("node %d has a transaction of height %d at %+v: %v", i, h, at, err)
			}
		}
	}
}

// checkGapIsUnavailable checks that node i rejects a request for a payload that it has skipped.
func (w *wan) checkGapIsUnavailable(i int) {
	w.t.Helper()
	last := w.nodes[i].Indexer.Gaps().Last
	for h := last(w.views[i].Tip()); h > 0; h = last(h - 1) {
		b, err := w.views[i].Block(w.t.Context(), h)
		if w.must(err); b.Header.PayloadSize > 0 {
			if _, err := w.views[i].Prove(w.t.Context(), h, 0); !errors.Is(err, api.ErrUnavailable) {
				w.t.Errorf("a request for the skipped height %d returned %v", h, err)
			}
			return
		}
	}
	w.t.Errorf("node %d has skipped no payload", i)
}

func TestOperatorWithLongerRetentionThanItsPeersCatchesUp(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=4,entry=1,epoch=24,kB=2,tx=200,storage.retention_l1_blocks=10", func(t *testing.T, w *wan) {
		w.loadAndPrune(25)
		w.setup.config["storage.retention_l1_blocks"] = "1000"
		w.restartFromCheckpoint(3)
		w.awaitAtTip(3, 45)
		w.checkGapIsUnavailable(3)
		w.until("a warning that names the setting", func() bool {
			return slices.ContainsFunc(w.status(3).Faults, func(f api.Fault) bool {
				return strings.Contains(f.Detail, "storage.retention_l1_blocks")
			})
		})
	})
}

// Operators 4 to 7 form the committee for a few epochs, and then switch off their nodes. Operators 0 to 3 follow the
// chain throughout, and keep whole payloads. Operator 3 later loses its store.
func TestOperatorFetchesPayloadsOfACommitteeThatLeft(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=8,entry=1,epoch=16,kB=2,tx=200", func(t *testing.T, w *wan) {
		for _, first := range []int{4, 0} {
			w.l1.SetOperators(w.members[first : first+4]...)
			w.until("the next committee", func() bool {
				w.loadAndPrune(1)
				table, _ := w.nodes[0].Tables.Table(w.nodes[0].Progress.Epoch())
				return table.N() == 4 && table.Operator(0) == w.members[first].Operator
			})
		}
		w.loadAndPrune(5)
		for i := 4; i < 8; i++ {
			w.stop(i)
		}
		w.restartFromCheckpoint(3)
		w.awaitAtTip(3, 60)
		w.awaitHistory(3)
	})
}

func TestOperatorPrunesAtStartup(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=4,entry=1,kB=2,tx=200", func(t *testing.T, w *wan) {
		w.loadAndPrune(8)
		isIndexed := func(h types.Height) bool {
			indexed, err := w.nodes[3].Disk.HasIndexed(h)
			w.must(err)
			return indexed
		}
		oldest := types.Height(1)
		for ; !isIndexed(oldest); oldest++ {
			if oldest > w.views[3].Tip() {
				t.Fatal("no transaction was ordered")
			}
		}
		w.stop(3)
		w.period = 1
		w.run(3)
		if time.Sleep(wanStep); isIndexed(oldest) {
			t.Errorf("height %d was not pruned", oldest)
		}
	})
}
