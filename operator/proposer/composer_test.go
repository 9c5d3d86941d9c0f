package proposer

import (
	"context"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/batches"
	"github.com/espresso-avs/espresso/operator/store"
)

// pendingBatch is a reliableMempool that always has one small certified batch.
type pendingBatch struct{ noBatches }

func (pendingBatch) ProposeIn(types.View, []types.Hash, int) (*batches.Resolved, []types.Hash, error) {
	return &batches.Resolved{Refs: []batch.Ref{{}}, Data: make([]byte, 100)}, nil, nil
}

func composerWith(m reliableMempool, buyer Buyer) *payloadComposer {
	now := time.Now()
	return &payloadComposer{limit: 1 << 20, viewTimeout: 2 * time.Second, pool: testPool(), batches: m, buyer: buyer,
		forwarded: newForwardedTransactions(), duties: newDutyQueues(func() time.Time { return now }),
		past:       new(pastViews),
		collect:    func([]payload.Transaction, []types.Hash) bool { return false },
		parts:      func(types.Epoch, *batches.Resolved) []store.Part { return nil },
		ancestors:  func(context.Context, []hotshot.Store) ([]types.Hash, bool, error) { return nil, true, nil },
		shareLimit: func() (int, bool) { return math.MaxInt, false }}
}

// plainComposer returns a composer without batches, duties and builders.
func plainComposer(limit int, p *Pool, forwarded *forwardedTransactions) *payloadComposer {
	c := composerWith(noBatches{}, nil)
	c.limit, c.pool, c.forwarded = limit, p, forwarded
	return c
}

// While batches are pending, a builder gets every fourth view. The other views order the batches by reference.
func TestComposerGivesBuildersTurnWhileBatchesArePending(t *testing.T) {
	c := composerWith(pendingBatch{}, &lyingBuyer{})
	for view := types.View(1); view <= 8; view++ {
		d, _, err := c.Compose(t.Context(), &hotshot.BuildPayload{Slot: types.Slot{View: view}})
		if err != nil {
			t.Fatal(err)
		}
		if bought := d.bought != nil; bought != (view%4 == 0) || bought == (len(d.refs) > 0) {
			t.Errorf("view %d: bought is %t, with %d references", view, bought, len(d.refs))
		}
	}
}

// fullBatch is a reliableMempool that always has a large payload of certified batches.
type fullBatch struct{ noBatches }

func (fullBatch) ProposeIn(types.View, []types.Hash, int) (*batches.Resolved, []types.Hash, error) {
	return &batches.Resolved{Refs: []batch.Ref{{}}, Data: make([]byte, largePayload)}, nil, nil
}

// A node outside the committee can only forward to leaders. Its transactions must not wait until the load falls.
func TestComposerBatchesForwardedTransactionsThatItLeavesOut(t *testing.T) {
	c, r, slot := composerWith(fullBatch{}, nil), testRouter(t, 16, time.Second), types.Slot{View: 1}
	c.pool, c.collect = r.pool, r.collect
	c.forwarded.add(slot, numbered(0, 2, 100, false))
	if d, _, err := c.Compose(t.Context(), &hotshot.BuildPayload{Slot: slot}); err != nil || len(d.refs) == 0 {
		t.Fatalf("no references were proposed: %v", err)
	}
	if lent, _ := r.pool.Lend(1<<20, 100); len(lent) != 2 {
		t.Errorf("%d of 2 forwarded transactions go into the leader's batch", len(lent))
	}
}

// A node outside the committee creates no batches, so leaders are the only path for its transactions.
func TestComposerGivesForwardedTransactionsTurn(t *testing.T) {
	slow := composerWith(noBatches{}, nil)
	slow.shareLimit = func() (int, bool) { return 50, true }
	for name, c := range map[string]*payloadComposer{
		"full batches":             composerWith(fullBatch{}, nil),
		"a builder for every view": composerWith(noBatches{}, &lyingBuyer{}),
		"a slow uplink":            slow,
	} {
		turns, txs := 0, numbered(1000, 1, 100, false)
		for slot := (types.Slot{View: 1}); slot.View <= 8; slot.View++ {
			c.forwarded.add(slot, txs)
			d, _, err := c.Compose(t.Context(), &hotshot.BuildPayload{Slot: slot})
			if err != nil {
				t.Fatal(err)
			}
			if d != nil && len(d.txs) == 1 && d.txs[0] == txs[0].Hash() {
				turns++
			}
		}
		if turns != 1 {
			t.Errorf("with %s, %d of 8 views ordered the forwarded transaction, want 1", name, turns)
		}
	}
}

// The views are written out, because operators of earlier releases rely on them.
func TestPrioritiesGiveEachSourceViewsOfItsOwn(t *testing.T) {
	views := map[priority][]types.View{
		batchesFirst: {2, 3, 5, 7}, buildersFirst: {0, 4}, largeFirst: {1}, forwardedFirst: {6},
	}
	for view := range types.View(3 * len(priorities)) {
		var owners []priority
		for p, own := range views {
			if slices.Contains(own, view%8) {
				owners = append(owners, p)
			}
		}
		got, next := priorityOf(types.Slot{View: view}), priorityOf(types.Slot{View: view + 1})
		if !slices.Equal(owners, []priority{got}) {
			t.Errorf("view %d has priority %d, want %v", view, got, owners)
		}
		if omits := []priority{buildersFirst, forwardedFirst}; slices.Contains(omits, got) &&
			slices.Contains(omits, next) {
			t.Errorf("views %d and %d may both omit certified batches", view, view+1)
		}
	}
}

// Every source has more than a payload holds, and each must still get into the views that favor it.
func TestComposerServesEverySourceUnderOverload(t *testing.T) {
	for name, c := range map[string]struct {
		slow, sells, duties bool
		paid, forwarded     []types.View
	}{
		"fast links":             {forwarded: []types.View{6}},
		"fast links with duties": {duties: true, forwarded: []types.View{6}},
		"fast links with sales": {sells: true, duties: true, forwarded: []types.View{6},
			paid: []types.View{1, 2, 3, 4, 5, 6, 7, 8}},
		"slow links with sales": {slow: true, sells: true, duties: true, forwarded: []types.View{6},
			paid: []types.View{4, 8}},
	} {
		composer := testSpaceComposer(sized(nsCertified, 200, 100), nil, c.slow)
		if c.sells {
			composer.seller = &greedyBuilder{txs: sized(nsPaid, 200, 100)}
		}
		if c.duties {
			composer.duties.add(types.Address{1}, sized(nsDuty, 200, 100))
		}
		served := map[types.NamespaceID][]types.View{}
		for view := types.View(1); view <= 8; view++ {
			composer.forwarded.add(types.Slot{View: view}, sized(nsForwarded, 200, 100))
			_, got := composeView(t, composer, view)
			for ns := range got {
				served[ns] = append(served[ns], view)
			}
		}
		if !slices.Equal(served[nsPaid], c.paid) || !slices.Equal(served[nsForwarded], c.forwarded) ||
			!slices.Equal(served[nsCertified], []types.View{1, 2, 3, 4, 5, 7, 8}) ||
			c.duties != (len(served[nsDuty]) > 0) {
			t.Errorf("%s: the namespaces were served in the views %v", name, served)
		}
	}
}

// orderedElsewhere is a reliableMempool without batches, in which some transactions are in an ancestor block.
type orderedElsewhere struct {
	noBatches
	hashes []types.Hash
}

func (o orderedElsewhere) Ordered(_, txs []types.Hash) (out []bool, err error) {
	for _, h := range txs {
		out = append(out, slices.Contains(o.hashes, h))
	}
	return out, nil
}

func TestComposerOrdersNoTransactionTwice(t *testing.T) {
	txs := sized(nsPaid, 4, 100)
	for view := types.View(1); view <= 8; view++ {
		c := testSpaceComposer(nil, &greedyBuilder{txs: txs}, false)
		c.batches = orderedElsewhere{hashes: payload.Hashes(txs[:1])}
		c.duties.add(types.Address{1}, txs[:2])
		c.forwarded.add(types.Slot{View: view}, slices.Concat(txs, txs))
		addAll(t, c.pool, txs)
		if p, _ := composeView(t, c, view); !slices.Equal(p.txs, payload.Hashes(txs[1:])) {
			t.Errorf("view %d has %d transactions, want each of the 3 that are not ordered once", view, len(p.txs))
		}
	}
}

// Copying the batches would exceed the upload limit, and leave no space for the forwarded transaction either.
func TestComposerRefersToBatchesThatItCannotUpload(t *testing.T) {
	c := testSpaceComposer(sized(nsCertified, 20, 100), nil, true)
	c.shareLimit = func() (int, bool) { return 1000, true }
	c.forwarded.add(types.Slot{View: 2}, sized(nsForwarded, 1, 100))
	if p, got := composeView(t, c, 2); len(p.refs) == 0 || got[nsCertified] != 2000 {
		t.Errorf("got the sizes %v and %d references", got, len(p.refs))
	}
}

// If the transaction stayed ready, the payload builder would call Compose again without a pause.
func TestComposerTriesLocalTransactionAboveUploadLimitInFewSlots(t *testing.T) {
	for slot, tried := range map[types.Slot]bool{{View: 2}: false, {View: 6}: true, {Era: 1, View: 1, Lane: 1}: true} {
		c, collected := composerWith(noBatches{}, nil), false
		c.shareLimit = func() (int, bool) { return 1000, true }
		c.collect = func([]payload.Transaction, []types.Hash) bool { collected = true; return true }
		addAll(t, c.pool, sized(nsForwarded, 1, 2000))
		p, _, err := c.Compose(t.Context(), &hotshot.BuildPayload{Slot: slot})
		if err != nil || (p != nil) != tried || collected == tried || c.pool.ready() {
			t.Errorf("%s: got %v and the error %v; collected is %t", slot, p, err, collected)
		}
	}
}
