package hotshot_test

import (
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// firstProposal returns the proposal that the leader of view 1 makes after it has started with the given effects.
func firstProposal(leader *hubMachine, started []hotshot.Effect) *types.ProposalMsg {
	build := effectsOfType[hotshot.BuildPayload](started)[0]
	stores := effectsOfType[hotshot.Store](leader.step("", hotshot.Payload{Slot: build.Slot, Parent: build.Parent,
		Commitment: types.Hash{5}}))
	return &types.ProposalMsg{Block: stores[0].Block, Sig: types.Signature{1}}
}

func voteFor(b *types.Block) types.Vote {
	return types.Vote{Slot: b.Slot, Block: b.Hash(), Justify: b.Words.Justify.Rank()}
}

func (h *hubMachine) receiveVote(from types.OperatorIndex, v types.Vote, sig types.Signature) []hotshot.Effect {
	return h.receive(from, &types.VoteMsg{Signed: types.Signed[types.Vote]{Body: v, Signer: from, Sig: sig}})
}

func (h *hubMachine) fire(kind hotshot.TimerKind) []hotshot.Effect {
	return h.step("", hotshot.TimerFired{Timer: hotshot.Timer{Kind: kind, Slot: types.Slot{View: h.Rank().View}}})
}

func servedLeaves(effects []hotshot.Effect) (to []types.OperatorIndex) {
	for _, s := range effectsOfType[hotshot.ServeLeaves](effects) {
		to = append(to, s.To...)
	}
	return to
}

// Two hubs serve all 72 leaves, of which the last has a large stake.
func TestHubServesLeavesInPortionsAndSkipsVoters(t *testing.T) {
	cl := newCluster(t, 74)
	cl.members[73].Weight = 10
	p := firstProposal(newHubMachineIn(t, cl, 2, 1))
	vote := voteFor(p.Block)
	for name, resume := range map[string]func(*hubMachine) []hotshot.Effect{
		"timer": func(h *hubMachine) []hotshot.Effect { return h.fire(hotshot.TimerServe) },
		"next view": func(h *hubMachine) []hotshot.Effect {
			return h.receive(0, &types.QCMsg{QC: types.QC{Slot: vote.Slot, Block: vote.Block, Justify: vote.Justify,
				Signers: operatorRange(0, 74), Sig: types.Signature{1}}})
		},
	} {
		h, _ := newHubMachineIn(t, cl, 2, 1)
		effects := h.receive(p.Block.Header.Proposer, p)
		first := servedLeaves(effects)
		if len(first) != 64 || first[0] != 73 {
			t.Fatalf("the first portion is %v", first)
		}
		if _, ok := effects[1].(hotshot.ServeLeaves); !ok || len(effectsOfType[hotshot.Persist](effects[2:])) != 1 {
			t.Errorf("the leaves wait for the hub's disk: %T", effects[1])
		}
		rest := slices.DeleteFunc(slices.Collect(operatorRange(2, 74).All()), types.NewBitmap(first...).Has)
		h.receiveVote(rest[0], vote, types.Signature{1})
		h.receiveVote(rest[1], types.Vote{Slot: vote.Slot, Block: types.Hash{9}}, types.Signature{1})
		other := 1 - p.Block.Header.Proposer // It claims that a leaf has voted.
		h.receive(other, &types.GroupVotesMsg{Body: vote, From: other,
			Part: types.Part{Signers: types.NewBitmap(rest[2]), Sig: badSig}})
		if got := servedLeaves(resume(h)); !slices.Equal(got, rest[1:]) {
			t.Errorf("%s: served %v, want %v", name, got, rest[1:])
		}
		if got := servedLeaves(h.fire(hotshot.TimerServe)); len(got) > 0 {
			t.Errorf("%s: served %v again", name, got)
		}
	}
}

func TestHubSendsItsAggregateToTheProposerOnlyIfTheNextLeaderIsLate(t *testing.T) {
	cl := newCluster(t, 16)
	leader, started := newHubMachineIn(t, cl, 16, 1)
	p := firstProposal(leader, started)
	proposer, next, other := p.Block.Header.Proposer, leader.com.Leader(types.Slot{View: 2}), types.View(3)
	for slices.Contains([]types.OperatorIndex{proposer, next}, leader.com.Leader(types.Slot{View: other})) {
		other++
	}
	h, _ := newHubMachineIn(t, cl, 16, other)
	receivers := func(effects []hotshot.Effect) (to []types.OperatorIndex) {
		for _, s := range effectsOfType[hotshot.Send](effects) {
			if _, ok := s.Message.(*types.GroupVotesMsg); ok {
				to = append(to, s.To...)
			}
		}
		return to
	}
	gather := func(leaf types.OperatorIndex) []types.OperatorIndex {
		h.receiveVote(leaf, voteFor(p.Block), types.Signature{1})
		answer, err := effectsOfType[hotshot.Certify](h.fire(hotshot.TimerGather))[0].Answer(h.verifier)
		if err != nil {
			t.Fatal(err)
		}
		return receivers(h.step("", answer))
	}
	h.receive(proposer, p)
	leaves := h.hubs.Leaves(h.com.Leader(types.Slot{View: other}))
	got := [][]types.OperatorIndex{gather(leaves[0]), receivers(h.fire(hotshot.TimerLeader)), gather(leaves[1])}
	want := [][]types.OperatorIndex{{next}, {proposer}, {min(proposer, next), max(proposer, next)}}
	if proposer == next || !slices.EqualFunc(got, want, slices.Equal) {
		t.Errorf("the aggregates went to %v, want %v", got, want)
	}
}

// The hubs have already waited for the next leader, so the proposer must not wait again.
func TestHubProposerBroadcastsALateCertificateAtOnce(t *testing.T) {
	cl := newCluster(t, 16)
	h, started := newHubMachineIn(t, cl, 16, 1)
	p := firstProposal(h, started)
	h.nowMs += cl.cfg.TauMs / 2
	var effects []hotshot.Effect
	for group := range h.hubs.Groups() {
		from := h.otherHub(group, 1)
		effects = h.receive(from, &types.GroupVotesMsg{Body: voteFor(p.Block), From: from,
			Part: types.Part{Signers: operatorRange(h.hubs.Members(group)), Sig: types.Signature{1}}})
	}
	requests := effectsOfType[hotshot.Certify](effects)
	if len(requests) != 1 {
		t.Fatalf("after a quorum, the effects are %+v", effects)
	}
	answer, err := requests[0].Answer(h.verifier)
	if err != nil {
		t.Fatal(err)
	}
	if !slices.ContainsFunc(effectsOfType[hotshot.Send](h.step("", answer)), func(s hotshot.Send) bool {
		_, isQC := s.Message.(*types.QCMsg)
		return isQC && len(s.To) == len(h.hubs.All())-1
	}) {
		t.Error("the other hubs do not get the certificate")
	}
}
