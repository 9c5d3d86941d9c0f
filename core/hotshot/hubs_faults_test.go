package hotshot_test

import (
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// qcOfView returns a certificate of all 16 operators for a block that extends the previous view.
func qcOfView(v types.View) types.QC {
	return types.QC{Slot: types.Slot{View: v}, Block: types.Hash{byte(v)}, Justify: types.Rank{View: v - 1},
		Signers: operatorRange(0, 16), Sig: types.Signature{1}}
}

func reporting(high types.View, first, end types.OperatorIndex, sig types.Signature) types.TCGroup {
	return types.TCGroup{High: types.Rank{View: high}, Signers: operatorRange(first, end), Sig: sig}
}

// receiveTimeouts delivers an aggregate of a group's timeouts for view 10.
func (h *hubMachine) receiveTimeouts(group int, ranks ...types.TCGroup) []hotshot.Effect {
	return h.receive(h.otherHub(group, 2), &types.TimeoutPartMsg{
		Part: types.TC{View: 10, Highest: qcOfView(ranks[len(ranks)-1].High.View), Groups: ranks}})
}

// sentRanks returns the number of ranks in the timeout certificate that the effects send, or zero.
func sentRanks(effects []hotshot.Effect) int {
	for _, s := range effectsOfType[hotshot.Send](effects) {
		if m, ok := s.Message.(*types.TCMsg); ok {
			return len(m.Groups)
		}
	}
	return 0
}

// The faulty signers report a certificate that they have withheld. No aggregate has the certificate of the next rank.
func TestHubBuildsTCAlthoughTheHighestRankCancelsOut(t *testing.T) {
	h, _ := newHubMachine(t, 2)
	h.receiveTimeouts(0, reporting(7, 0, 7, types.Signature{1}), reporting(9, 7, 8, cancelSig))
	h.receiveTimeouts(1, reporting(7, 8, 15, types.Signature{1}), reporting(9, 15, 16, cancelSig))
	if view := h.Rank().View; view != 11 {
		t.Fatalf("the hub is in view %d", view)
	}
}

// Each rank adds a bitmap of the whole committee to the next proposal, which could then not be uploaded in time.
func TestHubLeavesRareRanksOutOfTheTC(t *testing.T) {
	sig := types.Signature{1}
	start := func() *hubMachine {
		h, _ := newHubMachine(t, 2)
		h.receiveTimeouts(0, reporting(1, 0, 1, sig), reporting(2, 1, 2, sig), reporting(3, 2, 3, sig),
			reporting(4, 3, 4, sig), reporting(5, 4, 5, sig), reporting(9, 5, 8, sig))
		if n := sentRanks(h.receiveTimeouts(1, reporting(9, 8, 11, sig))); n != 0 {
			t.Fatalf("the hub did not wait for more timeouts, and its TC has %d ranks", n)
		}
		return h
	}
	if n := sentRanks(start().receiveTimeouts(1, reporting(9, 8, 13, sig))); n != 4 {
		t.Errorf("with more timeouts, the TC has %d ranks", n)
	}
	h := start()
	h.fire(hotshot.TimerView)
	if n := sentRanks(h.fire(hotshot.TimerView)); n != 6 {
		t.Errorf("without more timeouts, the TC has %d ranks", n)
	}
}

// A hub could otherwise be made to retain hundreds of timeouts, with their certificates, for each of 14,000 keys.
func TestHubDoesNotRetainTimeoutsFromTheLeavesOfOtherGroups(t *testing.T) {
	h, _ := newHubMachine(t, 2)
	own := types.NewBitmap(h.hubs.Peers(h.com.Leader(types.Slot{View: 2}))...).With(h.com.Leader(types.Slot{View: 2}))
	for i := range types.OperatorIndex(16) {
		h.receive(i, &types.TimeoutMsg{Cert: h.opening,
			Signed: types.Signed[types.Timeout]{Body: types.Timeout{View: 3}, Signer: i, Sig: types.Signature{1}}})
	}
	accused := effectsOfType[hotshot.Accuse](h.receive(0, &types.QCMsg{QC: qcOfView(2)}))
	if len(accused) != own.Count() {
		t.Fatalf("the timeouts of %d operators were retained, want %d", len(accused), own.Count())
	}
}

// The senders of the aggregates are found to be forgers while the certificate is being verified.
func TestHubLeaderAcceptsACertificateWhosePartsWereDropped(t *testing.T) {
	p := firstProposal(newHubMachine(t, 1))
	h, _ := newHubMachine(t, 2)
	h.receive(p.Block.Header.Proposer, p)
	answer := func(effects []hotshot.Effect) hotshot.Certified {
		e, err := effectsOfType[hotshot.Certify](effects)[0].Answer(h.verifier)
		if err != nil {
			t.Fatal(err)
		}
		return e
	}
	certify := func(v types.Vote, sig types.Signature) hotshot.Certified {
		var effects []hotshot.Effect
		for group := range 2 {
			from := h.otherHub(group, 2)
			effects = h.receive(from, &types.GroupVotesMsg{Body: v, From: from,
				Part: types.Part{Signers: operatorRange(h.hubs.Members(group)), Sig: sig}})
		}
		return answer(effects)
	}
	valid := certify(voteFor(p.Block), types.Signature{1})
	h.step("", certify(types.Vote{Slot: types.Slot{View: 2}, Block: types.Hash{1}}, badSig))
	h.receiveVote(h.hubs.Leaves(h.com.Leader(types.Slot{View: 2}))[0], voteFor(p.Block), badSig)
	h.step("", answer(h.fire(hotshot.TimerGather)))
	if h.step("", valid); h.Rank().View != 2 {
		t.Fatalf("the hub is in view %d", h.Rank().View)
	}
}
