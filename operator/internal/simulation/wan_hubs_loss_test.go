package simulation

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// In these networks, the operators without a socket have a quorum, and some dialable ones are not hubs.
const (
	wanSmallLoss = "n=13,hubs=1,closed=3,skew=-1.5,consensus.min_block_interval=400ms"
	wanLargeLoss = "n=32,hubs=1,closed=10,skew=-1,consensus.min_block_interval=400ms"
)

// hubLoss is a network whose first hubs fail while users submit transactions to all running nodes.
type hubLoss struct {
	*wan
	hubs     []int
	leaf     int // The operator with the most stake.
	serial   int
	accepted map[types.Hash]int // The node that accepted each transaction.
	lost     map[types.Hash]bool
}

// newHubLoss orders more blocks than the window of the next hubs has.
func newHubLoss(w *wan) *hubLoss {
	l := &hubLoss{wan: w, leaf: len(w.nodes) - 1, accepted: map[types.Hash]int{}, lost: map[types.Hash]bool{}}
	for _, i := range w.start.Tables[0].Hubs().All() {
		l.hubs = append(l.hubs, int(i))
	}
	l.submitUntil("the first blocks", func() bool { return w.views[l.leaf].Tip() > 40 })
	return l
}

// submitUntil submits ten transactions per second, and fails after two minutes. Every other one goes to a node without
// a socket.
func (l *hubLoss) submitUntil(what string, holds func() bool) {
	l.t.Helper()
	began := time.Now()
	for ; !holds(); time.Sleep(100 * time.Millisecond) {
		if time.Since(began) > 2*time.Minute {
			l.t.Fatalf("timed out waiting for %s, in %s", what, l.status(l.leaf).Rank)
		}
		i := l.serial / 2 % len(l.nodes)
		if l.serial++; l.serial%2 == 0 {
			i = l.leaf - i%l.setup.closed
		}
		if l.nodes[i] == nil {
			continue
		}
		tx := payload.Transaction{Namespace: types.NamespaceID(l.serial % 3), Data: fmt.Append(nil, "tx ", l.serial)}
		if hash, err := l.views[i].Submit(l.t.Context(), tx); err == nil {
			l.accepted[hash] = i
		}
	}
	l.t.Logf("waited %.1f s for %s", time.Since(began).Seconds(), what)
}

// kill stops nodes, which may lose their pending transactions.
func (l *hubLoss) kill(nodes ...int) {
	for _, i := range nodes {
		l.hosts[i].SetDown(true)
	}
	for hash, i := range l.accepted {
		l.lost[hash] = l.lost[hash] || slices.Contains(nodes, i) && !l.knowsFinal(l.nodes[i], hash)
	}
	for _, i := range nodes {
		l.stop(i)
		l.hosts[i].SetDown(false)
	}
}

// awaitNewHubs waits until a hub of a later draw has ordered transactions.
func (l *hubLoss) awaitNewHubs() {
	l.submitUntil("transactions from new hubs", func() bool {
		b, err := l.nodes[l.leaf].Disk.BlockAt(l.views[l.leaf].Tip())
		l.must(err)
		_, overdue := b.Overdue()
		return b.Slot.Era > 0 && b.Header.PayloadSize > 0 && !overdue
	})
}

// checkOrderedOnce also shows that a leaf still serves all payloads.
func (l *hubLoss) checkOrderedOnce() {
	end := time.Now().Add(5 * time.Second)
	l.submitUntil("further blocks", func() bool { return time.Now().After(end) })
	l.until("empty mempools", func() bool { return !slices.ContainsFunc(l.nodes, holdsTransactions) })
	l.t.Logf("the mempools were empty after %.1f s", time.Since(end).Seconds())
	time.Sleep(20 * time.Second) // The last signer returns an expired batch after 16 seconds.
	counts := l.countOrdered(l.leaf)
	for hash, i := range l.accepted {
		if counts[hash] > 1 || counts[hash] == 0 && !l.lost[hash] {
			l.t.Errorf("transaction %s of node %d was ordered %d times", hash.Short(), i, counts[hash])
		}
	}
}

func killAllHubs(_ *testing.T, w *wan) {
	l := newHubLoss(w)
	l.kill(l.hubs...)
	l.awaitNewHubs()
	l.checkOrderedOnce()
}

func TestWideAreaChainSurvivesTheLossOfAllHubs(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, wanSmallLoss, killAllHubs)
}

func TestWideAreaChainOf32SurvivesTheLossOfAllHubs(t *testing.T) {
	testsize.FullOnly(t)
	t.Parallel()
	runWAN(t, wanLargeLoss, killAllHubs)
}

// Eight of the ten dialable operators stay offline, so most random draws fail. A leaf that every quorum needs must get
// the same hubs as the others from its store, and from a checkpoint.
func TestWideAreaLaterEpochsAvoidTheKilledHubs(t *testing.T) {
	testsize.FullOnly(t)
	t.Parallel()
	runWAN(t, wanSmallLoss+",epoch=32", func(t *testing.T, w *wan) {
		l := newHubLoss(w)
		var hubs []int
		for _, i := range w.start.Tables[1].Hubs().All() {
			hubs = append(hubs, int(i))
		}
		l.kill(hubs...)
		l.awaitEpoch(2)
		l.kill(l.leaf)
		w.run(l.leaf)
		l.checkListedOffline(2, hubs)
		l.awaitEpoch(3)
		for hash, i := range l.accepted {
			l.lost[hash] = l.lost[hash] || i == l.leaf && !l.knowsFinal(l.nodes[i], hash)
		}
		w.restartFromCheckpoint(l.leaf)
		l.checkListedOffline(3, hubs)
		l.awaitEpoch(5)
		l.leaf-- // This node still has all blocks.
		l.checkOrderedOnce()
	})
}

// checkListedOffline checks that the leaf's table of an epoch lists the given operators as offline.
func (l *hubLoss) checkListedOffline(e types.Epoch, operators []int) {
	table, known := l.nodes[l.leaf].Tables.TableOrStored(e)
	for _, i := range operators {
		if !known || !table.Hubs().Offline().Bitmap().Has(types.OperatorIndex(i)) {
			l.t.Fatalf("the leaf does not list operator %d as offline in epoch %d", i, e)
		}
	}
}

// awaitEpoch waits for the eighth block of an epoch. No epoch may need a third fallback era.
func (l *hubLoss) awaitEpoch(e types.Epoch) {
	for watched := l.leaf - 1; l.views[watched].Tip() < l.start.Params.First(e)+7; {
		at := l.status(watched).Rank
		if at.Era > 4 {
			l.t.Fatalf("epoch %d needs a third fallback era", at.Epoch)
		}
		l.submitUntil(fmt.Sprint("progress after ", at), func() bool {
			now := l.status(watched).Rank
			return now.Epoch != at.Epoch || now.Era != at.Era || now.View > at.View+4
		})
	}
}

// Half of the hubs keep running without a network, and the others restart with their batches.
func TestWideAreaFormerHubsOrderNothingTwiceWhenTheyReturn(t *testing.T) {
	testsize.FullOnly(t)
	t.Parallel()
	for name, await := range map[string]func(*hubLoss){
		"as the era ends": func(l *hubLoss) {
			l.submitUntil("an era timeout", func() bool { return l.signedBy(l.leaf).View == types.ViewEra })
		},
		"after new hubs": (*hubLoss).awaitNewHubs,
	} {
		t.Run(name, func(t *testing.T) {
			runWAN(t, wanSmallLoss, func(_ *testing.T, w *wan) { newHubLoss(w).interruptHubs(await) })
		})
	}
}

func (l *hubLoss) signedBy(i int) types.Rank {
	top, _ := l.nodes[i].Signer.Protection().Top()
	return top
}

// interruptHubs brings the hubs back when await returns.
func (l *hubLoss) interruptHubs(await func(*hubLoss)) {
	offline, killed := l.hubs[:len(l.hubs)/2], l.hubs[len(l.hubs)/2:]
	for _, i := range offline {
		l.hosts[i].SetOffline(true)
	}
	l.kill(killed...)
	await(l)
	for _, i := range offline {
		l.hosts[i].SetOffline(false)
	}
	for _, i := range killed {
		l.run(i)
	}
	l.submitUntil("the votes of the former hubs", func() bool {
		return !slices.ContainsFunc(l.hubs, func(i int) bool { return l.signedBy(i).Era < 2 })
	})
	l.checkOrderedOnce()
}

// Every quorum needs the leaf. It restarts when the hubs fail, and again after they have been replaced.
func TestWideAreaLeafFinishesItsChecksWithoutHubs(t *testing.T) {
	testsize.FullOnly(t)
	t.Parallel()
	runWAN(t, wanSmallLoss, func(t *testing.T, w *wan) {
		l := newHubLoss(w)
		w.setup.config["key.doppelganger"] = "2s"
		l.kill(append(l.hubs, l.leaf)...)
		w.run(l.leaf)
		l.awaitNewHubs()
		l.kill(l.leaf)
		w.run(l.leaf)
		tip := w.views[l.leaf].Tip()
		l.submitUntil("blocks after the second restart", func() bool { return w.views[l.leaf].Tip() > tip+5 })
		l.checkOrderedOnce()
	})
}
