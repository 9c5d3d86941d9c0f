package bls_test

import (
	"errors"
	"fmt"
	"math/big"
	"math/rand/v2"
	"testing"

	eigen "github.com/Layr-Labs/eigensdk-go/crypto/bls"
	"github.com/consensys/gnark-crypto/ecc/bn254"
	"github.com/consensys/gnark-crypto/ecc/bn254/fp"
	"github.com/consensys/gnark-crypto/ecc/bn254/fr"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
)

func newKey(t testing.TB, seed byte) *bls.SecretKey {
	t.Helper()
	k, err := bls.NewSecretKey(rand.NewChaCha8([32]byte{seed}))
	if err != nil {
		t.Fatal(err)
	}
	return k
}

func digest(n uint64) types.Hash { return types.Keccak(big.NewInt(int64(n)).Bytes()) }

// The reference is EigenLayer's Go library, which maps to the curve in the same way as its Solidity code.
func TestSignMatchesEigenLayerSDK(t *testing.T) {
	for i := range uint64(50) {
		k := newKey(t, byte(i))
		var scalar fr.Element
		scalar.SetBytes(k.Bytes())
		theirs := eigen.NewKeyPair(&scalar)
		d := digest(i)
		point := theirs.SignMessage(d).G1Point
		x, y := point.X.Bytes(), point.Y.Bytes()
		if want := types.Signature(append(x[:], y[:]...)); k.Sign(d) != want {
			t.Fatalf("signature %d differs from the oracle's", i)
		}
		if err := bls.Verify(k.Public(), d, k.Sign(d)); err != nil {
			t.Fatal(err)
		}
	}
}

func TestVerifyAcceptsOnlyTheSignedDigest(t *testing.T) {
	k, other := newKey(t, 1), newKey(t, 2)
	s := k.Sign(digest(1))
	for name, err := range map[string]error{
		"digest":   bls.Verify(k.Public(), digest(2), s),
		"key":      bls.Verify(other.Public(), digest(1), s),
		"prepared": k.Public().Prepare().Verify(digest(2), s),
	} {
		if !errors.Is(err, bls.ErrSignature) {
			t.Errorf("other %s: %v", name, err)
		}
	}
	if err := k.Public().Prepare().Verify(digest(1), s); err != nil {
		t.Fatal(err)
	}
}

func TestParseRejectsInvalidPoints(t *testing.T) {
	k := newKey(t, 1)
	good := k.Sign(digest(1))
	overflow := good
	// Adding the field modulus p to x encodes the same point, but is not canonical.
	new(big.Int).Add(new(big.Int).SetBytes(good[:32]), fp.Modulus()).FillBytes(overflow[:32])
	off := good
	off[63] ^= 1
	for name, s := range map[string]types.Signature{"identity": {}, "not canonical": overflow, "off the curve": off} {
		if err := bls.Verify(k.Public(), digest(1), s); !errors.Is(err, bls.ErrPoint) {
			t.Errorf("signature %s: %v", name, err)
		}
		if _, err := bls.Aggregate([]types.Signature{good, s}); !errors.Is(err, bls.ErrPoint) {
			t.Errorf("aggregate with %s: %v", name, err)
		}
	}
	g1, g2 := k.Public().G1(), k.Public().G2()
	o1 := newKey(t, 2).Public().G1()
	swapped := g2
	copy(swapped[:32], g2[32:64])
	copy(swapped[32:64], g2[:32])
	for name, err := range map[string]error{
		"other G1":    parse(o1, g2),
		"identity G1": parse([64]byte{}, g2),
		"identity G2": parse(g1, [128]byte{}),
		"swapped":     parse(g1, swapped),
		"subgroup":    parse(g1, outsideSubgroup()),
	} {
		if !errors.Is(err, bls.ErrPoint) {
			t.Errorf("key %s: %v", name, err)
		}
	}
	if err := parse(g1, g2); err != nil {
		t.Fatal(err)
	}
}

func parse(g1 [64]byte, g2 [128]byte) error {
	_, err := bls.ParsePublicKey(g1, g2)
	return err
}

// outsideSubgroup returns a point on the twist that is not in the prime-order subgroup. The cofactor is so large that
// the first point found qualifies.
func outsideSubgroup() (out [128]byte) {
	var p bn254.G2Affine
	var b bn254.E2
	_, _, _, g2 := bn254.Generators()
	b.Square(&g2.X).Mul(&b, &g2.X)
	var y2 bn254.E2
	y2.Square(&g2.Y)
	b.Sub(&y2, &b) // b in the G2 curve's equation y² = x³ + b
	for i := uint64(1); ; i++ {
		p.X.A0.SetUint64(i)
		y2.Square(&p.X).Mul(&y2, &p.X).Add(&y2, &b)
		if y2.Legendre() == 1 {
			p.Y.Sqrt(&y2)
			break
		}
	}
	for i, e := range []*fp.Element{&p.X.A1, &p.X.A0, &p.Y.A1, &p.Y.A0} {
		w := e.Bytes()
		copy(out[32*i:], w[:])
	}
	return out
}

func TestAggregateVerifiesForExactlyItsSigners(t *testing.T) {
	var keys []*bls.PublicKey
	var sigs []types.Signature
	for i := range byte(7) {
		k := newKey(t, i)
		keys, sigs = append(keys, k.Public()), append(sigs, k.Sign(digest(9)))
	}
	sum, err := bls.Aggregate(sigs)
	if err != nil {
		t.Fatal(err)
	}
	all := bls.AggregateKeys(keys...)
	if err := bls.VerifyAggregate(&all, digest(9), sum); err != nil {
		t.Fatal(err)
	}
	fewer := all
	fewer.Sub(keys[3])
	if err := bls.VerifyAggregate(&fewer, digest(9), sum); !errors.Is(err, bls.ErrSignature) {
		t.Fatalf("one signer less: %v", err)
	}
	fewer.Add(keys[3])
	if err := fewer.Prepare().Verify(digest(9), sum); err != nil {
		t.Fatal(err)
	}
	none := bls.AggregateKeys()
	if err := none.Prepare().Verify(digest(9), sum); !errors.Is(err, bls.ErrSignature) {
		t.Fatalf("no signer: %v", err)
	}
}

// A batch must pass only if every signature is valid, even if two invalid signatures cancel out in a plain sum.
func TestVerifyAllRejectsAnyInvalidSignature(t *testing.T) {
	a, b, c := newKey(t, 1), newKey(t, 2), newKey(t, 3)
	claim := func(k *bls.SecretKey, n uint64) bls.Claim {
		return bls.Claim{Key: k.Public().Prepare(), Digest: digest(n), Sig: k.Sign(digest(n))}
	}
	good := []bls.Claim{claim(a, 1), claim(b, 2), claim(c, 3)}
	for n := range len(good) + 1 {
		if err := bls.VerifyAll(good[:n]...); err != nil {
			t.Fatalf("%d good claims: %v", n, err)
		}
	}
	for i := range good {
		bad := append([]bls.Claim(nil), good...)
		bad[i].Digest = digest(9)
		if err := bls.VerifyAll(bad...); !errors.Is(err, bls.ErrSignature) {
			t.Fatalf("claim %d over another digest: %v", i, err)
		}
		bad[i] = good[i]
		bad[i].Sig = types.Signature{}
		if err := bls.VerifyAll(bad...); !errors.Is(err, bls.ErrPoint) {
			t.Fatalf("claim %d without a point: %v", i, err)
		}
	}
	cancelling := append([]bls.Claim(nil), good...)
	cancelling[0].Sig, cancelling[1].Sig = shift(t, good[0].Sig, false), shift(t, good[1].Sig, true)
	if err := bls.VerifyAll(cancelling...); !errors.Is(err, bls.ErrSignature) {
		t.Fatalf("errors that cancel: %v", err)
	}
}

// Signatures by one key share a pairing. The batch must still fail if their errors cancel out, or if a signature is
// paired with the digest of another.
func TestVerifyAllRejectsInvalidSignaturesOfOneKey(t *testing.T) {
	a, b := newKey(t, 1), newKey(t, 2)
	prepared := map[*bls.SecretKey]*bls.PreparedKey{a: a.Public().Prepare(), b: b.Public().Prepare()}
	claim := func(k *bls.SecretKey, n uint64) bls.Claim {
		return bls.Claim{Key: prepared[k], Digest: digest(n), Sig: k.Sign(digest(n))}
	}
	good := []bls.Claim{claim(a, 1), claim(a, 2), claim(b, 3), claim(a, 1), claim(b, 4)}
	if err := bls.VerifyAll(good...); err != nil {
		t.Fatal(err)
	}
	for name, spoil := range map[string]func([]bls.Claim){
		"digest":    func(c []bls.Claim) { c[1].Digest = digest(9) },
		"signer":    func(c []bls.Claim) { c[4].Sig = claim(a, 4).Sig },
		"swapped":   func(c []bls.Claim) { c[0].Sig, c[1].Sig = c[1].Sig, c[0].Sig },
		"cancelled": func(c []bls.Claim) { c[0].Sig, c[1].Sig = shift(t, c[0].Sig, false), shift(t, c[1].Sig, true) },
		"across":    func(c []bls.Claim) { c[0].Sig, c[2].Sig = shift(t, c[0].Sig, false), shift(t, c[2].Sig, true) },
	} {
		bad := append([]bls.Claim(nil), good...)
		spoil(bad)
		if err := bls.VerifyAll(bad...); !errors.Is(err, bls.ErrSignature) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// shift corrupts a signature by adding or subtracting the G1 generator.
func shift(t *testing.T, s types.Signature, minus bool) types.Signature {
	t.Helper()
	var p bn254.G1Affine
	if err := p.X.SetBytesCanonical(s[:32]); err != nil {
		t.Fatal(err)
	}
	if err := p.Y.SetBytesCanonical(s[32:]); err != nil {
		t.Fatal(err)
	}
	_, _, g, _ := bn254.Generators()
	if minus {
		g.Neg(&g)
	}
	p.Add(&p, &g)
	x, y := p.X.Bytes(), p.Y.Bytes()
	return types.Signature(append(x[:], y[:]...))
}

func TestSecretKeyBounds(t *testing.T) {
	order := fr.Modulus().FillBytes(make([]byte, 32))
	for name, b := range map[string][]byte{"zero": make([]byte, 32), "order": order, "short": {1}} {
		if _, err := bls.SecretKeyFromBytes(b); err == nil {
			t.Errorf("%s accepted", name)
		}
	}
	k := newKey(t, 3)
	same, err := bls.SecretKeyFromBytes(k.Bytes())
	if err != nil || !same.Public().Equal(k.Public()) {
		t.Fatalf("round trip: %v", err)
	}
}

// Many signatures on one digest are merged into a single check, which must be as strict as checking each one.
func TestVerifyAllRejectsInvalidMergedSignatures(t *testing.T) {
	var good []bls.Claim
	for i := range 24 { // 20 signatures on one digest, and two on each of two other digests.
		k, d := newKey(t, byte(i+1)), digest(1)
		if i >= 20 {
			d = digest(uint64(i / 2))
		}
		good = append(good, bls.Claim{Key: k.Public().Prepare(), Digest: d, Sig: k.Sign(d)})
	}
	if err := bls.VerifyAll(good...); err != nil {
		t.Fatal(err)
	}
	none := bls.AggregateKeys()
	for name, c := range map[string]struct {
		spoil func([]bls.Claim)
		want  error
	}{
		"one of many":   {func(c []bls.Claim) { c[7].Sig = c[8].Sig }, bls.ErrSignature},
		"one beside it": {func(c []bls.Claim) { c[22].Sig = c[8].Sig }, bls.ErrSignature},
		"swapped":       {func(c []bls.Claim) { c[0].Sig, c[19].Sig = c[19].Sig, c[0].Sig }, bls.ErrSignature},
		"cancelled": {func(c []bls.Claim) {
			c[0].Sig, c[1].Sig = shift(t, c[0].Sig, false),
				shift(t, c[1].Sig, true)
		}, bls.ErrSignature},
		"cancelled with others": {func(c []bls.Claim) {
			c[0].Sig, c[21].Sig = shift(t, c[0].Sig, false),
				shift(t, c[21].Sig, true)
		}, bls.ErrSignature},
		"no point":     {func(c []bls.Claim) { c[3].Sig = types.Signature{1} }, bls.ErrPoint},
		"nobody's key": {func(c []bls.Claim) { c[3].Key = none.Prepare() }, bls.ErrSignature},
	} {
		bad := append([]bls.Claim(nil), good...)
		c.spoil(bad)
		if err := bls.VerifyAll(bad...); !errors.Is(err, c.want) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func BenchmarkSign(b *testing.B) {
	k := newKey(b, 1)
	for b.Loop() {
		k.Sign(digest(1))
	}
}

func BenchmarkVerify(b *testing.B) {
	k := newKey(b, 1)
	s := k.Sign(digest(1))
	b.Run("plain", func(b *testing.B) {
		for b.Loop() {
			_ = bls.Verify(k.Public(), digest(1), s)
		}
	})
	b.Run("first", func(b *testing.B) { // The cost for a set of signers that is not cached.
		for b.Loop() {
			_ = k.Public().Prepare().Verify(digest(1), s)
		}
	})
	p := k.Public().Prepare()
	b.Run("prepared", func(b *testing.B) {
		for b.Loop() {
			_ = p.Verify(digest(1), s)
		}
	})
}

// BenchmarkAggregate aggregates the votes of 1,000 operators.
func BenchmarkAggregate(b *testing.B) {
	d := digest(1)
	sigs := make([]types.Signature, 1000)
	for i := range sigs {
		sigs[i] = newKey(b, byte(i%200+1)).Sign(d)
	}
	for b.Loop() {
		if _, err := bls.Aggregate(sigs); err != nil {
			b.Fatal(err)
		}
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*len(sigs)), "ns/signature")
}

func BenchmarkVerifyTwo(b *testing.B) {
	k, l := newKey(b, 1), newKey(b, 2)
	two := []bls.Claim{{Key: k.Public().Prepare(), Digest: digest(1), Sig: k.Sign(digest(1))},
		{Key: l.Public().Prepare(), Digest: digest(2), Sig: l.Sign(digest(2))}}
	b.Run("apart", func(b *testing.B) {
		for b.Loop() {
			_, _ = bls.VerifyAll(two[0]), bls.VerifyAll(two[1])
		}
	})
	b.Run("together", func(b *testing.B) {
		for b.Loop() {
			_ = bls.VerifyAll(two...)
		}
	})
}

// BenchmarkSameDigest verifies the signatures of many operators on one digest, as happens when a view times out.
func BenchmarkSameDigest(b *testing.B) {
	for _, n := range []int{2, 4, 8, 16, 100, 1000} {
		claims := make([]bls.Claim, n)
		for i := range claims {
			k := newKey(b, byte(i%200+1))
			claims[i] = bls.Claim{Key: k.Public().Prepare(), Digest: digest(1), Sig: k.Sign(digest(1))}
		}
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			for b.Loop() {
				if err := bls.VerifyAll(claims...); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric(float64(b.Elapsed().Microseconds())/float64(b.N*n), "us/signature")
		})
	}
}
