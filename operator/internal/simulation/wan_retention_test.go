package simulation

import (
	"context"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
	"github.com/espresso-avs/espresso/operator/vault"
)

// A reader needs the shares of the blob, and also the payload that has its reference.
func TestBlobSurvivesIfAllOperatorsLowerTheirRetention(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=4,entry=1,epoch=32,consensus.min_block_interval=900ms"+smallDisk, func(t *testing.T, w *wan) {
		_, readFrom := w.orderBlob(0, 50_000)
		time.Sleep(75 * time.Second) // The last block that can refer to a share of epoch 0 is then old too.
		w.setup.config["storage.retention_l1_blocks"] = "2"
		for i := range w.nodes {
			w.stop(i)
			w.run(i)
			time.Sleep(3 * time.Second)
		}
		readFrom(0)
	})
}

// signForBlobAndLeave gives operator 3 a key that is not in the genesis table, as every operator that joins later has.
// The operator then signs for a blob, and leaves. The result reads that blob from a node.
func (w *wan) signForBlobAndLeave() func(int) {
	w.leaveFor(0)
	key, err := bls.NewSecretKey(rand.NewChaCha8([32]byte{2}))
	w.must(err)
	w.stop(3)
	w.members = slices.Clone(w.members)
	w.keys[3], w.members[3].Key = key, key.Public()
	w.l1.SetOperators(w.members...)
	dir := filepath.Join(w.dirs[3], "vault")
	w.must(errors.Join(os.RemoveAll(dir), vault.Init(dir, key, w.start.Domain)))
	w.run(3)
	w.until("a vote with the new key", func() bool { _, ok := w.nodes[3].Signer.Protection().Top(); return ok })
	time.Sleep(time.Second)
	_, readFrom := w.orderBlob(0, 5000)
	w.leaveFor(3)
	w.change = func(w *wan, _ int, deps *operator.Dependencies) { deps.Members = w.members[:3] }
	left := w.nodes[0].Progress.Epoch()
	w.until("a table without it", func() bool { return w.nodes[0].Progress.Epoch() > left+4 })
	return readFrom
}

// Operator 3 follows "Remove the store" in docs/operators/storage.md after it has left.
func TestFormerOperatorServesSharesAfterRemovingItsStore(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=4,entry=1,epoch=16,p2p.refresh=1s"+smallDisk, func(t *testing.T, w *wan) {
		readFrom := w.signForBlobAndLeave()
		for _, i := range []int{3, 1} { // Node 1 must then learn of the former operator from the old tables.
			w.restartFromCheckpoint(i)
			w.until("the end of the sync", func() bool {
				n := w.nodes[i]
				return n.Network.Connected() == 3 && n.Indexer.Gaps().Size() == 0 &&
					n.Progress.IndexedHeight() >= w.nodes[0].Progress.IndexedHeight()
			})
		}
		w.stop(0)
		w.stop(2)
		readFrom(1)
	})
}

// formerL1 is an L1 on which one operator has left.
type formerL1 struct {
	*operatortest.CheckpointL1
	former committee.Member
}

func (l formerL1) FormerOwner(_ context.Context, key *bls.PublicKey) (owner types.Address, _ error) {
	if key.Equal(l.former.Key) {
		owner = l.former.Operator
	}
	return owner, nil
}

func TestFormerOperatorRestoresSharesAfterLosingItsDirectory(t *testing.T) {
	testsize.FullOnly(t)
	t.Parallel()
	runWAN(t, "n=4,entry=1,epoch=16,p2p.refresh=1s"+smallDisk, func(t *testing.T, w *wan) {
		readFrom := w.signForBlobAndLeave()
		w.change = func(w *wan, _ int, deps *operator.Dependencies) {
			if l1, ok := deps.L1.(*operatortest.CheckpointL1); ok {
				deps.L1 = formerL1{l1, w.members[3]}
			}
			deps.Members = w.members[:3]
		}
		w.loseDataDirectory(3)
		w.stop(0)
		w.stop(2)
		readFrom(1)
	})
}
