package verify_test

import (
	"testing"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

func TestReinstatementNeedsAnEarlierVoteOfTheOperator(t *testing.T) {
	w := newTestCommittee(t)
	b1, _, q1, _ := w.chain(t)
	voted := types.Vote{Slot: types.Slot{View: 1}, Block: b1.Hash(), Justify: b1.Words.Justify.Rank()}
	alive := func(i types.OperatorIndex, v types.Vote) *types.Signed[types.Vote] {
		return &types.Signed[types.Vote]{Body: v, Signer: i, Sig: w.sign(i, v)}
	}
	later, elsewhere := voted, voted
	later.Slot.View, elsewhere.Slot.Epoch = 2, 1
	forged := alive(3, voted)
	forged.Sig = w.sign(2, voted)
	const elected = types.ProtocolElected
	for name, c := range map[string]struct {
		protocol types.Protocol
		who      types.OperatorIndex
		vote     *types.Signed[types.Vote]
		want     verify.Reason
	}{
		"its vote":                 {elected, 3, alive(3, voted), ""},
		"in protocol 2":            {types.ProtocolSuspension, 3, alive(3, voted), ""},
		"an epoch without":         {types.ProtocolBase, 3, alive(3, voted), verify.HeaderFields},
		"no vote":                  {elected, 3, nil, verify.Malformed}, // fails to decode
		"another operator's":       {elected, 3, alive(2, voted), verify.HeaderFields},
		"a forged one":             {elected, 3, forged, verify.BadSignature},
		"of the block's own slot":  {elected, 3, alive(3, later), verify.HeaderFields},
		"of another epoch":         {elected, 3, alive(3, elsewhere), verify.HeaderFields},
		"an operator that is none": {elected, 99, alive(3, voted), verify.HeaderFields},
	} {
		t.Run(name, func(t *testing.T) {
			w.com = w.com.WithTerms(committee.Terms{Protocol: c.protocol})
			b := w.block(2, b1, q1)
			b.Header.Reinstate(c.who)
			b.Alive = c.vote
			_, _, err := w.newVerifier().Bytes(types.EncodeMessage(w.propose(b)))
			if got := reason(t, err); got != c.want {
				t.Fatalf("got %q (%v), want %q", got, err, c.want)
			}
		})
	}
}

// Readers take their rules from the flag, so a leader must be unable to choose it.
func TestBlockHasThePaddedFlagExactlyUnderItsProtocol(t *testing.T) {
	w := newTestCommittee(t)
	for _, c := range []struct {
		protocol types.Protocol
		flags    uint64
		want     verify.Reason
	}{
		{types.ProtocolElected, 0, ""},
		{types.ProtocolElected, types.FlagPadded, verify.HeaderFields},
		{types.ProtocolPadded, 0, verify.HeaderFields},
		{types.ProtocolPadded, types.FlagPadded, ""},
	} {
		w.com = w.com.WithTerms(committee.Terms{Protocol: c.protocol})
		b := w.block(1, w.genesis, types.HandOverQC(0, w.genesis.Hash()))
		b.Header.Flags = c.flags
		wantReason(t, w.newVerifier(), w.propose(b), c.want)
	}
}

func TestLeaderCheckRequiresTheLeaderInProtocol1(t *testing.T) {
	w := newTestCommittee(t)
	w.com = w.com.WithTerms(committee.Terms{Protocol: types.ProtocolBase})
	b := w.block(1, w.genesis, types.HandOverQC(0, w.genesis.Hash()))
	wantReason(t, w.newVerifier(), w.propose(b), "")
	b.Header.Proposer = (b.Header.Proposer + 1) % 4
	wantReason(t, w.newVerifier(), w.propose(b), verify.WrongLeader)
}

// If leaders can be suspended, the verifier accepts any member as the proposer, because a block alone does not show who
// is suspended.
func TestLeaderCheckAcceptsAnyMemberIfLeadersCanBeSuspended(t *testing.T) {
	w := newTestCommittee(t)
	for i := range types.OperatorIndex(5) {
		b := w.block(1, w.genesis, types.HandOverQC(0, w.genesis.Hash()))
		b.Header.Proposer = i
		p := &types.ProposalMsg{Block: b, Sig: w.sign(i%4, types.Proposal{Slot: b.Slot, Block: b.Hash()})}
		_, err := w.newVerifier().Message(p)
		if got := reason(t, err); (got == "") != (i < 4) {
			t.Errorf("operator %d of 4: %v", i, err)
		}
	}
}
