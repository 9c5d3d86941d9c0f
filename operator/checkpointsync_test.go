package operator

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/internal/history"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
	"github.com/espresso-avs/espresso/operator/vault"
)

// withCheckpoints gives the cluster short epochs, a different stake table in each of them, and a light client. The
// first n operators are in the genesis table.
func (cl *cluster) withCheckpoints(n int) *operatortest.CheckpointL1 {
	cl.setGenesis(shortEpochs(), n)
	l1 := &operatortest.CheckpointL1{ChangingL1: newChangingL1(cl, cl.members)}
	l1.Drifts = true
	l1.Anchor.Store(&registry.Anchor{Finality: registry.Finality{Block: cl.start.Genesis.Hash()}})
	cl.l1 = l1
	return l1
}

// driveTo submits transactions to node i until it has indexed height h, because empty blocks are slow.
func (cl *cluster) driveTo(i int, h types.Height) {
	cl.t.Helper()
	for at := cl.nodes[i].progress.IndexedHeight(); at < h; at = cl.nodes[i].progress.IndexedHeight() {
		cl.submit(i, 9, fmt.Sprint("filler ", at))
		cl.await(i, at+1)
	}
}

// checkSameState drives the chain into a new epoch, and compares what nodes i and 0 have derived up to there.
func (cl *cluster) checkSameState(i int) {
	cl.t.Helper()
	e := cl.nodes[0].progress.Epoch() + 1
	h := cl.start.Params.First(e)
	cl.driveTo(0, h)
	cl.await(i, h)
	got, want := operatortest.ScheduleOf(cl.t, cl.nodes[i].disk, e), operatortest.ScheduleOf(cl.t, cl.nodes[0].disk, e)
	if !bytes.Equal(hotshot.EncodeAgenda(got), hotshot.EncodeAgenda(want)) {
		cl.t.Errorf("node %d has the schedule %+v, want %+v", i, got, want)
	}
	gotTree, err := cl.nodes[i].disk.TreeBefore(h + 1)
	wantTree, _ := cl.nodes[0].disk.TreeBefore(h + 1)
	if err != nil || gotTree.Root() != wantTree.Root() {
		cl.t.Errorf("node %d has a different block tree (%v)", i, err)
	}
	table, _ := cl.nodes[i].tables.TableOrStored(e)
	if table.Seed() != want.Seed || (table.Dealt() == nil) != want.Now.Coin.IsZero() {
		cl.t.Errorf("node %d has a different seed or coin in epoch %d", i, e)
	}
}

// Operator 4 is offline at first, so that the chain suspends it, and then starts from a checkpoint with a new key.
// Operator 3 later loses its store, and starts from a checkpoint with a key that has signed.
func TestOperatorStartsFromCheckpoint(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	configure := func(c *Config) {
		if c.Name == "node3" {
			c.Storage.Retention, c.Storage.PruneBlocks = 1, true
		}
	}
	runCluster(t, 5, configure, func(t *testing.T, w *cluster) {
		l1 := w.withCheckpoints(5)
		for i := range 4 {
			w.run(i)
		}
		old := payload.Transaction{Namespace: 7, Data: []byte("before the checkpoint")}
		at := w.awaitTransaction(0, w.submit(0, old.Namespace, string(old.Data)))
		w.driveTo(0, w.start.Params.First(3)+2)
		l1.Post(t, w.nodes[0].disk, w.start.Params.First(3)+2)
		leaders := operatortest.ScheduleOf(t, w.nodes[0].disk, 3).Leaders
		if leaders == nil || len(leaders.Suspended) == 0 {
			t.Fatal("the test needs a suspended leader at the checkpoint")
		}
		w.checkFalseHistoryIsRejected(l1, 4)
		l1.Stale.Store(true)
		w.run(4)
		if got := l1.PrunedReads.Load(); got != 1 {
			t.Errorf("the pruned L1 block was read %d times, want once", got)
		}
		if got := w.nodes[4].tip.Height; got != w.start.Params.First(3) {
			t.Fatalf("the new operator started at height %d", got)
		}
		w.checkSameState(4)
		var refusal *mempool.Refusal
		if err := w.nodes[4].pool.Add(old, old.Hash()); !errors.As(err, &refusal) || refusal.Reason != mempool.Decided {
			t.Errorf("the new operator does not reject the transaction of height %d as a duplicate: %v", at, err)
		}
		w.checkRestartAfterLostStore(l1, 3)
		w.stop(1) // From now on, every decision needs both operators that started from a checkpoint.
		w.awaitTransaction(4, w.submit(4, 7, "with their votes"))
		if cases := w.nodes[0].evidence.Cases(); len(cases) > 0 {
			t.Errorf("an operator signed conflicting messages: %+v", cases)
		}
	})
}

// checkRestartAfterLostStore restarts node i, which prunes blocks, first with its store and then without it. It waits
// until the node signs again.
func (cl *cluster) checkRestartAfterLostStore(l1 *operatortest.CheckpointL1, i int) {
	cl.t.Helper()
	l1.Post(cl.t, cl.nodes[0].disk, cl.nodes[0].disk.Tip().Height)
	cl.eventually("pruned blocks", func() bool { return cl.nodes[i].newAPIView().FirstHeight() > 0 })
	cl.stop(i)
	cl.run(i) // A store with pruned blocks must open again.
	cl.checkSameState(i)
	cl.stop(i)
	if err := os.RemoveAll(filepath.Join(cl.dirs[i], "store")); err != nil {
		cl.t.Fatal(err)
	}
	stopped := cl.nodes[0].progress.Epoch()
	cl.run(i)
	cl.checkSameState(i)
	var before *api.BeforeFirstError
	if _, err := cl.nodes[i].newAPIView().Block(cl.t.Context(), 5); !errors.As(err, &before) {
		cl.t.Errorf("a block that was never downloaded: %v", err)
	}
	cl.eventually("a new signature", func() bool {
		top, _ := cl.nodes[i].signer.Protection().Top()
		return top.Epoch > stopped
	})
}

// checkFalseHistoryIsRejected starts node i while Ethereum has a different block than all of its peers.
func (cl *cluster) checkFalseHistoryIsRejected(l1 *operatortest.CheckpointL1, i int) {
	cl.t.Helper()
	other := &operatortest.CheckpointL1{ChangingL1: l1.ChangingL1}
	anchor := *l1.Anchor.Load()
	anchor.Block[0]++
	other.Anchor.Store(&anchor)
	cfg := DefaultConfig()
	cfg.DataDir = cl.t.TempDir()
	key, err := vault.Observe(filepath.Join(cfg.DataDir, "vault"), cl.keys[i], cl.start.Domain)
	if err != nil {
		cl.t.Fatal(err)
	}
	defer func() { _ = key.Close() }()
	ctx, cancel := context.WithTimeout(cl.t.Context(), 2*time.Minute)
	defer cancel()
	var rejected atomic.Bool
	log := zerolog.New(writerFunc(func(line []byte) {
		if bytes.Contains(line, []byte("not an ancestor of the checkpoint")) {
			rejected.Store(true)
			cancel()
		}
	}))
	deps := Dependencies{Start: cl.start, L1: other, Members: slices.Clone(cl.members), Keeper: key, Now: time.Now,
		Log: log}
	cl.attach(cl.hosts[i], &cfg, &deps)
	if n, err := Open(ctx, cfg, deps); n != nil || !rejected.Load() {
		cl.t.Fatalf("the node did not reject its peers' chain: %v", err)
	}
	// A node that synced that chain from genesis must notice when it reaches the checkpoint.
	w := types.Writer{}
	w.U64(uint64(anchor.Height))
	w.Raw(anchor.Block[:])
	if err := cl.nodes[0].disk.PutMeta(history.StartKey, w.Bytes()); err != nil {
		cl.t.Fatal(err)
	}
	if err := cl.nodes[0].checkStartCheckpoint(cl.t.Context()); err == nil ||
		!strings.Contains(err.Error(), "false history") {
		cl.t.Errorf("got %v, want an error about a false history", err)
	}
}

type writerFunc func([]byte)

// Write implements io.Writer.
func (f writerFunc) Write(b []byte) (int, error) {
	f(b)
	return len(b), nil
}
