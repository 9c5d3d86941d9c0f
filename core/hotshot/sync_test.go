package hotshot_test

import (
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// A node that missed 300 blocks fetches them 64 at a time, and decides the same chain.
func TestSyncFetchesLongGapInBatches(t *testing.T) {
	h := newCluster(t, 7)
	h.silent = true
	h.start()
	h.cutOff(6)
	late := h.nodes[6]
	for range 1000 {
		if h.progress(); len(h.nodes[0].decided) >= 300 {
			break
		}
	}
	late.disconnected = false
	for range 4 {
		h.progress()
	}
	rounds := 0
	for len(late.fetch) > 0 {
		h.answerBlockFetches(6)
		h.deliverAll()
		if rounds++; rounds > 20 {
			t.Fatal("no end")
		}
	}
	h.progress()
	if len(late.decided) < 300 {
		t.Fatalf("decided %d of %d after %d rounds, in %s of %s", len(late.decided), len(h.nodes[0].decided), rounds,
			late.Rank(), h.nodes[0].Rank())
	}
	for i, d := range late.decided {
		if d.Hash != h.nodes[0].decided[i].Hash {
			t.Fatalf("another block at %d", i)
		}
	}
}

// progress lets the leader of the highest view propose. If that leader is disconnected, all nodes time out the view.
func (cl *cluster) progress() {
	cl.t.Helper()
	leader := cl.leader()
	v := leader.Rank().View
	if p := leader.record.Proposed; !leader.disconnected && leader.build != nil && leader.build.Slot.View == v &&
		(p == nil || p.Slot.View < v) {
		cl.answerBuild(leader.index, 1)
		cl.deliverAll()
		return
	}
	// The previous leader broadcasts its certificate first, and then the view times out.
	for _, kind := range []hotshot.TimerKind{hotshot.TimerCert, hotshot.TimerView} {
		for i, r := range cl.nodes {
			if _, ok := r.timers[kind]; ok && !r.disconnected {
				cl.fire(types.OperatorIndex(i), kind)
			}
		}
		cl.deliverAll()
	}
}

func TestSyncRetriesMissingBlocksAndRejectsUnrequestedOnes(t *testing.T) {
	h := newCluster(t, 4)
	h.start()
	b1 := h.child(1, h.genesis, h.tree(), nil)
	b2 := h.child(2, b1, h.tree(b1), nil)
	b3 := h.child(3, b2, h.tree(b1, b2), nil)
	r := h.nodes[0]
	h.propose(0, b3)
	want := hotshot.FetchBlock{Block: b2.Hash(), Ancestors: 2, From: hotshot.PeerOf(h.members[3].Operator)}
	if len(r.fetch) != 1 || r.fetch[0] != want {
		t.Fatalf("asked %v", r.fetch)
	}
	h.fire(0, hotshot.TimerFetch)
	want.From = ""
	if len(r.fetch) != 2 || r.fetch[1] != want {
		t.Fatalf("asked again %v", r.fetch)
	}
	give := func(blocks ...*types.Block) {
		var chain []verify.Verified[*types.Block]
		for _, b := range blocks {
			v, err := h.verifier.Block(b)
			if err != nil {
				t.Fatal(err)
			}
			chain = append(chain, v)
		}
		h.step(0, "1", hotshot.BlocksFetched{Blocks: chain})
	}
	stranger := h.child(1, h.genesis, h.tree(), nil)
	stranger.Header.TimestampMs += 5
	give(stranger)
	if !slices.Contains(r.reasons, verify.NotAsked) {
		t.Fatalf("reasons %v", r.reasons)
	}
	give(b2, b1)
	if len(r.decided) != 1 || len(votes(r)) != 1 {
		t.Fatalf("decided %d, votes %v", len(r.decided), votes(r))
	}
	h.fire(0, hotshot.TimerFetch)
	if len(r.fetch) != 2 {
		t.Fatalf("still asks: %v", r.fetch)
	}
}

func TestSyncDropsDescendantsOfInvalidBlock(t *testing.T) {
	h := newCluster(t, 4)
	h.start()
	b1 := h.child(1, h.genesis, h.tree(), nil)
	b1.Header.TreeRoot[0] ^= 1
	b2 := h.child(2, b1, h.tree(b1), nil)
	b3 := h.child(3, b2, h.tree(b1, b2), nil)
	h.propose(0, b3)
	h.propose(0, b2)
	h.propose(0, b1)
	r := h.nodes[0]
	if len(r.stored) != 0 || len(votes(r)) != 0 || !slices.Contains(r.reasons, verify.HeaderTree) {
		t.Fatalf("stored %d, votes %v, reasons %v", len(r.stored), votes(r), r.reasons)
	}
	h.fire(0, hotshot.TimerFetch)
}

func TestRestartContinuesFromStoredState(t *testing.T) {
	h := newCluster(t, 4)
	h.start()
	h.runViews(10, 3)
	before := len(h.nodes[0].decided)
	r := h.restart(0)
	h.step(0, "", hotshot.Start{})
	if r.Rank() != h.nodes[1].Rank() && r.Rank().View+1 != h.nodes[1].Rank().View {
		t.Fatalf("back in %v, the others are in %v", r.Rank(), h.nodes[1].Rank())
	}
	h.runViews(10, 3)
	if len(r.decided) < before+9 {
		t.Fatalf("decided %d, before %d", len(r.decided), before)
	}
	for i, d := range r.decided {
		if uint64(d.Block.Height) != uint64(i+1) {
			t.Fatalf("height %d at %d", d.Block.Height, i)
		}
	}
}

// A leader whose clock was behind delayed the vote for its own block, and then crashed. After the restart it votes
// immediately. It must not also sign the previous view's vote, which its safety record no longer contains.
func TestRestartSignsOnlyTheNewestVote(t *testing.T) {
	h := newCluster(t, 4)
	h.start()
	h.runViews(1, 3)
	h.nowMs -= 13_000
	h.answerBuild(2, 3)
	if got := votes(h.nodes[2]); len(got) != 1 || h.nodes[2].record.Proposed.Slot.View != 2 {
		t.Fatalf("votes %v before the crash", got)
	}
	h.nowMs += 13_000
	h.restart(2)
	h.step(2, "", hotshot.Start{})
	if got := votes(h.nodes[2]); len(got) != 2 || got[1].Slot.View != 2 {
		t.Fatalf("votes %v", got)
	}
}

func TestTimeoutLetsLaggingPeerCatchUp(t *testing.T) {
	h := newCluster(t, 4)
	h.start()
	h.cutOff(3)
	for i := range types.OperatorIndex(3) {
		h.fire(i, hotshot.TimerView)
	}
	h.deliverAll()
	h.fire(0, hotshot.TimerView)
	h.nodes[3].disconnected = false
	h.deliverAll()
	if got := h.nodes[3].Rank().View; got != 2 {
		t.Fatalf("in view %d", got)
	}
	if got := timeouts(h.nodes[3]); len(got) != 0 {
		t.Fatalf("one timeout carried it away: %v", got)
	}
	// A second peer's timeout makes the node time out the view as well (Rule R5).
	h.fire(1, hotshot.TimerView)
	h.deliverAll()
	if got := timeouts(h.nodes[3]); len(got) != 1 || got[0].View != 2 {
		t.Fatalf("did not join: %v", got)
	}
	for _, r := range h.nodes {
		if r.Rank().View != 3 {
			t.Fatalf("node %d in %v", r.index, r.Rank())
		}
	}
}

// A payload for a different parent block is ignored. So is an empty payload, unless the proposal may not wait for
// transactions (Rule R2).
func TestPayloadForDifferentParentIsIgnored(t *testing.T) {
	h := newCluster(t, 4)
	h.start()
	h.step(1, "", hotshot.Payload{Slot: types.Slot{View: 1}, Parent: types.Hash{1}})
	if h.nodes[1].record.Proposed != nil {
		t.Fatal("proposed on another parent")
	}
	h.answerBuild(1, 0)
	h.deliverAll()
	h.answerBuild(2, 0)
	h.deliverAll()
	h.answerBuild(3, 0)
	h.deliverAll()
	if b := h.nodes[0].build; b == nil || b.Urgent {
		t.Fatalf("build %v", b)
	}
	h.answerBuild(0, 0)
	if h.nodes[0].record.Proposed != nil {
		t.Fatal("an idle leader did not hold")
	}
	h.answerBuild(0, 9)
	if p := h.nodes[0].record.Proposed; p == nil || p.Header.PayloadSize != 9 {
		t.Fatal("did not propose what came")
	}
	h.fire(0, hotshot.TimerPropose) // the node has already proposed
	h.answerBuild(0, 10)
	if p := h.nodes[0].record.Proposed; p.Header.PayloadSize != 9 {
		t.Fatal("proposed twice")
	}
}

// Certified blocks whose ancestors never arrive must not fill the memory.
func TestSyncLimitsOrphans(t *testing.T) {
	testsize.Slow(t)
	if testsize.Raced {
		t.Skip("17,000 blocks for one goroutine; plays without the race detector")
	}
	h := newCluster(t, 4)
	h.silent = true
	h.start()
	for v := types.View(10); v < 10+17_000; v++ {
		parent := &types.Block{Words: types.Words{Slot: types.Slot{View: v - 1}, Height: 50,
			Header: types.Header{FeeGwei: uint64(v)}}}
		h.propose(0, h.child(v, parent, h.tree(), nil))
	}
	r := h.nodes[0]
	if waiting, wanted := hotshot.Orphans(r.Machine); waiting > 16_384 || waiting < 16_000 || wanted > 64 {
		t.Fatalf("%d orphans, %d asked for", waiting, wanted)
	}
	if len(votes(r)) != 0 {
		t.Fatal("voted without ancestors")
	}
	h.fire(0, hotshot.TimerFetch)
}

// After an outage, peers send many old certificates. Their requests evict the one for the gap in this node's chain.
func TestSyncRequestsAGapAgainAfterItsRequestWasEvicted(t *testing.T) {
	h := newCluster(t, 4)
	h.start()
	b1 := h.child(1, h.genesis, h.tree(), nil)
	b2 := h.child(2, b1, h.tree(b1), nil)
	b3 := h.child(3, b2, h.tree(b1, b2), nil)
	b4 := h.child(4, b3, h.tree(b1, b2, b3), nil)
	b5 := h.child(5, b4, h.tree(b1, b2, b3, b4), nil)
	for _, b := range []*types.Block{b3, b4, b5} {
		h.propose(0, b)
	}
	for i := range 70 {
		old := b2.Cert
		old.Block = types.Hash{1, byte(i)}
		h.receive(1, 0, &types.QCMsg{QC: old})
	}
	r := h.nodes[0]
	r.fetch = nil
	h.fire(0, hotshot.TimerFetch)
	if len(r.fetch) != 1 || r.fetch[0].Block != b2.Hash() {
		t.Fatalf("requested %v, want block 2", r.fetch)
	}
}

func TestSyncFetchesNothingForAReplayedCertificate(t *testing.T) {
	h := newSuspendingCluster(t, 4)
	h.run(8)
	r := h.nodes[0]
	r.fetch = nil
	h.receive(1, 0, &types.QCMsg{QC: r.decided[3].Block.Cert})
	if len(r.fetch) > 0 {
		t.Errorf("requested %v", r.fetch)
	}
}

// A peer replaces the vote that reinstates a leader with one that is too old. The block's hash stays the same.
func TestSyncKeepsItsDownloadIfAPeerReplacesAReinstatingVote(t *testing.T) {
	h := newSuspendingCluster(t, 4)
	h.run(5)
	for h.nodes[3].disconnected = true; h.nodes[0].height() < 12; {
		h.turn()
	}
	h.nodes[3].disconnected, h.nowMs = false, h.nowMs+10_000
	h.runLater(30, 100)
	top := h.nodes[0].tip.Block.Cert

	r := h.open(1, hotshot.DiskState{}, h.newTableSet())
	h.nodes[1] = r
	h.step(1, "", hotshot.Start{})
	h.receive(0, 1, &types.QCMsg{QC: top})
	chain := h.storedFor(r, top.Block, 64)
	at := slices.IndexFunc(chain, func(b verify.Verified[*types.Block]) bool { return b.Value().Alive != nil })
	honest, forged := chain[at], *chain[at].Value()
	forged.Alive = &types.Signed[types.Vote]{Body: types.Vote{Slot: types.Slot{View: 1}}, Signer: 3}
	var err error
	if chain[at], err = r.verifier.Block(&forged); err != nil {
		t.Fatal(err)
	}
	h.step(1, "", hotshot.BlocksFetched{Blocks: chain})
	if last := r.fetch[len(r.fetch)-1]; r.height() >= forged.Height || last.Block != forged.Hash() {
		t.Fatalf("after the forged copy, the node is at height %d and requests %v", r.height(), last)
	}
	h.step(1, "", hotshot.BlocksFetched{Blocks: []verify.Verified[*types.Block]{honest}})
	if want := chain[0].Value().Height - 1; r.height() < want {
		t.Errorf("the node is at height %d, want %d", r.height(), want)
	}
}
