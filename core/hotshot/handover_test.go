package hotshot_test

import (
	"errors"
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// One node proves the end of the epoch with different closing blocks than the others. Those are the empty blocks that
// make the epoch's last block final.
func TestHandOverCertificateIsTheSameForAnyClosingPair(t *testing.T) {
	h := newClusterOf(t, 4, epochBlocks, nil)
	h.silent = true
	closeEpochAfterFailedView(h)
	late := h.nodes[0].handOvers[0]
	other := newClusterOf(t, 4, epochBlocks, nil)
	other.silent = true
	other.startEpochs()
	other.run(epochBlocks + 2)
	early := other.nodes[0].handOvers[0]
	if len(early.HandOver.Closing) != 1 || len(late.HandOver.Closing) != 2 {
		t.Fatalf("%d and %d closing blocks", len(early.HandOver.Closing), len(late.HandOver.Closing))
	}
	if a, b := early.Cert(), late.Cert(); a.Slot != b.Slot || a.Justify != b.Justify || len(a.Signers) != 0 ||
		len(b.Signers) != 0 {
		t.Fatalf("two ranks: %v and %v", a, b)
	}
	// If a later pair of closing blocks (the empty blocks after an epoch's end) commits the epoch's last block, no
	// single certificate proves it to clients, so its Decide has no Child. The next Decide proves it instead.
	for _, r := range h.nodes {
		for _, d := range r.decides {
			last := d.Blocks[len(d.Blocks)-1].Block
			if (last.Height == epochBlocks) != (d.Child == nil) {
				t.Fatalf("height %d: child %v", last.Height, d.Child != nil)
			}
			if d.Child != nil {
				c := types.Checkpoint{Child: d.Child.Words, Parent: last.Words, Cert: d.Cert}
				com, _ := r.tables.Committee(last.Slot.Epoch)
				if err := verify.FinalityWith(trustingCrypto{}, types.Domain{}, com, &c); err != nil {
					t.Fatalf("height %d: %v", last.Height, err)
				}
			}
		}
	}
}

func TestHandOverBeforeItsBlocksFetchesThemFirst(t *testing.T) {
	h := newEpochCluster(t, 4, nil)
	h.run(4)
	h.nodes[3].disconnected = true
	h.runWithDead(epochBlocks+2, 3)
	r := h.nodes[3]
	h.receive(0, 3, h.nodes[0].handOvers[0])
	if r.record.Epoch != 1 || len(r.openEpochs) != 0 || len(r.fetch) == 0 {
		t.Fatalf("record in epoch %d, opened %d, fetches %d", r.record.Epoch, len(r.openEpochs), len(r.fetch))
	}
	signed := len(r.signed)
	h.fire(3, hotshot.TimerView)
	h.step(3, "", hotshot.EpochOpened{Epoch: 1}) // The node has not requested this epoch's committee yet.
	h.receive(0, 3, h.nodes[0].handOvers[0])     // a duplicate
	// After a restart, the node finds the proof that the epoch has ended in its safety record.
	h.restart(3)
	r = h.nodes[3]
	r.opensByHand = true
	h.step(3, "", hotshot.Start{})
	h.answerFetches()
	if len(r.openEpochs) != 1 || r.height() != epochBlocks || len(r.signed) != signed {
		t.Fatalf("opened %d, height %d, signed %d more", len(r.openEpochs), r.height(), len(r.signed)-signed)
	}
	h.receive(0, 3, h.nodes[0].handOvers[0])
	h.restart(3)
	r = h.nodes[3]
	r.opensByHand = false
	h.step(3, "", hotshot.Start{}) // requests the committee again
	if len(r.openEpochs) != 1 || r.Rank() != (types.Rank{Epoch: 1, View: 1}) {
		t.Fatalf("opened %d, in %s", len(r.openEpochs), r.Rank())
	}
}

func TestEpochOpenedWithoutTableIsFatal(t *testing.T) {
	h := newEpochCluster(t, 4, nil)
	for _, r := range h.nodes {
		r.opensByHand = true
	}
	for range 300 {
		h.deliverAll()
		if l := h.leader(); l.Rank().Epoch == 0 && l.build != nil && l.build.Slot.Rank() == l.Rank() {
			h.answerBuild(l.index, 3)
		}
		if len(h.nodes[0].openEpochs) > 0 {
			break
		}
	}
	if _, err := h.nodes[0].Step(hotshot.Input{NowMs: h.nowMs, Event: hotshot.EpochOpened{Epoch: 1}}); !errors.Is(err,
		hotshot.ErrState) {
		t.Fatal(err)
	}
}

func TestBehindRequestsNextHandOverOncePerTimeout(t *testing.T) {
	h := newEpochCluster(t, 4, nil)
	h.run(3)
	r := h.nodes[0]
	for _, e := range []types.Epoch{0, 3, 3, 9} {
		h.step(0, "x", hotshot.Behind{Epoch: e})
	}
	h.nowMs += 999
	h.step(0, "x", hotshot.Behind{Epoch: 3})
	if len(r.handOverFetches) != 1 || r.handOverFetches[0] != (hotshot.FetchHandOver{Into: 1, From: "x"}) {
		t.Fatalf("asked %v", r.handOverFetches)
	}
	h.nowMs++
	h.step(0, "y", hotshot.Behind{Epoch: 3})
	if len(r.handOverFetches) != 2 {
		t.Fatalf("asked %v", r.handOverFetches)
	}
}

func TestForeignHandOverCertificateIsRejected(t *testing.T) {
	h := newEpochCluster(t, 4, nil)
	h.run(epochBlocks + 2)
	r := h.nodes[0]
	false1 := types.HandOverQC(1, types.Hash{1})
	body := types.Timeout{Epoch: 1, View: 90, High: false1.Rank()}
	tc := timeoutCert(90, false1)
	tc.Epoch = 1
	for name, m := range map[string]types.Message{
		"timeout": &types.TimeoutMsg{Signed: types.Signed[types.Timeout]{Body: body, Signer: 2}, Cert: false1},
		"TC":      &types.TCMsg{TC: *tc},
		"QC":      &types.QCMsg{QC: false1},
		"proposal": &types.ProposalMsg{Block: &types.Block{Words: types.Words{Slot: types.Slot{Epoch: 1, View: 91},
			Height: epochBlocks + 1, Parent: types.Hash{1},
			Justify: types.HandOverSlot(1),
			Header:  types.Header{Proposer: 91 % 4, Payload: h.genesis.Header.Payload, Flags: h.flags()}},
			Cert: false1, TC: tc}},
	} {
		r.reasons = nil
		view := r.Rank().View
		h.receive(2, 0, m)
		if len(r.reasons) != 1 || r.reasons[0] != verify.BadHandOver || r.Rank().View != view {
			t.Errorf("%s: %v, in %s", name, r.reasons, r.Rank())
		}
	}
}

func TestLaterEpochMessageDeliversOrRequestsHandOver(t *testing.T) {
	h := newEpochCluster(t, 4, nil)
	h.run(4)
	h.nodes[3].disconnected = true
	h.runWithDead(epochBlocks, 3)
	for h.nodes[0].Rank().Epoch == 0 {
		h.runWithDead(h.nodes[0].height()+1, 3)
	}
	var young *types.TimeoutMsg
	h.deliverAll()
	for i := range types.OperatorIndex(3) {
		h.fire(i, hotshot.TimerView)
	}
	for _, l := range h.deliveries {
		if m, ok := l.msg.(*types.TimeoutMsg); ok && m.HandOver != nil {
			young = m
		}
	}
	if young == nil {
		t.Fatal("the epoch has a certificate already")
	}
	h.receive(0, 3, young)
	if got := h.nodes[3].record.Epoch; got != 1 {
		t.Fatalf("record in epoch %d", got)
	}
}
