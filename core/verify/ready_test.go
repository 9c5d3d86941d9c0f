package verify_test

import (
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// A header that proposes a protocol upgrade needs signatures for this epoch and protocol from 18 of 20 operators.
func TestProtocolProposalNeedsNinetyPercentOfStake(t *testing.T) {
	w := newTestCommitteeOf(t, 20)
	everybody := make([]types.OperatorIndex, 20)
	for i := range everybody {
		everybody[i] = types.OperatorIndex(i)
	}
	cert := func(r types.Ready, n int) *types.ReadyCert {
		return &types.ReadyCert{Signers: types.NewBitmap(everybody[:n]...), Sig: w.aggregate(t, r, everybody[:n]...)}
	}
	for name, c := range map[string]struct {
		proposed types.Protocol
		cert     *types.ReadyCert
		want     verify.Reason
	}{
		"nothing proposed":      {0, nil, ""},
		"nine tenths":           {2, cert(types.Ready{Protocol: 2}, 18), ""},
		"one that nobody knows": {999, cert(types.Ready{Protocol: 999}, 18), ""},
		"too few":               {2, cert(types.Ready{Protocol: 2}, 17), verify.NoQuorum},
		"for another protocol":  {2, cert(types.Ready{Protocol: 3}, 20), verify.BadSignature},
		"in another epoch":      {2, cert(types.Ready{Epoch: 1, Protocol: 2}, 20), verify.BadSignature},
		"without a certificate": {2, nil, verify.HeaderFields},
		"a certificate alone":   {0, cert(types.Ready{}, 20), verify.HeaderFields},
	} {
		t.Run(name, func(t *testing.T) {
			b := w.block(1, w.genesis, types.HandOverQC(0, w.genesis.Hash()))
			b.Header.Propose(c.proposed)
			b.Ready = c.cert
			_, err := w.newVerifier().Message(w.propose(b))
			if got := reason(t, err); got != c.want {
				t.Fatalf("got %q (%v), want %q", got, err, c.want)
			}
		})
	}
}
