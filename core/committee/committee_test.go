package committee_test

import (
	"errors"
	"math"
	"math/rand/v2"
	"testing"

	"github.com/espresso-avs/espresso/core/beacon"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

func members(t testing.TB, weights ...types.Weight) ([]committee.Member, []*bls.SecretKey) {
	t.Helper()
	var rows []committee.Member
	var keys []*bls.SecretKey
	for i, w := range weights {
		k, err := bls.NewSecretKey(rand.NewChaCha8([32]byte{byte(i), byte(i >> 8)}))
		if err != nil {
			t.Fatal(err)
		}
		keys = append(keys, k)
		rows = append(rows, committee.Member{Operator: types.Address{byte(i), byte(i >> 8), 1}, Key: k.Public(),
			Weight: w})
	}
	return rows, keys
}

func table(t testing.TB, weights ...types.Weight) (*committee.Committee, []*bls.SecretKey) {
	t.Helper()
	rows, keys := members(t, weights...)
	c, err := committee.New(3, types.Hash{7}, rows)
	if err != nil {
		t.Fatal(err)
	}
	return c, keys
}

func TestNewRejectsInvalidTables(t *testing.T) {
	rows, _ := members(t, 5, 6, 7)
	change := func(f func([]committee.Member)) []committee.Member {
		c := append([]committee.Member(nil), rows...)
		f(c)
		return c
	}
	for name, bad := range map[string][]committee.Member{
		"empty":          nil,
		"zero weight":    change(func(m []committee.Member) { m[1].Weight = 0 }),
		"operator twice": change(func(m []committee.Member) { m[1].Operator = m[0].Operator }),
		"key twice":      change(func(m []committee.Member) { m[1].Key = m[0].Key }),
		"overflow":       change(func(m []committee.Member) { m[1].Weight = math.MaxUint64 / 4 }),
		"no key":         change(func(m []committee.Member) { m[1].Key = nil }),
	} {
		if _, err := committee.New(0, types.Hash{}, bad); !errors.Is(err, committee.ErrTable) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// Any two quorums overlap in more than one third of the stake, and the stake outside a quorum is always below
// Committee.Blocking.
func TestThresholdsIntersect(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	rows, _ := members(t, 1, 1, 1, 1)
	for range 10_000 {
		for i := range rows {
			rows[i].Weight = types.Weight(1 + r.Uint64N(1<<uint(1+r.IntN(60))))
		}
		c, err := committee.New(0, types.Hash{}, rows)
		if err != nil {
			t.Fatal(err)
		}
		if common := 2*c.Quorum() - c.Total(); common < c.Blocking() {
			t.Fatalf("W=%d: quorums share only %d, blocking %d", c.Total(), common, c.Blocking())
		}
		if c.Total()-c.Quorum() >= c.Blocking() {
			t.Fatalf("W=%d: the complement of a quorum blocks", c.Total())
		}
	}
}

func TestWeightCountsEachSignerOnce(t *testing.T) {
	c, _ := table(t, 5, 6, 7)
	b := types.NewBitmap(2, 2, 0)
	if w, err := c.Weight(b); err != nil || w != 12 {
		t.Fatalf("weight %d, %v", w, err)
	}
	if _, err := c.Weight(types.NewBitmap(3)); !errors.Is(err, committee.ErrSigners) {
		t.Fatalf("outsider: %v", err)
	}
}

func TestAggregatesVerifyForEverySetOfSigners(t *testing.T) {
	c, keys := table(t, 1, 1, 1, 1, 1)
	d := types.Keccak([]byte("digest"))
	for set := 1; set < 1<<5; set++ {
		var signers types.Bitmap
		var sigs []types.Signature
		for i, k := range keys {
			if set>>i&1 == 1 {
				signers, sigs = signers.With(types.OperatorIndex(i)), append(sigs, k.Sign(d))
			}
		}
		sum, err := bls.Aggregate(sigs)
		if err != nil {
			t.Fatal(err)
		}
		if err := c.VerifyAggregate(signers, d, sum); err != nil {
			t.Fatalf("set %b: %v", set, err)
		}
		other := types.Bitmap{byte(set%31 + 1)}
		if err := c.VerifyAggregate(other, d, sum); !errors.Is(err, bls.ErrSignature) {
			t.Fatalf("set %b passed for %b: %v", set, other[0], err)
		}
	}
}

// This is a chi-square test with 3 degrees of freedom. 16.27 is the critical value at the 0.1% level.
func TestLeadersAreDrawnByStake(t *testing.T) {
	c, _ := table(t, 1, 2, 3, 4)
	const draws, epochs = 1_000_000, 10
	var seen [4]float64
	for e := range types.Epoch(epochs) {
		of := c.WithEpoch(e, beacon.Seed(e, types.Keccak([]byte{byte(e)})))
		for v := range types.View(draws / epochs) {
			seen[of.Leader(types.Slot{Epoch: e, View: v})]++
		}
	}
	chi := 0.0
	for i, n := range seen {
		want := draws * float64(i+1) / 10
		chi += (n - want) * (n - want) / want
	}
	if chi > 16.27 {
		t.Fatalf("chi-square %.1f of %v", chi, seen)
	}
	if got := c.Leader(types.Slot{Epoch: 3, Era: 1, View: 1, Lane: 3}); got != 2 {
		t.Fatalf("lane 3 is led by %d", got)
	}
}

// The multiproof must give the same root as a separate path for each row.
func TestMultiProofReconstructsRoot(t *testing.T) {
	r := rand.New(rand.NewPCG(5, 5))
	for _, n := range []int{1, 2, 3, 5, 8, 13} {
		w := make([]types.Weight, n)
		for i := range w {
			w[i] = types.Weight(i + 1)
		}
		c, _ := table(t, w...)
		for range 40 {
			var rows []types.OperatorIndex
			for i := range n {
				if r.IntN(2) == 0 {
					rows = append(rows, types.OperatorIndex(i))
				}
			}
			if len(rows) == 0 {
				continue
			}
			if got := climb(c, rows, c.MultiProof(rows)); got != c.Root() {
				t.Fatalf("n=%d rows %v: root %s, want %s", n, rows, got, c.Root())
			}
		}
	}
}

func climb(c *committee.Committee, rows []types.OperatorIndex, proof []types.Hash) types.Hash {
	width := 1
	for width < c.N() {
		width *= 2
	}
	known := map[int]types.Hash{}
	for _, i := range rows {
		m := c.Member(i)
		known[int(i)] = types.LeafHash(committee.Leaf(i, &m))
	}
	for ; width > 1; width /= 2 {
		up := map[int]types.Hash{}
		for i := 0; i < width; i++ {
			node, ok := known[i]
			if !ok || up[i/2] != (types.Hash{}) {
				continue
			}
			sibling, have := known[i^1]
			if !have {
				sibling, proof = proof[0], proof[1:]
			}
			if i%2 == 0 {
				up[i/2] = types.NodeHash(node, sibling)
			} else {
				up[i/2] = types.NodeHash(sibling, node)
			}
		}
		known = up
	}
	if len(proof) != 0 {
		return types.Hash{}
	}
	return known[0]
}

// Frequently used signer sets and leader keys must stay cached, no matter how many other sets are requested.
func TestPreparedKeepsFrequentlyUsedKeys(t *testing.T) {
	weights := make([]types.Weight, 12)
	for i := range weights {
		weights[i] = 1
	}
	c, _ := table(t, weights...)
	key := func(signers types.Bitmap) *bls.PreparedKey {
		k, err := c.Prepared(signers)
		if err != nil {
			t.Fatal(err)
		}
		return k
	}
	leader, steady := types.NewBitmap(3), types.NewBitmap(0, 1, 2, 3, 4, 5, 6, 7)
	first, quorum := key(leader), key(steady)
	for passing := range 200 {
		var signers types.Bitmap
		for i := range types.OperatorIndex(len(weights)) {
			if (passing+5)>>i&1 == 1 {
				signers = signers.With(i)
			}
		}
		if signers.Count() > 1 {
			key(signers)
		}
		if key(steady) != quorum {
			t.Fatalf("the set in use was prepared again after %d others", passing)
		}
	}
	if key(leader) != first {
		t.Fatal("a leader's key was pushed out by sets")
	}
}

func BenchmarkVerifyCertificate(b *testing.B) {
	weights := make([]types.Weight, 100)
	for i := range weights {
		weights[i] = 1
	}
	c, keys := table(b, weights...)
	d := types.Keccak([]byte("digest"))
	sum := func(n int) (types.Bitmap, types.Signature) {
		var signers types.Bitmap
		var sigs []types.Signature
		for i := range n {
			signers, sigs = signers.With(types.OperatorIndex(i)), append(sigs, keys[i].Sign(d))
		}
		s, err := bls.Aggregate(sigs)
		if err != nil {
			b.Fatal(err)
		}
		return signers, s
	}
	for name, n := range map[string]int{"n=100/full": 100, "n=100/67": 67} {
		signers, s := sum(n)
		b.Run(name+"/cached", func(b *testing.B) {
			for b.Loop() {
				if err := c.VerifyAggregate(signers, d, s); err != nil {
					b.Fatal(err)
				}
			}
		})
		b.Run(name+"/fresh", func(b *testing.B) {
			for b.Loop() {
				key, _ := c.AggregateKey(signers)
				if err := bls.VerifyAggregate(&key, d, s); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
