package verify_test

import (
	"testing"

	"github.com/espresso-avs/espresso/core/tiramisu/mascarpone"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

func TestDACertificateMustMatchHeaderAndCommittee(t *testing.T) {
	w := newTestCommittee(t)
	draws, err := mascarpone.Draw(w.com, 20, 80)
	if err != nil {
		t.Fatal(err)
	}
	v := verify.New(verify.Config{Domain: w.domain, Genesis: w.genesis.Hash(),
		Committees: verify.FixedCommittees{w.com}, Crypto: verify.BLS{}, Params: params(),
		Mascarpone: func(e types.Epoch) (*mascarpone.Committee, bool) { return draws, e == 0 }})
	payload := types.Hash{77}
	certify := func(signers ...types.OperatorIndex) *types.AvailabilityCert {
		return &types.AvailabilityCert{Payload: payload, Signers: types.NewBitmap(signers...),
			Sig: w.aggregate(t, types.Availability{Payload: payload}, signers...)}
	}
	for name, c := range map[string]struct {
		cert   *types.AvailabilityCert
		change func(*types.Block)
		reason verify.Reason
	}{
		"good":       {certify(draws.Members()...), nil, ""},
		"one member": {certify(draws.Members()[0]), nil, verify.BadDA},
		"another payload": {&types.AvailabilityCert{Payload: types.Hash{78},
			Signers: types.NewBitmap(draws.Members()...)}, nil, verify.BadDA},
		"bad signature": {&types.AvailabilityCert{Payload: payload,
			Signers: types.NewBitmap(draws.Members()...), Sig: w.sign(0, types.Availability{Payload: payload})}, nil,
			verify.BadSignature},
		"not the header's": {certify(draws.Members()...), func(b *types.Block) {
			b.Header.DACert = types.Hash{1}
		}, verify.BadDA},
		"no hash in the header": {certify(draws.Members()...), func(b *types.Block) {
			b.Header.DACert = types.Hash{}
		}, verify.BadDA},
		"hash without certificate": {certify(draws.Members()...), func(b *types.Block) { b.DA = nil }, verify.BadDA},
	} {
		b := w.block(1, w.genesis, types.HandOverQC(0, w.genesis.Hash()))
		b.Header.Payload, b.Header.PayloadSize = payload, 10
		b.Namespaces = []types.Namespace{{ID: 1, End: 10, Count: 1}}
		b.DA, b.Header.DACert = c.cert, c.cert.Hash()
		if c.change != nil {
			c.change(b)
		}
		_, err := v.Message(w.propose(b))
		if got := reasonOf(err); got != c.reason {
			t.Errorf("%s: %q, want %q (%v)", name, got, c.reason, err)
		}
	}
}

func reasonOf(err error) verify.Reason {
	if err == nil {
		return ""
	}
	return verify.ReasonOf(err)
}
