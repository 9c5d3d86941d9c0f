package verify_test

import (
	"math/rand/v2"
	"testing"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/coin"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// countingCoin counts the calls to a common coin.
type countingCoin struct {
	committee.Coin
	checked, found int
}

func (c *countingCoin) Check(digest types.Hash, signers types.Bitmap, tosses []types.Signature) error {
	c.checked += len(tosses)
	return c.Coin.Check(digest, signers, tosses)
}

func (c *countingCoin) Value(signers types.Bitmap, tosses []types.Signature) (types.Hash, error) {
	c.found++
	return c.Coin.Value(signers, tosses)
}

// newDealtCommittee returns a committee whose epoch has a jointly generated common coin.
func newDealtCommittee(t testing.TB, n int) (*testCommittee, *countingCoin) {
	t.Helper()
	w := newTestCommitteeOf(t, n)
	var keys []*bls.PublicKey
	for _, k := range w.keys {
		keys = append(keys, k.Public())
	}
	table := coin.NewTable(w.domain.Separator(), 0, keys, w.com.Weights())
	d, err := table.Deal(rand.NewChaCha8([32]byte{1}), 0, func(s types.Statement) (types.Signature, error) {
		return w.sign(0, s), nil
	})
	if err != nil {
		t.Fatal(err)
	}
	m := &countingCoin{Coin: table.Coin(d)}
	w.com = w.com.WithTerms(committee.Terms{Coin: m, Protocol: types.ProtocolElected})
	w.verifier = w.newVerifier()
	return w, m
}

// tossed returns the coin certificate that consists of the given operators' shares.
func (te *testCommittee) tossed(t testing.TB, era types.Era, signers ...types.OperatorIndex) types.CoinCert {
	t.Helper()
	k := types.CoinCert{Era: era, Signers: types.NewBitmap(signers...)}
	digest := te.domain.Digest(types.Toss{Era: era})
	for i := range k.Signers.All() {
		k.Sigs = append(k.Sigs, te.keys[i].Toss(digest))
	}
	value, err := te.com.Dealt().(*countingCoin).Coin.Value(k.Signers, k.Sigs)
	if err != nil {
		t.Fatal(err)
	}
	k.Lane = te.com.Found(value)
	return k
}

func TestDealtCoinResultDoesNotDependOnTheCache(t *testing.T) {
	w, _ := newDealtCommittee(t, 4)
	good, other := w.tossed(t, 1, 0, 2), w.tossed(t, 3, 0, 2)
	change := func(f func(*types.CoinCert)) types.CoinCert {
		k := w.tossed(t, 1, 0, 2)
		f(&k)
		return k
	}
	share := func(by types.OperatorIndex, sig types.Signature) types.Message {
		return &types.CoinShareMsg{Signed: types.Signed[types.Coin]{Body: types.Coin{Era: 1}, Signer: by, Sig: sig}}
	}
	seen := w.newVerifier()
	if _, err := seen.Message(&types.CoinMsg{Coin: w.tossed(t, 1, 1, 2)}); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		m    types.Message
		want verify.Reason
	}{
		"good": {&types.CoinMsg{Coin: good}, ""},
		"another lane": {&types.CoinMsg{Coin: change(func(k *types.CoinCert) { k.Lane = k.Lane%4 + 1 })},
			verify.BadCoin},
		"another era's": {&types.CoinMsg{Coin: change(func(k *types.CoinCert) { k.Sigs = other.Sigs })},
			verify.BadCoin},
		"another's toss": {&types.CoinMsg{Coin: change(func(k *types.CoinCert) { k.Sigs[0] = k.Sigs[1] })},
			verify.BadCoin},
		"a toss is missing": {&types.CoinMsg{Coin: change(func(k *types.CoinCert) { k.Sigs = k.Sigs[:1] })},
			verify.BadCoin},
		"a toss too many": {&types.CoinMsg{Coin: change(func(k *types.CoinCert) {
			k.Sigs = append(k.Sigs, k.Sigs[0])
		})}, verify.BadCoin},
		"outside the table": {&types.CoinMsg{Coin: change(func(k *types.CoinCert) {
			k.Signers, k.Sigs = types.NewBitmap(0, 2, 9), append(k.Sigs, k.Sigs[0])
		})}, verify.BadCoin},
		"too few": {&types.CoinMsg{Coin: change(func(k *types.CoinCert) {
			k.Signers, k.Sigs = types.NewBitmap(0), k.Sigs[:1]
		})}, verify.NoQuorum},
		"share":               {share(2, good.Sigs[1]), ""},
		"share of another":    {share(1, good.Sigs[1]), verify.BadSignature},
		"share by a stranger": {share(4, good.Sigs[1]), verify.UnknownSigner},
		"signature, no share": {share(2, w.sign(2, types.Coin{Era: 1})), verify.BadSignature},
	} {
		for after, v := range map[string]*verify.Verifier{"nothing": w.newVerifier(), "another certificate": seen} {
			if _, err := v.Message(c.m); reason(t, err) != c.want {
				t.Errorf("%s after %s: %v, want %q", name, after, err, c.want)
			}
		}
	}
}

// When a fallback era ends, every operator sends a certificate for the common coin, and most have different sets of
// shares.
func TestDealtCoinIsComputedOncePerEra(t *testing.T) {
	w, m := newDealtCommittee(t, 7)
	var certs []types.CoinCert
	for a := range types.OperatorIndex(7) {
		for b := range a {
			for c := range b {
				certs = append(certs, w.tossed(t, 1, a, b, c))
			}
		}
	}
	for _, k := range certs {
		if _, err := w.verifier.Message(&types.CoinMsg{Coin: k}); err != nil {
			t.Fatal(err)
		}
	}
	if m.found != 1 || m.checked > 7 {
		t.Fatalf("%d certificates cost %d times the coin and %d tosses", len(certs), m.found, m.checked)
	}
}
