package operator

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
)

func newChangingL1(w *cluster, members []committee.Member) *operatortest.ChangingL1 {
	return operatortest.NewChangingL1(w.members, w.start.Sockets, members)
}

// shortEpochs returns parameters with which a test passes several epochs.
func shortEpochs() types.Params {
	p := types.DefaultParams()
	p.EpochBlocks, p.BeaconSteps, p.RootLag = types.MinEpochBlocks, 2_000, 1<<20
	return p
}

// awaitEpoch waits until node i has reached epoch e.
func (cl *cluster) awaitEpoch(i int, e types.Epoch) {
	cl.t.Helper()
	cl.eventually(fmt.Sprintf("node %d in epoch %d", i, e), func() bool {
		return cl.nodes[i].progress.Epoch() >= e
	})
}

// A new operator catches up and votes. Another leaves and keeps following the chain. A third returns after three epochs
// offline. Old data must stay available throughout.
func TestNodesJoinAndLeaveAcrossEpochs(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	configure := func(c *Config) { c.P2P.Refresh = time.Second }
	runCluster(t, 5, configure, func(t *testing.T, w *cluster) {
		w.setGenesis(shortEpochs(), 4)
		l1 := newChangingL1(w, w.members[:4])
		l1.Drifts = true // The stake table changes every epoch, so a node that missed one must fetch it from peers.
		w.l1 = l1
		for i := range 4 {
			w.run(i)
		}
		first := w.submit(0, 7, "before anybody left")
		at := w.awaitTransaction(0, first)
		// Operator 4 joins with so much stake that every certificate needs it. Operator 0 leaves.
		heavy := w.members[4]
		heavy.Weight = 5000
		l1.SetOperators(w.members[1], w.members[2], w.members[3], heavy)
		w.run(4)
		w.eventually("the newcomer's table", func() bool {
			c := w.nodes[1].tables.Newest()
			_, in := c.Index(heavy.Operator)
			_, out := c.Index(w.members[0].Operator)
			return in && !out
		})
		joined := w.nodes[1].tables.Newest().Epoch()
		w.awaitEpoch(4, joined)
		if s := w.nodes[4].tables.Membership(joined); !s.Member {
			t.Fatal("the newcomer is no member")
		}
		second := w.submit(1, 7, "after the newcomer came")
		then := w.awaitTransaction(4, second)
		if got := w.awaitTransaction(4, first); got != at {
			t.Errorf("the newcomer has the first transaction at height %d, it was decided at %d", got, at)
		}
		// The operator that left still follows the chain and serves data.
		if got := w.awaitTransaction(0, second); got != then {
			t.Errorf("who left has the second transaction at height %d, it was decided at %d", got, then)
		}
		w.checkNoPause(1)
		w.comesBackAfterEpochs(3, 3)
	})
}

// checkNoPause fails if two consecutive blocks of node i are further apart than a view timeout. A change of the
// committee must not pause the chain.
func (cl *cluster) checkNoPause(i int) {
	cl.t.Helper()
	node, previous := cl.nodes[i], uint64(0)
	for h := types.Height(1); h <= node.disk.Tip().Height; h++ {
		b, err := node.disk.BlockAt(h)
		if err != nil {
			cl.t.Fatal(err)
		}
		pause := time.Duration(b.Header.TimestampMs-previous) * time.Millisecond
		if h > 1 && pause > node.cfg.Consensus.ViewTimeout {
			cl.t.Errorf("block %d came %v after its parent", h, pause)
		}
		previous = b.Header.TimestampMs
	}
}

// comesBackAfterEpochs stops node i until node 1 has passed n epochs, and then restarts it.
func (cl *cluster) comesBackAfterEpochs(i int, n types.Epoch) {
	cl.t.Helper()
	cl.stop(i)
	back := cl.nodes[1].progress.Epoch() + n
	cl.awaitEpoch(1, back)
	cl.run(i)
	cl.awaitEpoch(i, back)
	for e := types.Epoch(2); e <= back; e++ {
		if c, ok := cl.nodes[i].tables.Table(e); ok && c.Dealt() == nil {
			cl.t.Errorf("nobody dealt the coin of epoch %d", e)
		}
	}
	tx := cl.submit(1, 7, "after the absence")
	if there, here := cl.awaitTransaction(1, tx), cl.awaitTransaction(i, tx); there != here {
		cl.t.Errorf("heights %d and %d", there, here)
	}
}

// A node that has lost its saved voting state queries its peers, follows the chain without voting until it is past
// anything that it may have signed, and then signs again.
func TestNodeRecoversFromLostSafetyRecord(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runCluster(t, 4, nil, func(t *testing.T, w *cluster) {
		w.setGenesis(shortEpochs(), 4)
		w.l1 = newChangingL1(w, w.members)
		w.runAll()
		w.await(0, 3)
		w.stop(3)
		if err := os.RemoveAll(filepath.Join(w.dirs[3], "vault")); err != nil {
			t.Fatal(err)
		}
		w.run(3)
		signer := w.nodes[3].signer
		if !signer.Observing() {
			t.Fatal("the record is gone and the node does not observe")
		}
		w.eventually("the others' answers", func() bool { return !signer.Observing() })
		m, lost := signer.Protection().Comeback()
		if !lost {
			t.Fatal("nothing to come back above")
		}
		w.eventually("a signature above the lost record", func() bool {
			top, signed := signer.Protection().Top()
			return signed && m.Less(top)
		})
		top, _ := signer.Protection().Top()
		if allowed := top.Epoch > m.Epoch+1 || top.Epoch == m.Epoch+1 && top.Era >= 2; !allowed {
			t.Fatalf("signed at %s, the lost record may have gone to %s", top, m)
		}
	})
}

// While too little stake is registered on L1, each epoch keeps the previous stake table. The table's expiry must not be
// extended.
func TestNodeKeepsStakeTableIfStakeIsTooLow(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runCluster(t, 4, nil, func(t *testing.T, w *cluster) {
		w.setGenesis(shortEpochs(), 4)
		l1 := newChangingL1(w, w.members)
		w.l1 = l1
		w.runAll()
		w.awaitEpoch(0, 2)
		l1.SetOperators() // All operators leave.
		known := w.nodes[0].tables
		w.eventually("two epochs with one reading", func() bool {
			newest := known.Newest()
			before, ok := known.Table(newest.Epoch() - 1)
			return ok && newest.Epoch() > 3 && newest.Commitment() == before.Commitment() &&
				newest.ReadAt() == before.ReadAt() && newest.Expires() == before.Expires()
		})
		w.awaitEpoch(0, known.Newest().Epoch())
		tx := w.submit(1, 3, "the chain goes on")
		if a, b := w.awaitTransaction(0, tx), w.awaitTransaction(2, tx); a != b {
			t.Errorf("heights %d and %d", a, b)
		}
	})
}
