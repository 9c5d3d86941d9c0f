package proposer

import (
	"slices"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/progress"
)

func TestRouterWithHubsNeverSendsToLeaders(t *testing.T) {
	for firstHub, want := range []route{routeBatch, routeHubs} {
		r := testRouter(t, 8, time.Millisecond)
		com, _ := r.committee()
		sockets := slices.Repeat([]string{"socket"}, 8)
		clear(sockets[:firstHub])
		com = com.WithTerms(committee.Terms{Protocol: types.ProtocolLatest, Dialable: committee.Dialable(sockets)})
		addAll(t, r.pool, numbered(0, 1, 100, false))
		if collector := r.update(com, firstHub == 0); r.pool.route != want || collector != (types.Address{}) {
			t.Errorf("route %d and collector %s, want route %d", r.pool.route, collector, want)
		}
	}
}

func TestComposerWithHubsBatchesWhatExceedsItsLimitAndUsesNoBuilder(t *testing.T) {
	c, collected := composerWith(noBatches{}, &lyingBuyer{}), 0
	c.shareLimit = func() (int, bool) { return 50, true }
	c.hasHubs = func(types.Epoch) bool { return true }
	c.collect = func(txs []payload.Transaction, _ []types.Hash) bool { collected += len(txs); return true }
	for slot := (types.Slot{View: 1}); slot.View <= 8; slot.View++ {
		c.forwarded.add(slot, numbered(1000, 1, 100, false))
		if d, _, err := c.Compose(t.Context(), &hotshot.BuildPayload{Slot: slot}); d != nil || err != nil {
			t.Errorf("view %d has a payload, or failed: %v", slot.View, err)
		}
	}
	if collected != 8 {
		t.Errorf("%d of 8 transactions went into a batch", collected)
	}
}

func TestPoolReleasesExpiredTransactionsOnceEarlierEpochsAreIndexed(t *testing.T) {
	p, txs := testPool(), numbered(0, 2, 100, false)
	p.setRoute(routeBatch)
	p.Requeue(5, payload.Hashes(txs), txs)
	for e, want := range []int{4: 0, 5: 2} {
		p.releaseExpired(types.Epoch(e))
		if lent, _ := p.Lend(1000, 10); len(lent) != want {
			t.Errorf("%d transactions are released before epoch %d, want %d", len(lent), e, want)
		}
	}
}

// A leaf could otherwise take more than its part of a hub's backlog.
func TestCollectorAcceptsTransactionsFromHubsButNotFromLeaves(t *testing.T) {
	r := testRouter(t, 8, time.Second)
	com, _ := r.committee()
	sockets := []string{"a", "b", "c", "d", "", "", "", ""}
	com = com.WithTerms(committee.Terms{Protocol: types.ProtocolLatest, Dialable: committee.Dialable(sockets)})
	r.committee = func() (*committee.Committee, bool) { return com, true }
	for caller, isHub := range map[types.Address]bool{com.Operator(1): true, com.Operator(7): false, {9}: false} {
		txs := numbered(int(caller[1]), 1, 100, false)
		_, err := r.exceptLeaves(r.serveCollect)(t.Context(), p2p.Caller{Operator: caller},
			encodeForward(types.Slot{}, txs))
		if r.pool.Waits(txs[0].Hash()) != isHub {
			t.Errorf("%s is a hub: %t, but the result is %v", caller, isHub, err)
		}
	}
}

func TestPoolPassesNothingOnWhileItIsBlind(t *testing.T) {
	for _, way := range []route{routeLeader, routeBatch, routeCollector} {
		p, blind, now := testPool(), true, time.Now()
		p.isBlind = func() bool { return blind }
		p.setRoute(way)
		addAll(t, p, numbered(0, 1, 100, false))
		p.markOverdue(now, 0, true)
		passedOn := func() int {
			overdue, _ := p.peekOverdue(types.Slot{}, 0, now)
			forwarded, _ := p.takeToForward(types.Slot{View: 1}, 1000, 10)
			collected, _ := p.takeForCollector(1000, 10, true)
			batched, _ := p.Lend(1000, 10)
			return len(overdue) + len(forwarded) + len(collected) + len(batched)
		}
		if n := passedOn(); n > 0 {
			t.Errorf("route %d: a blind pool passes on %d copies", way, n)
		}
		if blind = false; passedOn() != 2 {
			t.Errorf("route %d: want an overdue copy and one on the route afterward", way)
		}
	}
}

func TestPoolOfALeafHoldsSharedTransactionsUntilTheyAreFinal(t *testing.T) {
	p, txs := testPool(), numbered(0, 3, 100, false)
	hashes := payload.Hashes(txs)
	expect := func(step string, want bool) {
		t.Helper()
		if p.HoldsShared() != want {
			t.Errorf("%s: HoldsShared is %t", step, !want)
		}
	}
	p.Restore(txs[0])
	p.setRoute(routeHubs)
	expect("a transaction from its time as a hub", true)
	p.Restore(txs[1])
	p.SettleSlots(hashes[:1], types.Rank{})
	expect("a transaction that it accepted as a leaf", false)
	p.Requeue(1, hashes[2:], txs[2:])
	expect("a transaction of an expired batch", true)
}

// Epoch 1 has hubs, and the later ones have none.
func TestProposerIsBlindUntilItHasIndexedTheWindowOfTheLastChange(t *testing.T) {
	r, params := testRouter(t, 8, time.Second), types.Params{EpochBlocks: 10}
	at, complete := progress.New(time.Now), true
	mesh, _ := r.committee()
	hubs := mesh.WithEpoch(1, types.Hash{}).WithTerms(committee.Terms{Protocol: types.ProtocolLatest,
		Dialable: committee.Dialable([]string{"socket"})})
	p := &Proposer{cfg: Config{Tables: epochs.NewTables(r.self, params, mesh, hubs), Progress: at,
		WindowStart: func(e types.Epoch) types.Height { return params.First(e - 1) },
		KnowsWindow: func(types.Height) bool { return complete }}}
	r.pool.isBlind = p.isBlind
	for k, c := range []struct {
		epoch           types.Epoch
		indexed         types.Height
		complete, blind bool
	}{
		{0, 0, false, false}, {1, 5, true, false}, {2, 9, true, true}, {5, 9, true, true}, {5, 10, true, false},
		{5, 10, false, true},
	} {
		at.Restore(c.epoch, c.indexed, c.indexed, 0, 0)
		complete = c.complete
		txs := numbered(k, 1, 100, false)
		if collects := r.collect(txs, payload.Hashes(txs)); p.isBlind() != c.blind || collects == c.blind {
			t.Errorf("%+v: blind %t, collects %t", c, p.isBlind(), collects)
		}
	}
}

func TestProposerPassesNothingOnUntilItHasIndexedABlockOfANewDraw(t *testing.T) {
	r, params := testRouter(t, 8, time.Second), types.Params{EpochBlocks: 10}
	mesh, _ := r.committee()
	tables := epochs.NewTables(r.self, params, mesh.WithEpoch(0, types.Hash{}).WithTerms(
		committee.Terms{Protocol: types.ProtocolLatest, Dialable: committee.Dialable([]string{"a", "b"})}))
	p := &Proposer{cfg: Config{Tables: tables, Progress: progress.New(time.Now), Pool: r.pool,
		KnowsWindow: func(types.Height) bool { return true }}}
	txs := numbered(0, 1, 100, false)
	tables.EnterEra(0, 1)
	r.pool.Requeue(batch.Term(0, 1), payload.Hashes(txs), txs)
	for era, held := range []bool{true, false} {
		r.pool.SettleSlots(nil, types.Rank{Era: types.Era(era)})
		if p.isBlind() != held || r.pool.ready() == held {
			t.Errorf("after a block of era %d, blind is %t and ready is %t", era, p.isBlind(), r.pool.ready())
		}
	}
}
