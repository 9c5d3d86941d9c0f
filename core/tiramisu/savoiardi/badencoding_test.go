package savoiardi

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// prove builds a bad-encoding proof from the shares of the given operators, which can be in any order.
func (d *dispersed) prove(t testing.TB, operators []int) []byte {
	t.Helper()
	var shares [][]byte
	for _, i := range operators {
		shares = append(shares, d.shares[i])
	}
	proof, err := d.p.ProveBadEncoding(d.e, d.claim, shares)
	if err != nil {
		t.Fatal(err)
	}
	return proof
}

func TestBadEncodingIsProven(t *testing.T) {
	rng := rand.New(rand.NewPCG(12, 12))
	for _, n := range []int{4, 7, 49} {
		k := mustParams(t, ones(n)).K
		for name, c := range map[string]struct {
			form   byte
			change func([][]byte)
		}{
			"garbage parity":   {formColumn, func(s [][]byte) { copy(s[len(s)-1], randomPayload(rng, len(s[0]))) }},
			"one data bit":     {formColumn, func(s [][]byte) { s[0][5] ^= 4 }},
			"last column":      {formColumn, func(s [][]byte) { s[len(s)-1][len(s[0])-1] ^= 1 }},
			"shards swapped":   {formColumn, func(s [][]byte) { s[0], s[1] = s[1], s[0] }},
			"padding not zero": {0, func(s [][]byte) { s[k-1][len(s[0])-1] ^= 1 }},
		} {
			d := garble(t, ones(n), randomPayload(rng, 40_001), c.change)
			proof := d.prove(t, rng.Perm(n))
			if err := d.p.VerifyBadEncoding(d.e, d.claim, proof); err != nil {
				t.Fatalf("n = %d, %s: %v", n, name, err)
			}
			if c.form != 0 && proof[1] != c.form {
				t.Errorf("n = %d, %s: proof of form %d", n, name, proof[1])
			}
			if c.form == formColumn && len(proof) > (k+1)*(2*ChunkSize)+d.p.N*64 {
				t.Errorf("n = %d, %s: %d bytes", n, name, len(proof))
			}
			// Use only slightly more than the k shards that decoding needs.
			few := d.prove(t, []int{n - 1, n - 2, n - 3, n - 4, n - 5, n - 6, n - 7}[:min(7, n/3+1)])
			if n < 20 {
				if err := d.p.VerifyBadEncoding(d.e, d.claim, few); err != nil {
					t.Errorf("n = %d, %s, from few: %v", n, name, err)
				}
			}
			for range 20 { // Changing any byte must invalidate the proof.
				bad := bytes.Clone(proof)
				bad[rng.IntN(len(bad))] ^= 1 << rng.IntN(8)
				if err := d.p.VerifyBadEncoding(d.e, d.claim, bad); err == nil {
					t.Fatalf("n = %d, %s: a changed proof holds", n, name)
				}
			}
		}
	}
}

// overlong disperses a valid encoding of one byte more than the declared size, so that only the padding is wrong.
func overlong(t *testing.T, weights []types.Weight, size int) *dispersed {
	t.Helper()
	d := disperse(t, weights, append(counting(size), 9))
	if d.p.ShardSize(uint64(size)) != d.p.ShardSize(uint64(size+1)) {
		t.Fatal("the sizes have other shards")
	}
	d.claim.Size, d.claim.Table = uint64(size), disperse(t, weights, counting(size)).claim.Table
	root, err := ShardTreeRoot(d.p.Code, d.roots)
	if err != nil {
		t.Fatal(err)
	}
	d.claim.Commitment = Commit(d.p.Code, d.claim.Size, d.claim.Table, root)
	return d
}

// If only the padding is wrong, the shards are consistent at every offset, so the proof must consist of complete
// shares.
func TestWrongPaddingIsProvenByShares(t *testing.T) {
	d, bad := disperse(t, ones(7), counting(4001)), overlong(t, ones(7), 4001)
	proof := bad.prove(t, []int{0, 1, 2, 3, 4, 5, 6})
	if proof[1] != formShares {
		t.Errorf("form %d", proof[1])
	}
	if err := bad.p.VerifyBadEncoding(bad.e, bad.claim, proof); err != nil {
		t.Error(err)
	}
	if err := d.p.VerifyBadEncoding(d.e, d.claim, proof); !errors.Is(err, ErrProof) {
		t.Errorf("under another claim: %v", err)
	}
}

func TestVerifyBadEncodingRejectsValidEncodings(t *testing.T) {
	d := disperse(t, ones(7), counting(40_000))
	proof := d.prove(t, []int{1, 2, 3, 4, 5})
	if err := d.p.VerifyBadEncoding(d.e, d.claim, proof); !errors.Is(err, ErrProof) {
		t.Errorf("shares of a codeword: %v", err)
	}
	held, err := d.p.sortShares(d.claim, d.shares)
	if err != nil {
		t.Fatal(err)
	}
	col := &column{chunk: 1, used: make([]bool, d.p.N)}
	for s := range d.p.K + 1 {
		col.used[s] = true
	}
	w := types.Writer{}
	w.U8(Version)
	w.U8(formColumn)
	d.p.writeColumn(&w, d.claim, held, col)
	if err := d.p.VerifyBadEncoding(d.e, d.claim, w.Bytes()); !errors.Is(err, ErrProof) {
		t.Errorf("a column of a codeword: %v", err)
	}
	for name, bad := range map[string][]byte{"nothing": nil, "version": {9, 1}, "form": {Version, 7, 0, 0, 0, 0},
		"no shares": {Version, formShares, 0, 0, 0, 0}} {
		if err := d.p.VerifyBadEncoding(d.e, d.claim, bad); err == nil {
			t.Errorf("%s is a proof", name)
		}
	}
}

func FuzzBadEncoding(f *testing.F) {
	good := disperse(f, ones(4), counting(3000))
	f.Add(good.prove(f, []int{0, 1, 2}))
	bad := garble(f, ones(4), counting(3000), func(s [][]byte) { s[20][3] ^= 1 })
	f.Add(bad.prove(f, []int{0, 1, 2, 3}))
	f.Fuzz(func(t *testing.T, b []byte) {
		if good.p.VerifyBadEncoding(good.e, good.claim, b) == nil {
			t.Fatal("a codeword was proven bad")
		}
	})
}
