package operator

import (
	"fmt"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// runBribed starts a network whose leaders propose empty blocks on time, until honest is set. If lanes is true, all
// proposers do the same in fallback eras, the leaderless mode in which every operator proposes.
func (cl *cluster) runBribed(lanes bool) (honest *atomic.Bool) {
	cl.t.Helper()
	honest = new(atomic.Bool)
	cl.empty = func(s types.Slot) bool { return (lanes || s.Era.Steady()) && !honest.Load() }
	cl.runAll()
	// Wait for all connections. A node that connects late misses the certificates of transaction batches, and would
	// only learn of them from honest leaders.
	for i, node := range cl.nodes {
		cl.eventually(fmt.Sprintf("node %d is connected with everybody", i), func() bool {
			return len(node.connectedPeers()) == len(cl.nodes)-1
		})
	}
	return honest
}

// awaitCertified waits until operator i holds certificates which show that a quorum has stored the transactions.
func (cl *cluster) awaitCertified(i int, txs ...types.Hash) {
	cl.t.Helper()
	cl.eventually(fmt.Sprintf("node %d has certificates for %d transactions", i, len(txs)), func() bool {
		return !slices.ContainsFunc(txs, func(tx types.Hash) bool { return !cl.nodes[i].batches.HasCertified(tx) })
	})
}

// block returns a decided block and its transactions.
func (cl *cluster) block(i int, h types.Height) (b *types.Block, txs []types.Hash) {
	cl.t.Helper()
	cl.await(i, h)
	b, err := cl.nodes[i].disk.BlockAt(h)
	if err != nil {
		cl.t.Fatal(err)
	}
	data, err := cl.nodes[i].data.Retrieve(cl.t.Context(), b)
	if err != nil {
		cl.t.Fatal(err)
	}
	for tx := range payload.All(data.Payload, data.Namespaces) {
		txs = append(txs, tx.Hash())
	}
	return b, txs
}

// An operator accepts a transaction and then stops permanently. The transaction must still be ordered if the others
// hold the certificate which shows that a quorum has stored it.
func TestBatchesOrderTransactionOfStoppedOperator(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runCluster(t, 4, nil, func(t *testing.T, w *cluster) {
		honest := w.runBribed(true)
		tx := w.submit(3, 1, "accepted by one that stops")
		w.awaitCertified(0, tx)
		w.stop(3)
		honest.Store(true)
		w.awaitTransaction(0, tx)
	})
}

// A client that does not trust one operator submits its transaction to two.
func TestBatchesOrderDuplicateSubmissionOnce(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runCluster(t, 4, nil, func(t *testing.T, w *cluster) {
		w.runAll()
		w.await(0, 1)
		times, last := map[types.Hash]int{}, types.Height(0)
		for k := range 30 {
			text := fmt.Sprint("twice ", k)
			times[w.submit(k%4, 1, text)] = 0
			w.submit((k+1)%4, 1, text)
		}
		for tx := range times {
			last = max(last, w.awaitTransaction(0, tx))
		}
		w.await(0, last+4) // Wait long enough for a duplicate to appear.
		for h := types.Height(1); h <= last+4; h++ {
			_, txs := w.block(0, h)
			for _, tx := range txs {
				times[tx]++
			}
		}
		for tx, n := range times {
			if n != 1 {
				t.Errorf("transaction %s is decided %d times", tx, n)
			}
		}
	})
}

// Rule R7(c): if leaders propose on time but never include a transaction, consensus switches to a fallback era, in
// which every operator proposes, and orders it there.
func TestFallbackOrdersCensoredTransaction(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runCluster(t, 4, nil, func(t *testing.T, w *cluster) {
		w.runBribed(false)
		b, _ := w.block(0, w.awaitTransaction(0, w.submit(0, 1, "left out")))
		if b.Slot.Era.Steady() {
			t.Errorf("ordered in %s by a leader that orders nothing", b.Slot)
		}
	})
}

// Leaders censor a transaction, so every operator proposes a short chain of its own (a lane). A random value that the
// operators generate jointly (the dealt coin) elects one lane, which must order the transaction.
func TestFallbackEndsWithDealtCoin(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runCluster(t, 4, nil, func(t *testing.T, w *cluster) {
		w.setGenesis(shortEpochs(), 4)
		w.l1 = newChangingL1(w, w.members)
		w.empty = func(s types.Slot) bool { return s.Epoch >= 2 && s.Era.Steady() }
		w.runAll()
		w.awaitEpoch(0, 2)
		b, _ := w.block(0, w.awaitTransaction(0, w.submit(0, 1, "left out")))
		c, ok := w.nodes[0].tables.Table(b.Slot.Epoch)
		if b.Slot.Era.Steady() || !ok || c.Dealt() == nil {
			t.Errorf("ordered in %s, with a dealt coin: %v", b.Slot, ok && c.Dealt() != nil)
		}
	})
}

// The leader only references transaction batches that a quorum already stores, instead of uploading them. Every voter
// must still have the full payload.
func TestBatchReferencesReduceLeaderUpload(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runCluster(t, 4, nil, func(t *testing.T, w *cluster) {
		honest := w.runBribed(true)
		var txs []types.Hash
		for k := range 40 {
			txs = append(txs, w.submit(k%4, types.NamespaceID(k%3), fmt.Sprintf("%d %20000d", k, k)))
		}
		for i := range w.nodes {
			w.awaitCertified(i, txs...)
		}
		honest.Store(true)
		b, got := w.block(0, w.awaitTransaction(0, txs[0]))
		leader := w.nodes[b.Header.Proposer].data
		shares, err := leader.Dispersed(t.Context(), b)
		if err != nil {
			t.Fatal(err)
		}
		uploaded := 0
		for i := range w.nodes {
			if types.OperatorIndex(i) != b.Header.Proposer {
				uploaded += len(shares.EncodeProposal(nil, types.OperatorIndex(i)))
			}
		}
		t.Logf("%d transactions, payload %d bytes, uploaded beside the proposal %d", len(got), b.Header.PayloadSize,
			uploaded)
		// Allow the leader to upload one batch reference per transaction, in case each transaction is in its own batch.
		if most := 50 * len(txs) * (len(w.nodes) - 1); len(got) != len(txs) || uploaded > most {
			t.Errorf("%d transactions of %d; %d bytes uploaded", len(got), len(txs), uploaded)
		}
	})
}

// If a payload consists of transaction batches that a voter already has, the voter only stores references to them. It
// must still be able to read the payload after a restart, when the decided batches have been removed.
func TestBatchPayloadIsWrittenOnce(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runCluster(t, 4, nil, func(t *testing.T, w *cluster) {
		honest := w.runBribed(true)
		var txs []types.Hash
		for k := range 20 {
			txs = append(txs, w.submit(k%4, types.NamespaceID(k%3), fmt.Sprintf("%d %20000d", k, k)))
		}
		for i := range w.nodes {
			w.awaitCertified(i, txs...)
		}
		honest.Store(true)
		b, want := w.block(0, w.awaitTransaction(0, txs[0]))
		voter := (int(b.Header.Proposer) + 1) % 4
		w.await(voter, b.Height)
		w.eventually("the batches are gone", func() bool { return w.nodes[voter].batches.Bytes() == 0 })
		w.stop(voter)
		linked, err := filepath.Glob(filepath.Join(w.dirs[voter], "store", "*.linked"))
		if err != nil || len(linked) == 0 {
			t.Errorf("%d files are linked, %v", len(linked), err)
		}
		w.run(voter)
		if _, got := w.block(voter, b.Height); !slices.Equal(got, want) {
			t.Errorf("%d transactions after a restart, %d before", len(got), len(want))
		}
	})
}
