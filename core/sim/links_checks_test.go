package sim

import (
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// Two nodes get random aggregates and timeouts, with more certificates than their caches hold.
func TestLinksChargeEachNodeLikeItsOwnVerifier(t *testing.T) {
	operators, err := NewOperators(1, 1, 1, 1)
	if err != nil {
		t.Fatal(err)
	}
	cfg := Config{Operators: operators, HubsFrom: 1, DelayMs: 1, Costs: &Measured, Links: &Links{KB: 1}}
	w, err := newSimulation(cfg, 2)
	if err != nil {
		t.Fatal(err)
	}
	verifiers := []*verify.Verifier{verify.New(w.checks), verify.New(w.checks)}
	for i := range 6 * cacheEntries {
		election := types.Election{Era: types.Era(2*w.rng.IntN(3*cacheEntries) + 1), Lane: 1}
		d, signers := w.digest(election), types.NewBitmap(0, 1, 2)
		sig, _ := w.scheme.Aggregate([]types.Signature{w.scheme.sign(0, d), w.scheme.sign(1, d), w.scheme.sign(2, d)})
		var m types.Message = &types.SumMsg{Body: election, Part: types.Part{Signers: signers, Sig: sig}}
		if body := (types.Timeout{Era: election.Era + 1}); election.Era%4 == 1 {
			m = &types.TimeoutMsg{
				Signed: types.Signed[types.Timeout]{Body: body, Sig: w.scheme.sign(0, w.digest(body))},
				Cert:   types.HandOverQC(0, w.genesis.Hash()),
				Coin:   &types.CoinCert{Era: election.Era, Lane: 1, Signers: signers, Sigs: []types.Signature{sig}}}
		}
		want := w.measure(func() { _, err = hotshot.Decode(verifiers[i%2], types.EncodeMessage(m)) })
		if err != nil {
			t.Fatal(err)
		}
		if got := w.links.checkCost(w.replicas[i%2], w.links.decode(w.replicas[3], m)); got != want {
			t.Fatalf("message %d (%T) costs %d ns, want %d", i, m, got, want)
		}
	}
}
