package verify_test

import (
	"testing"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

func TestHubFieldsNeedTheirProtocolAndCertificate(t *testing.T) {
	w, old, hubs := newTestCommittee(t), types.ProtocolElected, types.ProtocolHubs
	selects := func(p types.Protocol, named, signed uint16) func(*types.Block) {
		return func(b *types.Block) {
			b.Header.Propose(p)
			b.Header.SelectHubs(named)
			b.Ready = &types.ReadyCert{Signers: types.NewBitmap(0, 1, 2, 3),
				Sig: w.aggregate(t, types.Ready{Protocol: p, HubsFrom: signed}, 0, 1, 2, 3)}
		}
	}
	note := func(b *types.Block) { b.SetHubNote(types.HubNote{Schedule: types.Hash{1}}) }
	dealing := func(flags uint64, coinSeed, beaconProof byte) func(*types.Block) {
		return func(b *types.Block) {
			b.Header.Flags |= flags
			b.Header.CoinSeed[0], b.Header.BeaconProof[0] = coinSeed, beaconProof
		}
	}
	for name, c := range map[string]struct {
		active types.Protocol
		change func(*types.Block)
		want   verify.Reason
	}{
		"selection":              {hubs, selects(hubs, 9, 9), ""},
		"another size":           {hubs, selects(hubs, 9, 8), verify.BadSignature},
		"only an upgrade signed": {hubs, selects(hubs, 9, 0), verify.BadSignature},
		"with the upgrade":       {old, selects(hubs, 9, 9), verify.HeaderFields},
		"no certificate":         {hubs, func(b *types.Block) { b.Header.SelectHubs(9) }, verify.HeaderFields},
		"dealing with hubs":      {hubs, dealing(types.FlagHubs, 0, 1), ""},
		"key with hubs":          {hubs, dealing(types.FlagHubs, 1, 0), verify.HeaderFields},
		"lone proof in a mesh":   {hubs, dealing(0, 0, 1), verify.HeaderBeacon},
		"note":                   {hubs, note, ""},
		"note in old protocol":   {old, note, verify.BadDA},
		"empty note":             {hubs, func(b *types.Block) { b.SetHubNote(types.HubNote{}) }, verify.BadDA},
		"changed note":           {hubs, func(b *types.Block) { note(b); b.DA.Payload[0]++ }, verify.BadDA},
	} {
		w.com = w.com.WithTerms(committee.Terms{Protocol: c.active})
		b := w.block(1, w.genesis, types.HandOverQC(0, w.genesis.Hash()))
		if c.active >= types.ProtocolPadded {
			b.Header.Flags |= types.FlagPadded
		}
		c.change(b)
		if _, err := w.newVerifier().Message(w.propose(b)); reasonOf(err) != c.want {
			t.Errorf("%s: got %v, want %q", name, err, c.want)
		}
	}
}

func TestClaimChecksTheIndexesInGroupVotes(t *testing.T) {
	w := newTestCommittee(t)
	b, _, _, _ := w.chain(t)
	for _, c := range []struct {
		from, signer types.OperatorIndex
		want         verify.Reason
	}{{3, 3, ""}, {4, 3, verify.UnknownSigner}, {3, 4, verify.UnknownSigner}} {
		m := &types.GroupVotesMsg{Body: types.Vote{Slot: b.Slot, Block: b.Hash()}, From: c.from,
			Part: types.Part{Signers: types.NewBitmap(c.signer)}}
		_, claim, err := w.verifier.Bytes(types.EncodeMessage(m))
		if reasonOf(err) != c.want || err == nil && claim == nil {
			t.Errorf("signer %d from hub %d: got %v, want %q", c.signer, c.from, err, c.want)
		}
	}
}
