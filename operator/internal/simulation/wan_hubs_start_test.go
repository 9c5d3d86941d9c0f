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
)

// isCleared reports whether node i has finished its checks at startup.
func (w *wan) isCleared(i int) bool {
	select {
	case <-w.nodes[i].Doppelganger.Cleared():
		return true
	default:
		return false
	}
}

// The leaf first misses two epochs, and then starts from a copy of its data directory from before those.
func TestWideAreaLeafChecksItsRecordInTheCurrentEpoch(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=7,hubs=1,closed=1,epoch=16,kB=1,tx=200", func(t *testing.T, w *wan) {
		const leaf = 6
		backup, epoch := filepath.Join(os.Getenv(operatortest.DirVariable), "backup"), w.nodes[0].Progress.Epoch
		w.stop(leaf)
		w.must(os.CopyFS(backup, os.DirFS(w.dirs[leaf])))
		w.loadUntil("epoch 3", func() bool { return epoch() >= 3 })
		w.run(leaf)
		<-w.nodes[leaf].Doppelganger.Cleared()
		if got := w.nodes[leaf].Progress.Epoch(); got < 3 {
			t.Errorf("the leaf may sign after it has asked the hubs of epoch %d", got)
		}
		w.awaitVote(leaf, 10*time.Second)

		w.stop(leaf)
		w.must(errors.Join(os.RemoveAll(w.dirs[leaf]), os.CopyFS(w.dirs[leaf], os.DirFS(backup))))
		w.run(leaf)
		n, end := w.nodes[leaf], w.views[0].Tip()+24
		before, _ := n.Signer.Protection().Top()
		w.loadUntil("the leaf to catch up", func() bool { return w.isCleared(leaf) && w.views[leaf].Tip() > end })
		_, recovers := n.Signer.Protection().Comeback()
		if top, _ := n.Signer.Protection().Top(); !recovers && (top != before || !n.Doppelganger.Outdated()) {
			t.Errorf("the leaf has signed up to %s with an old copy of its record", top)
		}
	})
}

// All nodes restart after the chain has stalled, except for the hubs of one leaf. One of those returns later.
func TestWideAreaLeafWaitsLongerWithoutItsHubs(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=10,hubs=1,closed=1,kB=1,tx=200", func(t *testing.T, w *wan) {
		const leaf = 9
		hubs := w.start.Tables[0].Hubs().Peers(leaf)
		for i := range w.nodes {
			w.stop(i)
		}
		time.Sleep(time.Minute)
		w.setup.config["key.doppelganger"] = "2s"
		for i := range w.nodes {
			if !slices.Contains(hubs, types.OperatorIndex(i)) {
				w.run(i)
			}
		}
		if time.Sleep(10 * time.Second); w.isCleared(leaf) {
			t.Error("the leaf may sign before its gateways have responded for 10 seconds")
		}
		if time.Sleep(20 * time.Second); !w.isCleared(leaf) {
			t.Error("the leaf may not sign, although a fallback era would need that")
		}
		w.run(int(hubs[3]))
		end := w.views[leaf].Tip() + 3
		w.until("new blocks, which need every vote", func() bool { return w.views[leaf].Tip() >= end })
	})
}

// crowdedL1 lists further registered operators, which are offline and never enter a stake table.
type crowdedL1 struct {
	*operatortest.ChangingL1
	others []committee.Member
}

func (c crowdedL1) Table(ctx context.Context, at types.L1Ref) ([]committee.Member, []string, error) {
	members, sockets, err := c.ChangingL1.Table(ctx, at)
	offline := slices.Repeat([]string{"/ip4/10.255.255.1/tcp/9470"}, len(c.others))
	return slices.Concat(members, c.others), slices.Concat(sockets, offline), err
}

// Operator 7 is not in the genesis table. It is one of 301 operators outside the mesh, so it only dials four members.
func TestWideAreaOperatorJoinsACrowdedMesh(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, "n=7,epoch=16,kB=1,tx=200,p2p.refresh=1s", func(t *testing.T, w *wan) {
		const joiner = 7
		l1 := crowdedL1{ChangingL1: w.l1}
		for i := range 300 {
			key, err := bls.NewSecretKey(rand.NewChaCha8([32]byte{3, byte(i), byte(i >> 8)}))
			w.must(err)
			l1.others = append(l1.others,
				committee.Member{Operator: types.Address{0xb0, byte(i >> 8), byte(i)}, Key: key.Public(), Weight: 1})
		}
		w.addOperator(joiner, w.links.AddHost(w.setup.mbit))
		w.nodes, w.views = append(w.nodes, nil), append(w.views, nil)
		w.stops, w.done = append(w.stops, nil), append(w.done, nil)
		w.l1.SetOperators(w.members...)
		w.change = func(_ *wan, _ int, deps *operator.Dependencies) { deps.L1 = l1 }
		w.setup.config["key.doppelganger"] = "5s"
		w.run(joiner)
		w.awaitVote(joiner, time.Minute)
	})
}
