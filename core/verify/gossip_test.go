package verify_test

import (
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

func TestSumNeedsItsEraAndItsSignatures(t *testing.T) {
	w := newTestCommittee(t)
	for _, c := range []struct {
		body, signed types.Statement
		want         verify.Reason
	}{
		{types.Complaint{Era: 2}, types.Complaint{Era: 2}, ""},
		{types.Election{Era: 1, Lane: 1}, types.Election{Era: 1, Lane: 1}, ""},
		{types.Election{Era: 1, Lane: 1}, types.Election{Era: 1, Lane: 2}, verify.BadSignature},
		{types.Complaint{Era: 1}, types.Complaint{Era: 1}, verify.BadSlot},
		{types.Election{Era: 2}, types.Election{Era: 2}, verify.BadSlot},
		{types.Vote{Slot: types.Slot{View: 1}}, types.Vote{Slot: types.Slot{View: 1}}, verify.BadSlot},
		{types.Vote{Slot: types.Slot{Era: 1, View: 1, Lane: 5}}, types.Coin{}, verify.BadSlot},
	} {
		m := &types.SumMsg{Body: c.body,
			Part: types.Part{Signers: types.NewBitmap(1, 2), Sig: w.aggregate(t, c.signed, 1, 2)}}
		if _, _, err := w.verifier.Bytes(types.EncodeMessage(m)); reasonOf(err) != c.want {
			t.Errorf("%T%v: got %v, want %q", c.body, c.body, err, c.want)
		}
	}
}

func TestBlockWithAnOverdueBatchNeedsItsAuthorsSignature(t *testing.T) {
	w := newTestCommittee(t)
	w.com = w.com.WithTerms(committee.Terms{Protocol: types.ProtocolHubs})
	request := types.Overdue{Round: 7, Payload: types.Hash{1}}
	for name, c := range map[string]struct {
		change func(*types.Block)
		want   verify.Reason
	}{
		"valid":           {func(*types.Block) {}, ""},
		"another payload": {func(b *types.Block) { b.Header.Payload[0]++ }, verify.BadSignature},
		"another round":   {func(b *types.Block) { b.DA.Payload[31]++ }, verify.BadSignature},
		"padded round":    {func(b *types.Block) { b.DA.Payload[0]++ }, verify.BadDA},
		"two authors":     {func(b *types.Block) { b.DA.Signers = types.NewBitmap(1, 2) }, verify.BadDA},
		"too large":       {func(b *types.Block) { b.Header.PayloadSize = 126 }, verify.HeaderFields},
	} {
		b := w.block(1, w.genesis, types.HandOverQC(0, w.genesis.Hash()))
		b.Header.Flags |= types.FlagPadded | types.FlagHubs
		b.Header.Payload, b.Header.PayloadSize = request.Payload, 5
		b.Namespaces = []types.Namespace{{ID: 1, End: 5, Count: 1}}
		b.DA = types.OverdueCert(types.Signed[types.Overdue]{Body: request, Signer: 2, Sig: w.sign(2, request)})
		c.change(b)
		b.Header.DACert = b.DA.Hash()
		if _, err := w.newVerifier().Message(w.propose(b)); reasonOf(err) != c.want {
			t.Errorf("%s: got %v, want %q", name, err, c.want)
		}
	}
}

// With hubs, a group's tosses travel as a list, and the coin is a quorum's signature on the lane.
func TestCoinWithHubsNeedsValidTossesAndAQuorumForItsLane(t *testing.T) {
	w, dealt := newDealtCommittee(t, 4)
	w.com = w.com.WithTerms(committee.Terms{Coin: dealt, Protocol: types.ProtocolHubs,
		Dialable: committee.Dialable(slices.Repeat([]string{"socket"}, 4))})
	tosses := func(era types.Era, signed ...types.Era) types.Message {
		m := &types.TossesMsg{Body: types.Toss{Era: era}}
		for i, e := range signed {
			m.Signers = m.Signers.With(types.OperatorIndex(i))
			m.Tosses = append(m.Tosses, w.keys[i].Toss(w.domain.Digest(types.Toss{Era: e})))
		}
		return m
	}
	coin := func(lane, signed types.Lane, signers ...types.OperatorIndex) types.Message {
		return &types.CoinMsg{Coin: types.CoinCert{Era: 1, Lane: lane, Signers: types.NewBitmap(signers...),
			Sigs: []types.Signature{w.aggregate(t, types.Election{Era: 1, Lane: signed}, signers...)}}}
	}
	v := w.newVerifier()
	for i, c := range []struct {
		msg   types.Message
		valid bool
	}{
		{tosses(1, 1, 1), true}, {tosses(1, 1, 3), false}, {tosses(1, 1, 1, 1), true}, {tosses(2, 2), false},
		{coin(2, 2, 0, 1, 2), true}, {coin(2, 2, 0, 1), false}, {coin(2, 3, 0, 1, 2), false},
		{coin(5, 5, 0, 1, 2), false}, {&types.CoinMsg{Coin: w.coin(t, 1, 0, 1, 2)}, false},
	} {
		if _, _, err := v.Bytes(types.EncodeMessage(c.msg)); (err == nil) != c.valid {
			t.Errorf("message %d: got %v", i, err)
		}
	}
}
