package coin_test

import (
	"bytes"
	"errors"
	"math/big"
	"math/rand/v2"
	"testing"

	"github.com/consensys/gnark-crypto/ecc/bn254"
	"github.com/consensys/gnark-crypto/ecc/bn254/fr"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/coin"
	"github.com/espresso-avs/espresso/core/types"
)

var separator = types.Domain{ChainID: 1, AVS: types.Address{1}}.Separator()

// dealtTable is a Table together with the operators' secret keys.
type dealtTable struct {
	*coin.Table
	keys []*bls.SecretKey
}

func newDealtTable(t testing.TB, weights ...types.Weight) *dealtTable {
	t.Helper()
	c, public := &dealtTable{}, make([]*bls.PublicKey, len(weights))
	for i := range weights {
		k, err := bls.NewSecretKey(rand.NewChaCha8([32]byte{byte(i), byte(i >> 8), 1}))
		if err != nil {
			t.Fatal(err)
		}
		c.keys, public[i] = append(c.keys, k), k.Public()
	}
	c.Table = coin.NewTable(separator, 5, public, weights)
	return c
}

func equal(n int) []types.Weight {
	w := make([]types.Weight, n)
	for i := range w {
		w[i] = 10
	}
	return w
}

func (dt *dealtTable) sign(i types.OperatorIndex) func(types.Statement) (types.Signature, error) {
	return func(s types.Statement) (types.Signature, error) {
		return dt.keys[i].Sign(types.Digest(separator, s)), nil
	}
}

func (dt *dealtTable) deal(t testing.TB, i types.OperatorIndex, seed byte) *coin.Dealing {
	t.Helper()
	d, err := dt.Deal(rand.NewChaCha8([32]byte{byte(i), seed, 2}), i, dt.sign(i))
	if err != nil {
		t.Fatal(err)
	}
	return d
}

func sum(t testing.TB, parts ...*coin.Dealing) *coin.Dealing {
	t.Helper()
	d, err := coin.Sum(parts...)
	if err != nil {
		t.Fatal(err)
	}
	return d
}

func (dt *dealtTable) toss(d types.Hash, signers types.Bitmap) (out []types.Signature) {
	for i := range signers.All() {
		out = append(out, dt.keys[i].Toss(d))
	}
	return out
}

// The test tries every subset of operators with unequal stake. Subsets that are too small must fail.
func TestCoinValueIsIndependentOfSigners(t *testing.T) {
	c := newDealtTable(t, 30, 25, 9, 20, 5, 11)
	d := sum(t, c.deal(t, 0, 1), c.deal(t, 2, 1), c.deal(t, 5, 1))
	if err := c.Verify(d); err != nil {
		t.Fatal(err)
	}
	k, digest := c.Coin(d), types.Digest(separator, types.Toss{Epoch: 5, Era: 1})
	values, few := map[types.Hash]int{}, 0
	for set := 1; set < 1<<6; set++ {
		signers := types.Bitmap{byte(set)}
		tosses := c.toss(digest, signers)
		if err := k.Check(digest, signers, tosses); err != nil {
			t.Fatal(err)
		}
		v, err := k.Value(signers, tosses)
		switch {
		case k.Enough(signers) != (err == nil):
			t.Fatalf("%v: %v", signers, err)
		case err != nil:
			few++
		default:
			values[v]++
		}
	}
	if len(values) != 1 || few == 0 {
		t.Fatalf("%d coins, %d sets were too few", len(values), few)
	}
	other := types.Digest(separator, types.Toss{Epoch: 5, Era: 3})
	all := types.NewBitmap(0, 1, 2, 3, 4, 5)
	if v, err := k.Value(all, c.toss(other, all)); err != nil || values[v] != 0 {
		t.Fatalf("another era has the same coin: %v", err)
	}
}

// The test computes the expected value from its definition, using the dealers' random bytes.
func TestCoinValueMatchesDealersSecrets(t *testing.T) {
	c := newDealtTable(t, equal(4)...)
	d := sum(t, c.deal(t, 1, 7), c.deal(t, 3, 7))
	var secret fr.Element
	for _, i := range []byte{1, 3} { // A dealer generates the constant coefficient first.
		var wide [48]byte
		if _, err := rand.NewChaCha8([32]byte{i, 7, 2}).Read(wide[:]); err != nil {
			t.Fatal(err)
		}
		var own fr.Element
		secret.Add(&secret, own.SetBytes(wide[:]))
	}
	digest := types.Digest(separator, types.Toss{Epoch: 5, Era: 1})
	h := bls.MapToG1(digest)
	h.ScalarMultiplication(&h, secret.BigInt(new(big.Int)))
	_, _, _, g2 := bn254.Generators()
	want, err := bn254.Pair([]bn254.G1Affine{h}, []bn254.G2Affine{g2})
	if err != nil {
		t.Fatal(err)
	}
	raw, signers := want.Bytes(), types.NewBitmap(0, 2)
	if got, err := c.Coin(d).Value(signers, c.toss(digest, signers)); err != nil || got != types.Keccak(raw[:]) {
		t.Fatalf("%s, %v, want the dealers' secret", got, err)
	}
}

func TestCheckRejectsInvalidTosses(t *testing.T) {
	c := newDealtTable(t, equal(4)...)
	k, digest, signers := c.Coin(c.deal(t, 0, 1)), types.Hash{1}, types.NewBitmap(1, 2)
	good := c.toss(digest, signers)
	for name, bad := range map[string][]types.Signature{
		"another's": {c.keys[0].Toss(digest), good[1]}, "swapped": {good[1], good[0]},
		"of another digest": {c.keys[1].Toss(types.Hash{2}), good[1]},
		"a signature":       {c.keys[1].Sign(digest), good[1]}, "too few": good[:1], "no point": {{1}, good[1]},
	} {
		if err := k.Check(digest, signers, bad); !errors.Is(err, coin.ErrToss) {
			t.Errorf("%s: %v", name, err)
		}
	}
	if err := k.Check(digest, types.NewBitmap(1, 9), good); !errors.Is(err, coin.ErrToss) {
		t.Errorf("outside the table: %v", err)
	}
	if bls.Verify(c.keys[1].Public(), digest, good[0]) == nil {
		t.Error("a toss verifies as a signature")
	}
}

// outside returns a point on the twist that is not in the prime-order subgroup, which is true of nearly all points.
func outside() (p bn254.G2Affine) {
	_, _, _, g2 := bn254.Generators()
	var b, y2 bn254.E2
	b.Square(&g2.X).Mul(&b, &g2.X)
	b.Sub(y2.Square(&g2.Y), &b) // b in the G2 curve's equation y² = x³ + b
	for y2.Legendre() != 1 || p.X.IsZero() {
		p.X.A0.SetUint64(p.X.A0.Uint64() + 1)
		y2.Square(&p.X).Mul(&y2, &p.X).Add(&y2, &b)
	}
	p.Y.Sqrt(&y2)
	return p
}

// The test corrupts each part of a valid dealing (a sharing of the coin's secret), and also builds the dealings that a
// dishonest dealer or aggregator could send.
func TestVerifyRejectsInvalidDealings(t *testing.T) {
	c := newDealtTable(t, 30, 25, 9, 20, 5, 11)
	d := sum(t, c.deal(t, 0, 1), c.deal(t, 2, 1))
	raw := d.Encode()
	for name, make := range map[string]func() ([]byte, error){
		"signed by another": func() ([]byte, error) {
			d, err := c.Deal(rand.NewChaCha8([32]byte{9}), 0, c.sign(1))
			return d.Encode(), err
		},
		"a replayed secret": func() ([]byte, error) { // Dealer 2's proof is attached to dealer 0's polynomial.
			out := bytes.Clone(raw)
			copy(out[5+4:5+228], raw[5+228+4:5+2*228])
			return out, nil
		},
		"a secret taken out again": func() ([]byte, error) {
			one := c.deal(t, 0, 1).Encode()
			// The dealing lists two dealers, but contains the polynomial of only one.
			return append(bytes.Clone(raw[:5+2*228]), one[5+228:]...), nil
		},
		"a public point of another polynomial": func() ([]byte, error) {
			out, other := bytes.Clone(raw), c.deal(t, 0, 3).Encode()
			at, from := 5+2*228+64*2, 5+228+64*2
			copy(out[at:at+64], other[from:from+64])
			return out, nil
		},
		"shares swapped": func() ([]byte, error) {
			out := bytes.Clone(raw)
			copy(out[len(out)-128:], raw[len(raw)-256:len(raw)-128])
			return out, nil
		},
	} {
		bad, err := make()
		if err != nil {
			t.Fatal(err)
		}
		got, err := c.Decode(bad)
		if err != nil {
			t.Errorf("%s: %v, want a dealing that decodes", name, err)
			continue
		}
		if err := c.Verify(got); !errors.Is(err, coin.ErrDealing) {
			t.Errorf("%s: %v", name, err)
		}
	}
	if _, err := coin.Sum(d, c.deal(t, 2, 4)); !errors.Is(err, coin.ErrDealing) {
		t.Errorf("a dealer that deals twice: %v", err)
	}
	if _, err := coin.Sum(d, newDealtTable(t, equal(9)...).deal(t, 1, 1)); !errors.Is(err, coin.ErrDealing) {
		t.Errorf("dealings of two tables: %v", err)
	}
	if _, err := coin.Sum(); !errors.Is(err, coin.ErrDealing) {
		t.Errorf("no dealing: %v", err)
	}
}

// Dealings (sharings of the coin's secret) are decoded and summed without a subgroup check, so Verify must do it before
// any other check of the shares.
func TestVerifyRejectsShareOutsideSubgroup(t *testing.T) {
	c := newDealtTable(t, equal(4)...)
	raw, p := c.deal(t, 0, 1).Encode(), outside()
	b := bls.EncodeG2(&p)
	d, err := c.Decode(append(raw[:len(raw)-128], b[:]...))
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Verify(d); !errors.Is(err, coin.ErrDealing) || !errors.Is(err, bls.ErrPoint) {
		t.Fatal(err)
	}
}

// Dealings (sharings of the coin's secret) come from peers, so a duplicate dealer must be rejected before the dealers'
// stake is counted.
func TestDecodeRejectsDuplicateDealers(t *testing.T) {
	c := newDealtTable(t, equal(4)...)
	raw := c.deal(t, 1, 1).Encode()
	one := raw[5 : 5+228]
	for name, dealers := range map[string][][]byte{
		"twice": {one, one}, "out of order": {one, append([]byte{0, 0, 0, 0}, one[4:]...)},
		"outside the table": {append([]byte{0, 0, 0, 4}, one[4:]...)},
		"far outside":       {append([]byte{255, 255, 255, 255}, one[4:]...)},
	} {
		bad := append([]byte{1, 0, 0, 0, byte(len(dealers))}, bytes.Join(dealers, nil)...)
		if _, err := c.Decode(append(bad, raw[5+228:]...)); !errors.Is(err, coin.ErrDealing) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestTableEnoughRequiresMoreThanOneThird(t *testing.T) {
	c := newDealtTable(t, equal(6)...)
	if c.Enough(types.NewBitmap(0, 1)) || !c.Enough(types.NewBitmap(0, 1, 5)) || c.Enough(types.NewBitmap(0, 1, 9)) {
		t.Fatal("three of six are more than a third, two are not")
	}
}

// FuzzDealing checks that dealings round-trip and that any input that decodes is canonical.
func FuzzDealing(f *testing.F) {
	c := newDealtTable(f, equal(4)...)
	f.Add(c.deal(f, 0, 1).Encode())
	f.Add(sum(f, c.deal(f, 0, 1), c.deal(f, 2, 1)).Encode())
	f.Fuzz(func(t *testing.T, b []byte) {
		if d, err := c.Decode(b); err == nil && !bytes.Equal(d.Encode(), b) {
			t.Fatal("not canonical")
		}
	})
}

func BenchmarkCoin(b *testing.B) {
	for _, n := range []int{4, 16, 100, 1000} {
		c := newDealtTable(b, equal(n)...)
		d := c.deal(b, 0, 1)
		raw, k := d.Encode(), c.Coin(d)
		var signers types.Bitmap
		for i := range n/3 + 1 {
			signers = signers.With(types.OperatorIndex(i))
		}
		tosses := c.toss(types.Hash{1}, signers)
		name := func(what string) string { return what + "/n=" + big.NewInt(int64(n)).String() }
		b.Run(name("Deal"), func(b *testing.B) {
			for b.Loop() {
				c.deal(b, 0, 1)
			}
			b.ReportMetric(float64(len(raw)), "bytes")
		})
		b.Run(name("Verify"), func(b *testing.B) {
			for b.Loop() {
				d, err := c.Decode(raw)
				if err != nil || c.Verify(d) != nil {
					b.Fatal(err)
				}
			}
		})
		b.Run(name("Find"), func(b *testing.B) {
			for b.Loop() {
				if err := k.Check(types.Hash{1}, signers, tosses); err != nil {
					b.Fatal(err)
				}
				if _, err := k.Value(signers, tosses); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
