package simulation

import (
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/vault"
)

// awaitVote waits until node i has signed in a later view than before, and fails if that takes longer than limit.
func (w *wan) awaitVote(i int, limit time.Duration) {
	w.t.Helper()
	began, signer := time.Now(), w.nodes[i].Signer
	before, _ := signer.Protection().Top()
	before.View += 2 // A timeout in the view of the restart does not count.
	w.loadUntil("a vote", func() bool { top, _ := signer.Protection().Top(); return before.Less(top) })
	if took := time.Since(began); took > limit || w.nodes[i].Doppelganger.Outdated() {
		w.t.Errorf("node %d voted after %v, or has discarded its record", i, took)
	}
}

// The last operator has no socket, and its hubs have less than a third of the stake.
func TestWideAreaLeafVotesAfterARestartAndACheckpointSync(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=13,hubs=1,closed=9,epoch=16,kB=1,tx=200", func(t *testing.T, w *wan) {
		const leaf = 12
		w.loadUntil("epoch 4", func() bool { return w.views[0].Tip() >= 4*16+6 })
		w.setup.config["key.doppelganger"] = "2s"
		w.stop(leaf)
		w.run(leaf)
		w.awaitVote(leaf, 8*time.Second)
		w.restartFromCheckpoint(leaf)
		w.awaitVote(leaf, 20*time.Second)
		w.loadUntil("the record of epoch 2", func() bool { _, err := w.nodes[leaf].Disk.Table(2); return err == nil })
	})
}

func TestWideAreaLeafRecoversALostRecord(t *testing.T) {
	testsize.FullOnly(t)
	t.Parallel()
	runWAN(t, "n=7,hubs=1,closed=5,epoch=16,kB=1,tx=200", func(t *testing.T, w *wan) {
		const leaf = 6
		w.stop(leaf)
		w.must(os.RemoveAll(filepath.Join(w.dirs[leaf], "vault")))
		w.run(leaf)
		signer := w.nodes[leaf].Signer
		w.loadAndPrune(55)
		if !signer.Protection().Observing() {
			t.Fatal("the recovery did not wait for a block that is provably new")
		}
		w.loadUntil("a vote", func() bool {
			_, waits := signer.Protection().Comeback()
			return !signer.Protection().Observing() && !waits
		})
	})
}

// Operator 1 is a hub, and operator 6 is a leaf. Both leave, and return with a new key.
func TestWideAreaHubAndLeafRotateTheirKeys(t *testing.T) {
	testsize.FullOnly(t)
	t.Parallel()
	runWAN(t, "n=7,entry=1,hubs=1,closed=4,epoch=16,kB=1,tx=200,p2p.refresh=1s", func(t *testing.T, w *wan) {
		n := w.nodes[0]
		w.l1.SetOperators(slices.Concat(w.members[:1], w.members[2:6])...)
		w.loadUntil("the operators to leave", func() bool {
			table, open := n.Tables.Table(n.Progress.Epoch())
			return open && table.N() == 5
		})
		w.members = slices.Clone(w.members)
		for _, i := range []int{1, 6} {
			key, err := bls.NewSecretKey(rand.NewChaCha8([32]byte{2, byte(i)}))
			w.stop(i)
			dir := filepath.Join(w.dirs[i], "vault")
			w.must(errors.Join(err, os.Rename(dir, dir+".old"), vault.Init(dir, key, w.start.Domain)))
			w.keys[i], w.members[i].Key = key, key.Public()
		}
		w.l1.SetOperators(w.members...)
		w.run(1)
		w.run(6)
		w.awaitVote(1, 2*time.Minute)
		w.awaitVote(6, 2*time.Minute)
	})
}
