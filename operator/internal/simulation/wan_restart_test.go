package simulation

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/internal/inspect"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
	"github.com/espresso-avs/espresso/operator/progress"
	"github.com/espresso-avs/espresso/operator/vault"
)

func (w *wan) loadUntil(what string, holds func() bool) {
	w.t.Helper()
	w.until(what, func() bool { w.submitDue(&w.setup); return holds() })
}

// localConfig returns a configuration with which a test can open node i by itself.
func (w *wan) localConfig(i int) operator.Config {
	cfg := operator.DefaultConfig()
	cfg.DataDir, cfg.Key.Vault, cfg.Key.Doppelganger = w.dirs[i], filepath.Join(w.dirs[i], "vault"), 0
	cfg.P2P.Listen, cfg.API.Listen = []string{w.hosts[i].Addr().String() + ":9470"}, "127.0.0.1:0"
	return cfg
}

// One operator is offline, so the chain needs the one that replaces its store. A checkpoint that is 4 epochs old makes
// it sync from genesis.
func TestOperatorVotesAfterReplacingItsStore(t *testing.T) {
	testsize.Slow(t)
	for _, age := range []types.Height{2, 4} {
		t.Run(fmt.Sprint(age, " epochs old"), func(t *testing.T) {
			runWAN(t, "n=4,entry=1,epoch=16,kB=2,tx=200", func(t *testing.T, w *wan) {
				w.loadUntil("the middle of epoch 5", func() bool { return w.views[0].Tip() >= 5*16+6 })
				w.stop(2)
				w.stop(1)
				time.Sleep(30 * time.Second) // Node 3 signs a timeout, which it must send again after its restart.
				w.stop(3)
				w.run(1)
				w.must(os.RemoveAll(filepath.Join(w.dirs[3], "store")))
				l1 := &operatortest.CheckpointL1{ChangingL1: w.l1}
				l1.Post(t, w.nodes[0].Disk, w.nodes[0].Disk.Tip().Height-16*age)
				w.stop(0) // This makes it forget that timeout.
				w.run(0)
				w.change = func(w *wan, i int, deps *operator.Dependencies) {
					deps.L1 = l1
					n, err := operator.Open(t.Context(), w.localConfig(i), *deps)
					w.must(err)
					w.must(inspect.PartsOf(n).Close())
				}
				w.run(3)
				before := w.views[0].Tip()
				w.until("new blocks", func() bool { return w.views[0].Tip() >= before+5 })
			})
		})
	}
}

func (w *wan) membershipReason(i int) string { return w.service(i, progress.Membership).Reason }

// leaveFor removes operator 3 from the stake table, and waits until it has been absent for some epochs.
func (w *wan) leaveFor(epochs types.Epoch) {
	w.l1.SetOperators(w.members[:3]...)
	n := w.nodes[3]
	w.loadUntil("the operator to leave", func() bool { return !n.Tables.Membership(n.Progress.Epoch()).Member })
	end := n.Progress.Epoch() + epochs
	w.loadUntil("later epochs", func() bool { return n.Progress.Epoch() >= end })
}

// The operator leaves, returns with a key that is not in the genesis table, and leaves again.
func TestOperatorRotatesItsKeyAndRestartsAfterLeaving(t *testing.T) {
	testsize.Slow(t)
	runWAN(t, "n=4,entry=1,epoch=16,kB=2,tx=200,p2p.refresh=1s", func(t *testing.T, w *wan) {
		w.leaveFor(0)
		key, err := bls.NewSecretKey(rand.NewChaCha8([32]byte{2}))
		w.must(err)
		w.members = slices.Clone(w.members)
		w.keys[3], w.members[3].Key = key, key.Public()
		w.l1.SetOperators(w.members...)
		w.until("advice to switch keys", func() bool { return strings.Contains(w.membershipReason(3), "new BLS key") })
		old := w.nodes[3].Membership.Key
		w.stop(3)
		dir := filepath.Join(w.dirs[3], "vault")
		w.must(errors.Join(os.Rename(dir, dir+".old"), vault.Init(dir, key, w.start.Domain)))
		w.change = func(_ *wan, _ int, deps *operator.Dependencies) { deps.Members = nil }
		w.run(3)
		n := w.nodes[3]
		if !n.Membership.PrecedesKey(0) { // Peers of earlier releases still report the old key's signatures.
			t.Error("the node does not recognize an epoch of its old key")
		}
		if <-n.Doppelganger.Settled(); n.Doppelganger.Outdated() {
			t.Fatal("a key that has never signed was reported as used elsewhere")
		}
		w.loadUntil("a vote with the new key", func() bool { _, signed := n.Signer.Protection().Top(); return signed })
		peer, e := w.nodes[0].Membership, n.Progress.Epoch()
		if !peer.IsKeyRetired(n.Self, 0) || peer.IsKeyRetired(n.Self, e) ||
			peer.IsKeyRetired(w.nodes[1].Self, 0) || n.Membership.PrecedesKey(e) {
			t.Error("exactly the signatures of the replaced key must be ignored")
		}
		withOldKey := *n.Membership
		withOldKey.Key = old
		if err := withOldKey.Run(t.Context()); !errors.Is(err, operator.ErrKeyReplaced) {
			t.Errorf("a node with the old key gets %v", err)
		}

		w.leaveFor(5)
		for i := range w.nodes {
			w.stop(i)
			w.run(i)
		}
		before := w.views[0].Tip()
		w.loadUntil("the former member to follow", func() bool { return w.views[3].Tip() > before+5 })
		if reason := w.membershipReason(3); !strings.Contains(reason, "keep this node running until L1 block") {
			t.Errorf("the health check reports %q", reason)
		}
	})
}
