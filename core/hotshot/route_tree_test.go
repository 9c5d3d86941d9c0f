package hotshot_test

import (
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// newTreeCluster returns 16 nodes that use the aggregation tree. The proposal of view 1 is queued but not delivered.
func newTreeCluster(t testing.TB) (h *cluster, b types.Vote) {
	t.Helper()
	h = newCluster(t, 16)
	h.cfg.TreeFrom = 1
	for i := range h.nodes {
		h.nodes[i] = h.open(types.OperatorIndex(i), hotshot.DiskState{Record: hotshot.NewRecord(h.genesis.Hash())},
			h.newTableSet())
	}
	h.silent = true
	h.start()
	h.answerBuild(1, 5)
	return h, types.Vote{Slot: types.Slot{View: 1}, Block: h.nodes[1].record.Proposed.Hash()}
}

// gatherer returns an inner node of view 1's vote aggregation tree and one of its leaves. Neither of them leads view 1.
func gatherer(t testing.TB, h *cluster) (inner, leaf types.OperatorIndex) {
	t.Helper()
	tree := h.table(0).Tree(types.Slot{View: 1}, 2)
	for i := range types.OperatorIndex(16) {
		if up := tree.Up(i); up != 2 && up != 1 && i != 1 {
			return up, i
		}
	}
	t.Fatal("no leaf")
	return 0, 0
}

// sent counts the queued messages of one kind.
func (cl *cluster) sent(k types.MessageKind) (n int) {
	for _, l := range cl.deliveries {
		if l.msg.Kind() == k {
			n++
		}
	}
	return n
}

// Every node except the next leader sends one vote or one aggregate per view.
func TestTreeRouteDeliversVotesToNextLeader(t *testing.T) {
	h, _ := newTreeCluster(t)
	votes, parts := h.sent(types.KindVote), 0
	for h.leader().index == 1 {
		if h.deliver() == 0 {
			t.Fatal("the view does not end")
		}
		votes, parts = votes+h.sent(types.KindVote), parts+h.sent(types.KindPart)
	}
	if votes+parts != 15 || parts < 2 {
		t.Fatalf("%d votes and %d parts of 16 operators", votes, parts)
	}
	if h.sent(types.KindVoteRequest) != 0 || h.leader().index != 2 {
		t.Fatal("the next leader has no certificate")
	}
}

func TestTreeRouteRequestsVotesIfInnerNodesAreSilent(t *testing.T) {
	h, _ := newTreeCluster(t)
	h.deliverWithout(types.KindPart)
	h.step(2, "", hotshot.TimerFired{Timer: h.nodes[2].timers[hotshot.TimerGather]})
	if n := h.sent(types.KindVoteRequest); n != 15 {
		t.Fatalf("%d called", n)
	}
	h.deliverAll()
	if h.leader().index != 2 {
		t.Fatal("no certificate of votes that were called")
	}
}

func TestTreeRouteFallsBackToProposerIfNextLeaderIsOffline(t *testing.T) {
	h, _ := newTreeCluster(t)
	h.nodes[2].disconnected = true
	h.deliverAll()
	h.nowMs += 500
	for i := range h.nodes {
		if i != 2 {
			h.fire(types.OperatorIndex(i), hotshot.TimerVote)
		}
	}
	h.deliverAll()
	for i, r := range h.nodes {
		if i != 2 && r.Rank().View != 2 {
			t.Fatalf("node %d is in %s", i, r.Rank())
		}
	}
}

// deliverWithout delivers everything but one kind of message.
func (cl *cluster) deliverWithout(k types.MessageKind) {
	for len(cl.deliveries) > 0 {
		cl.deliveries = slices.DeleteFunc(cl.deliveries, func(l delivery) bool { return l.msg.Kind() == k })
		cl.deliver()
	}
}

// An inner node of the aggregation tree claims that its leaves voted for a different block. They are not accused, and
// their real votes count.
func TestTreeRouteFalseAggregateFramesNoVoter(t *testing.T) {
	h, b := newTreeCluster(t)
	inner, leaf := gatherer(t, h)
	below := h.table(0).Tree(b.Slot, 2).Below(inner)
	lie := b
	lie.Block[0]++
	h.receive(leaf, 2, &types.VoteMsg{Signed: types.Signed[types.Vote]{Body: b, Signer: leaf,
		Sig: types.Signature{byte(leaf + 1)}}})
	for _, body := range []types.Vote{lie, b} {
		h.receive(inner, 2, &types.PartMsg{Body: body, From: inner, Part: types.Part{Signers: below, Sig: badSig}})
	}
	h.deliverWithout(types.KindPart)
	h.step(2, "", hotshot.TimerFired{Timer: h.nodes[2].timers[hotshot.TimerGather]})
	h.deliverAll()
	r := h.nodes[2]
	if len(r.accused) != 0 || h.leader().index != 2 {
		t.Fatalf("accused %v, leader %d", r.accused, h.leader().index)
	}
	if !slices.Contains(r.reasons, verify.ForgedVote) {
		t.Fatalf("nobody is blamed: %v", r.reasons)
	}
}

// An inner node of the aggregation tree forwards the valid votes, so that it is not blamed for the forged one.
func TestTreeRouteInnerNodeDropsForgedVote(t *testing.T) {
	h, b := newTreeCluster(t)
	inner, leaf := gatherer(t, h)
	h.receive(leaf, inner, &types.VoteMsg{Signed: types.Signed[types.Vote]{Body: b, Signer: leaf, Sig: badSig}})
	h.nodes[leaf].disconnected = true
	for h.sent(types.KindPart) == 0 || !slices.Contains(h.nodes[inner].reasons, verify.ForgedVote) {
		if h.deliver() == 0 {
			t.Fatalf("the forged vote was not found: %v", h.nodes[inner].reasons)
		}
	}
	for _, l := range h.deliveries {
		if p, ok := l.msg.(*types.PartMsg); ok && p.From == inner && (p.Signers.Has(leaf) || !p.Signers.Has(inner)) {
			t.Fatalf("the part is of %v", p.Signers)
		}
	}
	h.deliverAll()
	if r := h.nodes[2]; len(r.reasons) != 0 || h.leader().index != 2 {
		t.Fatalf("the next leader refuses %v, and %d leads", r.reasons, h.leader().index)
	}
}

func TestTreeRouteRejectsAggregateFromOtherSubtree(t *testing.T) {
	h, b := newTreeCluster(t)
	inner, leaf := gatherer(t, h)
	stranger := h.table(0).Tree(b.Slot, 2).Below(inner).With(2)
	h.receive(inner, 2, &types.PartMsg{Body: b, From: inner, Part: types.Part{Signers: stranger}})
	h.receive(leaf, 2, &types.PartMsg{Body: b, From: leaf, Part: types.Part{Signers: types.NewBitmap(leaf)}})
	if got := h.nodes[2].reasons; !slices.Equal(got, []verify.Reason{verify.OtherSubtree, verify.OtherSubtree}) {
		t.Fatalf("refused %v", got)
	}
}

func TestVotesForMadeUpBlocksDoNotDisplaceHonestVotes(t *testing.T) {
	h := newCluster(t, 4)
	h.start()
	h.answerBuild(1, 5)
	for i := range byte(20) {
		body := types.Vote{Slot: types.Slot{View: 1}, Block: types.Hash{i + 1}}
		h.receive(3, 2, &types.VoteMsg{Signed: types.Signed[types.Vote]{Body: body, Signer: 3, Sig: badSig}})
	}
	h.nodes[3].disconnected = true
	h.deliverAll()
	if h.leader().index != 2 {
		t.Fatal("the votes of the others did not count")
	}
}
