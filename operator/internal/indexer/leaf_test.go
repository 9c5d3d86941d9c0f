package indexer

import (
	"slices"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/progress"
	"github.com/espresso-avs/espresso/operator/proposer"
	"github.com/espresso-avs/espresso/operator/store"
	"github.com/espresso-avs/espresso/operator/store/storetest"
)

const leafEpochBlocks = 300

// chainWithHubs returns a store with one epoch of blocks that have payloads.
func chainWithHubs(t *testing.T) *store.Store { return chainWithRedraw(t, leafEpochBlocks+1) }

// chainWithRedraw is like chainWithHubs, but era 2 starts at the given height.
func chainWithRedraw(t *testing.T, at types.Height) *store.Store {
	disk, tree, parent := storetest.New(t), types.EmptyTree(), types.Hash{}
	var blocks []store.Decided
	for h := range types.Height(leafEpochBlocks + 1) {
		b := &types.Block{Words: types.Words{Height: h, Parent: parent, Header: types.Header{Flags: types.FlagHubs,
			Payload: types.Hash{1, byte(h), byte(h >> 8)}, PayloadSize: 5}},
			Namespaces: []types.Namespace{{ID: 1, End: 5, Count: 1}}}
		if h >= at {
			b.Slot.Era = 2
		}
		parent = b.Hash()
		tree = tree.Append(parent)
		blocks = append(blocks, store.Decided{Block: b, Hash: parent, Tree: tree})
	}
	if err := disk.Decide(blocks, nil, types.QC{}); err != nil {
		t.Fatal(err)
	}
	return disk
}

// openLeaf returns an indexer without a data layer, so that any retrieval fails the test.
func openLeaf(t *testing.T, disk *store.Store, isLeaf func(types.Epoch) bool) *Indexer {
	s := progress.New(time.Now)
	x, err := New(disk, nil, nil, nil, proposer.NewPool(mempool.Limits{}, nil),
		func(types.Hash, []types.Hash) error { return nil }, s, store.Retention{L1Blocks: 50}, zerolog.Nop())
	if err != nil {
		t.Fatal(err)
	}
	height, transactions, bytes := x.Position()
	s.Restore(0, leafEpochBlocks, height, transactions, bytes)
	x.IsLeaf = func(e types.Epoch, _ types.Era) bool { return isLeaf(e) }
	x.Params = types.Params{EpochBlocks: leafEpochBlocks}
	return x
}

func alwaysLeaf(types.Epoch) bool { return true }
func hubNext(e types.Epoch) bool  { return e == 0 }

func TestIndexerOmitsPayloadsAtALeafAndCatchesUpIfItLearnsItsRoleLate(t *testing.T) {
	disk := chainWithHubs(t)
	x := openLeaf(t, disk, alwaysLeaf)
	for range leafEpochBlocks {
		if err := x.indexNext(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	if h, transactions, _ := x.Position(); h != leafEpochBlocks || transactions != uint64(h) || x.Gaps().Size() > 0 {
		t.Fatalf("height %d, %d transactions, gaps %v", h, transactions, x.Gaps().List())
	}
	x = openLeaf(t, disk, hubNext)
	if x.KnowsWindow(leafEpochBlocks) {
		t.Error("the restarted node may propose although it has omitted the window")
	}
	if err := x.reclaimWindow(); err != nil {
		t.Fatal(err)
	}
	want := []Gap{{leafEpochBlocks - WindowBlocks + 1, leafEpochBlocks}}
	if !slices.Equal(x.Gaps().List(), want) || x.KnowsWindow(leafEpochBlocks) {
		t.Errorf("the gaps are %v, want %v and no proposals", x.Gaps().List(), want)
	}
	if x.gaps.Remove(want[0].From, want[0].To); !x.KnowsWindow(leafEpochBlocks) || x.CompleteFrom() != want[0].From {
		t.Errorf("the node may not propose after it has filled the gap, or is complete from %d", x.CompleteFrom())
	}
}

func TestNewHubWaitsForItsWindowThroughoutAShortEpoch(t *testing.T) {
	x := openLeaf(t, chainWithHubs(t), hubNext)
	x.Params.EpochBlocks = 32
	x.gaps.Add(Gap{20, 24})
	for parent, want := range map[types.Height]bool{32: false, 63: false, 64: true} {
		if got := x.KnowsWindow(parent); got != want {
			t.Errorf("KnowsWindow(%d) is %t", parent, got)
		}
	}
}

func TestIndexerOmitsOnlyWhatTheNodeDoesNotNeed(t *testing.T) {
	x := openLeaf(t, chainWithHubs(t), hubNext)
	omits := func(h types.Height) bool {
		b, err := x.disk.BlockAt(h)
		if err != nil {
			t.Fatal(err)
		}
		return x.omits(b)
	}
	if last := types.Height(leafEpochBlocks - WindowBlocks); !omits(last) || omits(last+1) {
		t.Errorf("a future hub must omit exactly the blocks up to %d", last)
	}
	if x.HoldsShared = func() bool { return true }; omits(1) {
		t.Error("a payload is omitted although the node holds transactions from its time as a hub")
	}
	if x.absence.Store(&absence{until: time.Now().Add(time.Hour)}); omits(1) {
		t.Error("a payload from the node's absence is omitted, although a peer may have passed its transactions on")
	}
	x.HoldsShared = func() bool { return false }
	if x.retain.Archive = true; omits(1) {
		t.Error("an archive omits a payload")
	}
}

func TestGapFillerDoesNotRetrieveThePayloadsOfALeaf(t *testing.T) {
	x := openLeaf(t, chainWithHubs(t), alwaysLeaf)
	if err := x.skip(leafEpochBlocks); err != nil {
		t.Fatal(err)
	}
	ranges, _, err := (&gapFiller{Indexer: x, budget: maxFillBytes}).nextRanges(leafEpochBlocks)
	if err != nil || len(ranges) > 0 || x.Gaps().Size() > 0 || x.LastOmitted() != leafEpochBlocks {
		t.Errorf("%d ranges, gaps %v, omitted up to %d: %v", len(ranges), x.Gaps().List(), x.LastOmitted(), err)
	}
}

func TestGapFillerRetrievesASkippedPayloadThatMayHaveASharedTransaction(t *testing.T) {
	x := openLeaf(t, chainWithHubs(t), alwaysLeaf)
	x.HoldsShared = func() bool { return true }
	if err := x.skipUnavailable(1); err != nil {
		t.Fatal(err)
	}
	ranges, _, err := (&gapFiller{Indexer: x, budget: maxFillBytes}).nextRanges(1)
	if err != nil || len(ranges) != 1 || x.LastOmitted() != 0 {
		t.Errorf("%d ranges, omitted up to %d: %v", len(ranges), x.LastOmitted(), err)
	}
}

func TestEpochIsRecentForOneWindowUnlessAPayloadIsOmitted(t *testing.T) {
	x := openLeaf(t, storetest.New(t), func(e types.Epoch) bool { return e > 0 })
	const last = leafEpochBlocks
	for at, want := range map[types.Height]types.Epoch{9: 0, last + WindowBlocks - 1: 0, last + WindowBlocks: 1} {
		if x.progress.Restore(0, at, at, 0, 0); x.RecentTerm() != want {
			t.Errorf("at height %d, the oldest recent term is %d, want %d", at, x.RecentTerm(), want)
		}
	}
	if err := x.noteOmitted(last + 1); err != nil || x.RecentTerm() != batch.Term(1, 1) {
		t.Errorf("after an omitted payload of epoch 1, the oldest recent term is %d: %v", x.RecentTerm(), err)
	}
}

func TestHubOfANewDrawOnlyRecoversAShortWindow(t *testing.T) {
	const first = 100
	x := openLeaf(t, chainWithRedraw(t, first), alwaysLeaf)
	x.IsLeaf = func(_ types.Epoch, era types.Era) bool { return era == 0 }
	for range first - 1 {
		if err := x.indexNext(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	x.Term = func() types.Epoch { return batch.Term(0, 1) }
	for range 2 {
		if err := x.reclaimWindow(); err != nil {
			t.Fatal(err)
		}
	}
	want := Gap{first - RedrawBlocks, first - 1}
	if !slices.Equal(x.Gaps().List(), []Gap{want}) || x.KnowsWindow(first) {
		t.Fatalf("the gaps are %v, want %v and no proposals", x.Gaps().List(), want)
	}
	for h, omitted := range map[types.Height]bool{want.From - 1: true, want.From: false, first: false} {
		if b, err := x.disk.BlockAt(h); err != nil || x.omits(b) != omitted {
			t.Errorf("omits(%d) is not %t: %v", h, omitted, err)
		}
	}
	if x.gaps.Remove(want.From, want.To); !x.KnowsWindow(first) || x.RecentTerm() != x.Term() {
		t.Errorf("the hub may not propose after it has filled the gap, or its oldest term is %d", x.RecentTerm())
	}
}
