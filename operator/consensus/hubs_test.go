package consensus

import (
	"bytes"
	"errors"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/epochs/epochstest"
)

func TestIngressAtLeafNeedsItsOwnHubAndAMatchingShare(t *testing.T) {
	w := epochstest.NewGenesis(t, 12)
	self, _ := w.Tables[0].Index(w.Members[0].Operator)
	m, leader := proposal(w)
	d, err := layer(t, w, leader, nil).Disperse(t.Context(), 0, make([]byte, 10), m.Block.Namespaces)
	if err != nil {
		t.Fatal(err)
	}
	m.Block.Header.Payload = d.Claim.Commitment
	m.Sig = w.Keys[leader].Sign(w.Domain.Digest(types.Proposal{Slot: m.Block.Slot, Block: m.Block.Hash()}))
	var dialable types.Bitmap
	for k := range types.OperatorIndex(8) {
		dialable = dialable.With((self + 1 + k) % 12)
	}
	com := w.Tables[0].WithTerms(committee.Terms{Dialable: types.SetOf(dialable)})
	in := newTestIngress(w)
	in.tables, in.data = epochs.NewTables(w.Members[0].Operator, w.Params, com), layer(t, w, 0, nil)
	own := in.tables.OwnHubs(0)
	receive := func(from types.Address, m *types.ProposalMsg, share []byte) error {
		_, err := in.decodeProposal(t.Context(), from, m.Block,
			availability.ProposalWithShare{Message: types.EncodeMessage(m), Share: share})
		return err
	}
	forged := *m.Block
	forged.Namespaces = []types.Namespace{{ID: 6, End: 10, Count: 1}}
	if receive(own[0], &types.ProposalMsg{Block: &forged, Sig: m.Sig}, d.Share(self)) == nil {
		t.Error("accepted a forged namespace table")
	}
	if receive(own[0], m, nil) == nil {
		t.Error("accepted a proposal without a share")
	}
	if _, err := in.decode(t.Context(), own[0], types.EncodeMessage(m)); !errors.Is(err, errNotFromHub) {
		t.Errorf("a proposal as a plain message: %v", err)
	}
	for _, hub := range com.Hubs().All() {
		if from := com.Operator(hub); (receive(from, m, d.Share(self)) == nil) != slices.Contains(own, from) {
			t.Errorf("wrong result for the copy of hub %d", hub)
		}
		if len(in.copies.recent) > 0 {
			in.verifier = &batchVerifier{} // The further copies must not reach the verifier.
		}
	}
}

func TestReceivedSharesSurviveAFloodFromTheFirstSender(t *testing.T) {
	shares, faulty, block := newReceivedShares(), types.Address{1}, types.Hash{0xff}
	shares.put(faulty, block, receivedShare{share: []byte("share")})
	shares.put(types.Address{2}, block, receivedShare{share: []byte("share")})
	for i := range 2 * maxReceivedShares {
		shares.put(faulty, types.Hash{0, byte(i), byte(i >> 8)}, receivedShare{})
	}
	if got := shares.take(block); !bytes.Equal(got.share, []byte("share")) {
		t.Error("the share was displaced")
	}
}

func TestReceivedSharesHoldAllLanesWithinTheirBudget(t *testing.T) {
	for size, want := range map[int]int{50 << 10: 200, 512 << 10: 32, 4 << 20: minReceivedShares} {
		shares, share := newReceivedShares(), make([]byte, size)
		for i := range byte(200) {
			shares.put(types.Address{i}, types.Hash{i}, receivedShare{share: share})
		}
		if got := len(shares.recent); got != want {
			t.Errorf("buffered %d shares of %d bytes, want %d", got, size, want)
		}
	}
}

func TestFutureFramesBufferOneLargeProposalPerPeer(t *testing.T) {
	f, from := newFutureFrames(0), types.Address{1}
	for range 2 {
		f.addLarge(1, from, futureFrame{body: make([]byte, 2*maxFutureBytes)})
	}
	f.add(1, from, futureFrame{body: []byte("vote")})
	if got := len(f.enter(1)[from]); got != 2 {
		t.Errorf("buffered %d frames, want one proposal and the vote", got)
	}
}

func TestObservedCertificatesOnlyDropsRepeatedCertificates(t *testing.T) {
	var o observedCertificates
	for i, want := range []bool{true, false, true} {
		m := &types.TimeoutMsg{Cert: types.QC{Signers: types.NewBitmap(types.OperatorIndex(i / 2))}}
		m.Signer = types.OperatorIndex(i)
		got, _ := o.withoutRepeats(m).(*types.TimeoutMsg)
		if got.Signer != m.Signer || len(got.Cert.Signers) > 0 != want {
			t.Errorf("timeout %d became %+v", i, got)
		}
	}
}

func TestLoopRunsProposalsOfHubsOutsideTheWorkerPools(t *testing.T) {
	l := newLoop(newInbox(), nil, nil, &executor{shares: newReceivedShares()}, nil)
	b := &types.Block{}
	b.Header.Flags = types.FlagHubs
	for _, effect := range []hotshot.Effect{hotshot.ObtainShares{Block: b},
		hotshot.ServeLeaves{Proposal: &types.ProposalMsg{Block: b}}} {
		if err := l.execute(effect, nil); err != nil {
			t.Fatal(err)
		}
	}
	if len(l.urgent.backlog) != 2 {
		t.Errorf("%d of 2 jobs are urgent", len(l.urgent.backlog))
	}
}
