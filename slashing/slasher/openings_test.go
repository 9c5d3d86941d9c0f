package slasher_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/slashing/slasher"
)

// openingFork has two branches that differ in the last two blocks of epoch 0, and that both end with an opening.
// Operators 1 and 2 vote on both. They hide the first branch's handover in a TC of the second, so no two certificates
// of the decided blocks contradict each other.
type openingFork struct {
	*slasherFixture
	hidden, own *branchSource
	// signer is an honest signer of the hidden opening, which only serves its handover. decoy serves a false one.
	signer, decoy slasher.Node
	voter         slasher.Node
}

var laneOpening = types.Slot{Epoch: 1, Era: 1, View: 1, Lane: 2}

func newOpeningFork(t *testing.T, opening types.Slot) *openingFork {
	testsize.Slow(t)
	w := newSlasherFixture(t, avstest.New(t, avstest.Options{Operators: 4, EpochBlocks: 16, Window: 200}))
	hidden := &branchSource{name: "hidden", blocks: []*types.Block{w.Start.Block}}
	for view := types.View(1); view <= 14; view++ {
		if w.extend(hidden, view, 1, 0, 1, 2, 3); view == 12 {
			w.post(hidden, true) // The epoch root.
		}
	}
	own := &branchSource{name: "own", blocks: slices.Clone(hidden.blocks), tip: hidden.tip}
	for i := range types.View(2) {
		w.extend(hidden, 15+2*i, 1, 0, 1, 2)
		w.extend(own, 18+12*i, 2, 1, 2, 3)
	}
	voted := *own.blocks[16] // Only a voter has the TC, and only serves it for the slot of the handover.
	voted.TC = &types.TC{View: 29, Highest: voted.Cert}
	w.addGroup(voted.TC, voted.Cert.Rank(), 1, 2, 3)
	w.extendAt(hidden, opening, 1, 0, 1, 2)
	w.extendAt(own, types.Slot{Epoch: 1, View: 1}, 2, 1, 2, 3)
	serve := func(h *types.HandOverMsg) slasher.Node { return restNode{chain: &branchSource{}, handOver: h}.serve(t) }
	last := hidden.blocks[16]
	return &openingFork{w, hidden, own, serve(w.handOver(last, 19, 0, 1, 2)), serve(w.handOver(last, 50, 1)),
		restNode{chain: &branchSource{}, voted: []*types.Block{&voted}}.serve(t)}
}

// handOver returns a handover with two closing blocks, starting in the given view.
func (f *slasherFixture) handOver(last *types.Block, view types.View,
	signers ...types.OperatorIndex) *types.HandOverMsg {
	h, parent := types.HandOver{Last: last.Words}, last.Words
	for i, q := range []*types.QC{&h.First, &h.Second} {
		b := types.Words{Slot: types.Slot{View: view + types.View(i)}, Height: last.Height, Parent: parent.Hash(),
			Justify: parent.Slot, Header: types.Header{Flags: types.FlagClosing}}
		*q = f.certificate(types.Vote{Slot: b.Slot, Block: b.Hash(), Justify: b.Justify.Rank()}, signers...)
		h.Closing, parent = append(h.Closing, b), b
	}
	return &types.HandOverMsg{Into: 1, HandOver: h}
}

func (f *openingFork) wantSlashed() {
	f.t.Helper()
	full := f.magnitude(0)
	f.until(20, func() bool { return f.magnitude(1)+f.magnitude(2) == 0 })
	f.wantLeft(full, 100, 0, 0, 100)
}

// scan compares the light client with some nodes, and returns the result of the health check.
func (f *openingFork) scan(sources ...slasher.Source) error {
	f.open(withoutReward, sources...)
	scan, health := f.s.CheckpointScanner()
	f.must(scan(f.t.Context()))
	return health()
}

func TestSlasherSlashesOpeningThatOnlyTheLightClientHas(t *testing.T) {
	f := newOpeningFork(t, laneOpening)
	f.post(f.hidden, true)
	if err := f.scan(f.own, f.voter, f.decoy); err == nil || !strings.Contains(err.Error(), "at height 16 conflicts") {
		t.Errorf("health without the handover: %v", err)
	}
	f.kill()
	f.must(f.scan(f.own, f.voter, f.decoy, f.signer))
	defer f.kill()
	f.wantSlashed()
}

func TestSlasherSlashesOpeningWithoutItsHandOver(t *testing.T) {
	t.Run("in a used slot", func(t *testing.T) {
		f := newOpeningFork(t, types.Slot{Epoch: 1, View: 1})
		f.post(f.hidden, true)
		f.extendAt(f.own, types.Slot{Epoch: 1, View: 2}, 2, 1, 2, 3)
		f.must(f.scan(restNode{chain: f.own}.serve(t)))
		defer f.kill()
		f.wantSlashed()
	})
	t.Run("with a voter of its branch", func(t *testing.T) {
		f := newOpeningFork(t, laneOpening)
		f.post(f.own, true) // The nodes follow the lower branch here.
		f.must(f.scan(restNode{chain: f.hidden, handOver: f.handOver(f.hidden.blocks[16], 19, 0, 1, 2)}.serve(t),
			f.voter))
		defer f.kill()
		f.wantSlashed()
	})
}

// A branchSource serves no handover, like a full node.
func TestSlasherSlashesOpeningThatOnlyAFullNodeHas(t *testing.T) {
	f := newOpeningFork(t, laneOpening)
	f.open(withoutReward, f.hidden, f.own, f.voter, f.decoy, f.signer)
	defer f.kill()
	f.must(f.s.PollOperators(t.Context()))
	f.wantSlashed()
}

func TestSubmitSlashesForConflictingOpening(t *testing.T) {
	f := newOpeningFork(t, laneOpening)
	submitProof(t, f.slasherFixture, f.hidden, f.own, f.voter.URL, f.decoy.URL, f.signer.URL)
}
