package hotshot_test

import (
	"math"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// gossipMachine is a hubMachine whose own signatures are delivered. It leads view 2.
type gossipMachine struct {
	*hubMachine
	self  types.OperatorIndex
	group hotshot.Topic
	peers []types.OperatorIndex // the other members of its group
	tauMs uint64
}

func newGossipMachine(t *testing.T) *gossipMachine {
	cl := newCluster(t, 16)
	h, _ := newHubMachineIn(t, cl, 16, 2)
	g := &gossipMachine{hubMachine: h, self: h.com.Leader(types.Slot{View: 2}), tauMs: cl.cfg.TauMs}
	g.group = hotshot.Topic(h.hubs.GroupOf(g.self))
	for i, end := h.hubs.Members(int(g.group)); i < end; i++ {
		if i != g.self {
			g.peers = append(g.peers, i)
		}
	}
	return g
}

func (g *gossipMachine) withSignatures(effects []hotshot.Effect) []hotshot.Effect {
	for _, s := range effectsOfType[hotshot.Sign](effects) {
		signed := g.step("", hotshot.Signed{Statement: s.Statement, Sig: types.Signature{1}})
		effects = append(effects, g.withSignatures(signed)...)
	}
	return effects
}

func (g *gossipMachine) gossip(topic hotshot.Topic, m types.Message) []hotshot.Effect {
	g.t.Helper()
	e, err := hotshot.Decode(g.verifier, types.EncodeMessage(m))
	received, ok := e.(hotshot.Received)
	if !ok {
		g.t.Fatal(err)
	}
	from := hotshot.PeerOf(g.com.Operator(g.peers[0]))
	return g.withSignatures(g.step(from, hotshot.Gossiped{Topic: topic, Received: received}))
}

// wait lets the given number of view timeouts pass, and returns the messages that the machine publishes globally.
func (g *gossipMachine) wait(taus uint64) (published []types.Message) {
	for range 4 * taus {
		g.nowMs += g.tauMs / 4
		effects := g.withSignatures(g.step("", hotshot.TimerFired{Timer: hotshot.Timer{Kind: hotshot.TimerGossip}}))
		for _, e := range effectsOfType[hotshot.Gossip](effects) {
			if e.Topic == hotshot.GlobalTopic {
				published = append(published, e.Message)
			}
		}
	}
	return published
}

func isForwarded(effects []hotshot.Effect) bool {
	return len(effectsOfType[hotshot.Forward](effects)) > 0
}

func sumOf(s types.Statement, sig types.Signature, signers ...types.OperatorIndex) *types.SumMsg {
	return &types.SumMsg{Body: s, Part: types.Part{Signers: types.NewBitmap(signers...), Sig: sig}}
}

func complaintOf(signers ...types.OperatorIndex) *types.SumMsg {
	return sumOf(types.Complaint{}, types.Signature{1}, signers...)
}

func (g *gossipMachine) enterFallback() {
	g.gossip(hotshot.GlobalTopic, &types.TCMsg{TC: types.TC{View: types.ViewEra, Highest: g.opening,
		Groups: []types.TCGroup{reporting(0, 0, 16, types.Signature{1})}}})
}

func TestGossipForwardsEachSignatureOnceAndOnlyHeavierAggregates(t *testing.T) {
	g := newGossipMachine(t)
	a, b, c := g.peers[0], g.peers[1], g.peers[2]
	for i, step := range []struct {
		topic     hotshot.Topic
		msg       types.Message
		forwarded bool
	}{
		{g.group, complaintOf(a), true},
		{g.group, complaintOf(a), false},
		{1 - g.group, complaintOf(b), false},
		{g.group, complaintOf(b, c), false},
		{hotshot.GlobalTopic, complaintOf(a, b), true},
		{hotshot.GlobalTopic, complaintOf(a), false},
		{hotshot.GlobalTopic, complaintOf(a, b, c), false}, // It is held back for a view timeout.
		{hotshot.GlobalTopic, complaintOf(0, 1, 2, 3, 15), false},
		{hotshot.GlobalTopic, sumOf(types.Complaint{Era: 2}, types.Signature{1}, a), false},
		{hotshot.GlobalTopic, &types.QCMsg{QC: qcOfView(1)}, false},
		{hotshot.GlobalTopic, &types.QCMsg{QC: types.HandOverQC(math.MaxUint64, types.Hash{1})}, false},
	} {
		if got := isForwarded(g.gossip(step.topic, step.msg)); got != step.forwarded {
			t.Errorf("message %d was forwarded: %t", i, got)
		}
	}
	if held := g.wait(1); len(held) != 1 || held[0].(*types.SumMsg).Signers.Count() != 3 {
		t.Errorf("published %+v, want the heaviest aggregate", held)
	}
	if g.wait(4); !isForwarded(g.gossip(g.group, complaintOf(a))) {
		t.Error("a repeated signature was not forwarded after four view timeouts")
	}
	again := effectsOfType[hotshot.Gossip](g.gossip(hotshot.GlobalTopic, complaintOf(a)))
	if len(again) != 1 || again[0].Message.(*types.SumMsg).Signers.Count() != 3 {
		t.Errorf("a lighter aggregate got the response %+v, want the heaviest one", again)
	}
}

func TestGossipExtendsAnAggregateThatOmitsASigner(t *testing.T) {
	g := newGossipMachine(t)
	g.gossip(hotshot.GlobalTopic, complaintOf(g.peers[1:4]...))
	g.gossip(g.group, complaintOf(g.peers[0]))
	got := g.wait(3)
	if len(got) != 1 || !slices.Equal(got[0].(*types.SumMsg).Signers, types.NewBitmap(g.peers[:4]...)) {
		t.Fatalf("published %+v", got)
	}
	if got := g.wait(8); len(got) != 0 {
		t.Fatalf("a node that does not complain repeated %+v", got)
	}
}

// An honest node that published the zero signature would be penalized by its neighbors.
func TestGossipPublishesNoAggregateThatCancelsOut(t *testing.T) {
	g := newGossipMachine(t)
	for _, i := range g.peers[:2] {
		g.gossip(g.group, sumOf(types.Complaint{}, cancelSig, i))
	}
	if got := g.wait(4); len(got) != 0 {
		t.Fatalf("published %+v", got)
	}
}

func TestMajorityOfComplaintsEndsTheEra(t *testing.T) {
	for count, ends := range map[types.OperatorIndex]bool{8: false, 9: true} {
		g := newGossipMachine(t)
		effects := g.gossip(hotshot.GlobalTopic, complaintOf(slices.Collect(operatorRange(3, 3+count).All())...))
		gaveUp := len(effectsOfType[hotshot.GaveUpEra](effects)) > 0
		if gaveUp != ends || isForwarded(effects) != ends {
			t.Errorf("%d of 16 complaints: the effects are %+v", count, effects)
		}
	}
}

func TestGossipAccusesTwoVotesInOneLane(t *testing.T) {
	g := newGossipMachine(t)
	g.enterFallback()
	vote := func(lane types.Lane, block byte) []hotshot.Effect {
		v := types.Vote{Slot: types.Slot{Era: 1, View: 1, Lane: lane}, Block: types.Hash{block}}
		return g.gossip(g.group, sumOf(v, types.Signature{1}, g.peers[0]))
	}
	for i := range types.OperatorIndex(16) {
		drawn := g.hubs.Lanes(1).Has(i)
		first, second := vote(types.LaneOf(i), 1), vote(types.LaneOf(i), 2)
		accused := len(effectsOfType[hotshot.Accuse](second)) > 0
		if isForwarded(first) != drawn || isForwarded(second) || accused != drawn {
			t.Errorf("lane %d is drawn: %t, but the effects are %+v and %+v", i+1, drawn, first, second)
		}
	}
}

func TestLaggingNeighborGetsTheCertificateThatEndedItsEra(t *testing.T) {
	g := newGossipMachine(t)
	g.enterFallback()
	for i, want := range []int{0, 1, 0} { // At first the complaint is merely late, and then the peer has its response.
		effects := g.gossip(g.group, complaintOf(g.peers[0]))
		if sent := effectsOfType[hotshot.Send](effects); len(sent) != want || isForwarded(effects) {
			t.Errorf("complaint %d: the effects are %+v", i, effects)
		}
		if i == 0 {
			g.wait(1)
		}
	}
}

func TestOverdueBatchIsOnlyFetchedIfItOutranksTheStoredOne(t *testing.T) {
	cl := newCluster(t, 16)
	g := newGossipMachine(t)
	now := types.OverdueRound(cl.genesis.Header.TimestampMs)
	batch := func(round uint64, author types.OperatorIndex) *types.OverdueMsg {
		return &types.OverdueMsg{Size: 1, Signed: types.Signed[types.Overdue]{Signer: author,
			Body: types.Overdue{Round: round, Payload: types.Hash{byte(author)}}}}
	}
	isFetched := func(m *types.OverdueMsg) bool {
		return len(effectsOfType[hotshot.FetchOverdue](g.gossip(hotshot.GlobalTopic, m))) > 0
	}
	if !isFetched(batch(now+2, 0)) || isFetched(batch(now+3, 0)) {
		t.Error("the newest accepted round is not two ahead")
	}
	leaf := g.hubs.Leaves(g.self)[0]
	g.step("", hotshot.OverdueStored{Batch: batch(now, leaf)})
	for i := range types.OperatorIndex(16) {
		want := !g.hubs.Has(i) && g.hubs.Priority(now, i) > g.hubs.Priority(now, leaf)
		if isFetched(batch(now, i)) != want {
			t.Errorf("the batch of operator %d was fetched: %t", i, !want)
		}
	}
}

// Faulty operators could otherwise fill the certificate with ranks, and push out those of honest operators.
func TestEraCertificateOmitsRareRanks(t *testing.T) {
	g, sig := newGossipMachine(t), types.Signature{1}
	var effects []hotshot.Effect
	for _, ranks := range [][]types.TCGroup{
		{reporting(1, 0, 3, sig), reporting(2, 3, 4, sig), reporting(3, 4, 5, sig), reporting(4, 5, 6, sig),
			reporting(5, 6, 7, sig), reporting(9, 7, 8, cancelSig)},
		{reporting(1, 8, 15, sig), reporting(9, 15, 16, cancelSig)},
	} {
		effects = g.gossip(hotshot.GlobalTopic,
			&types.TimeoutPartMsg{Part: types.TC{View: types.ViewEra, Highest: qcOfView(9), Groups: ranks}})
	}
	tc := effectsOfType[hotshot.Persist](effects)[0].Record.HighTC
	if len(tc.Groups) != 4 || tc.Groups[0].Signers.Count() != 10 || tc.High().View != 9 {
		t.Fatalf("the certificate has the groups %+v", tc.Groups)
	}
}

// Leaders that copy their parent's timestamp stop the rounds in which overdue batches are announced.
func TestBlocksWithOldTimestampsDoNotPreventComplaints(t *testing.T) {
	for ageTaus, want := range map[uint64]bool{11: false, 12: true} {
		g := newGossipMachine(t)
		g.nowMs += 20 * g.tauMs
		if got := g.ComplainsAfterCommit(g.nowMs, g.nowMs-ageTaus*g.tauMs); got != want {
			t.Errorf("after a block that is %d view timeouts old, the node complains: %t", ageTaus, got)
		}
	}
}
