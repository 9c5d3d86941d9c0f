package blob_test

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/testutil/blobtest"
)

const namespace = 7

var weights = []types.Weight{1, 1, 1, 1}

type chain struct {
	blob.Verifier
	t    testing.TB
	keys []*bls.SecretKey
}

func newChain(t testing.TB, n int, epochBlocks uint64) *chain {
	c, random := &chain{t: t}, rand.NewChaCha8([32]byte{})
	var members []committee.Member
	for i := range n {
		key, _ := bls.NewSecretKey(random)
		c.keys = append(c.keys, key)
		members = append(members, committee.Member{Operator: types.Address{byte(i)}, Key: key.Public(), Weight: 1})
	}
	com, err := committee.New(0, types.Hash{}, members)
	if err != nil {
		t.Fatal(err)
	}
	c.Params.EpochBlocks, c.Crypto = epochBlocks, verify.BLS{}
	c.Committee = func(e types.Epoch) (verify.Committee, error) { return com.WithEpoch(e, types.Hash{}), nil }
	return c
}

func (c *chain) receipt(from types.Height, id byte) blob.Receipt {
	return blob.Receipt{Epoch: c.Params.EpochOf(from), From: from, Namespace: namespace, Commitment: types.Hash{id},
		Size: 100, Count: 1}
}

func (c *chain) sign(r blob.Receipt) []byte { return blobtest.Sign(c.t, c.Separator, r, c.keys) }

func TestReferenceIsValidOnlyInItsWindowAndTwoEpochs(t *testing.T) {
	for epochBlocks, last := range map[uint64]types.Height{16: 48, 1000: 20 + blob.Window - 1} {
		c := newChain(t, 4, epochBlocks)
		tx := c.sign(c.receipt(20, 1))
		results := map[types.Height]error{19: blob.ErrInvalid, 20: nil, last: nil, last + 1: blob.ErrInvalid}
		for h, want := range results {
			if _, err := c.Verify(h, namespace, tx); !errors.Is(err, want) {
				t.Errorf("epochs of %d blocks, height %d: got %v, want %v", epochBlocks, h, err, want)
			}
		}
	}
}

func TestVerifyRejectsForgedReferences(t *testing.T) {
	c := newChain(t, 4, 16)
	r := c.receipt(20, 1)
	good, foreign, early := c.sign(r), r, r
	foreign.Namespace, early.Epoch = namespace+1, 0
	forged := map[string][]byte{
		"no quorum":       blobtest.Sign(t, c.Separator, r, []*bls.SecretKey{c.keys[0], c.keys[1], nil, nil}),
		"other chain":     blobtest.Sign(t, types.Hash{1}, r, c.keys),
		"other namespace": c.sign(foreign),
		"other epoch":     c.sign(early),
		"short":           good[:len(good)-1],
		"long":            append(bytes.Clone(good), 0),
		"padding":         append(bytes.Clone(good[:len(good)-1]), 1),
	}
	for name, tx := range forged {
		if _, err := c.Verify(25, namespace, tx); !errors.Is(err, blob.ErrInvalid) {
			t.Errorf("%s: got %v", name, err)
		}
	}
	for at := range 200 {
		tx := bytes.Clone(good)
		tx[at] ^= 2
		if _, err := c.Verify(25, namespace, tx); !errors.Is(err, blob.ErrInvalid) {
			t.Errorf("byte %d changed: got %v", at, err)
		}
	}
}

func TestReaderCountsEachReceiptOnceWhereverItStarts(t *testing.T) {
	c := newChain(t, 4, 16)
	a, b := c.sign(c.receipt(10, 1)), c.sign(c.receipt(10, 2))
	forged := blobtest.Sign(t, types.Hash{1}, c.receipt(10, 2), c.keys)
	blocks := map[types.Height][][]byte{
		9:  {a},
		10: {[]byte("plain"), a, a, forged, []byte(blob.Magic)},
		12: {c.sign(c.receipt(9, 1))}, // another author dispersed the same blob at the same time
		14: {c.sign(c.receipt(13, 1))},
		18: {a, b},
		19: {b},
	}
	want := map[types.Height][]int{10: {0, 1}, 14: {0}, 18: {1}}
	history := func(h types.Height) ([][]byte, error) { return blocks[h], nil }
	for start := types.Height(9); start < 20; start++ {
		var reader blob.Reader
		for h := start; h < 20; h++ {
			entries, err := reader.Read(&c.Verifier, h, namespace, blocks[h], history)
			var got []int
			for _, e := range entries {
				got = append(got, e.Index)
			}
			if err != nil || !slices.Equal(got, want[h]) {
				t.Errorf("start %d, height %d: got %v, %v, want %v", start, h, got, err, want[h])
			}
		}
	}
}

func TestReaderFailsInsteadOfDroppingReference(t *testing.T) {
	c, offline := newChain(t, 4, 16), errors.New("offline")
	txs, failure := [][]byte{c.sign(c.receipt(10, 1))}, offline
	history := func(types.Height) ([][]byte, error) { return nil, failure }
	noTable := c.Verifier
	noTable.Committee = func(types.Epoch) (verify.Committee, error) { return nil, offline }
	var reader blob.Reader
	for _, v := range []*blob.Verifier{&noTable, &c.Verifier} {
		if _, err := reader.Read(v, 12, namespace, txs, history); !errors.Is(err, offline) {
			t.Fatalf("got %v", err)
		}
	}
	failure = nil
	for range 2 {
		if entries, err := reader.Read(&c.Verifier, 12, namespace, txs, history); err != nil || len(entries) != 1 {
			t.Fatalf("the retry returned %d entries and %v", len(entries), err)
		}
	}
}

// No opening makes a good blob empty, or gives a badly encoded one any transactions.
func FuzzOpen(f *testing.F) {
	txs := [][]byte{[]byte("one"), []byte("two")}
	good, bad := blobtest.New(f, weights, blob.Receipt{}, txs...), blobtest.NewBad(f, weights, blob.Receipt{}, txs...)
	enc := blobtest.Encoder(f, weights)
	f.Add(good.Opening)
	f.Add(bad.Opening)
	f.Add([]byte{})
	f.Fuzz(func(t *testing.T, opening []byte) {
		got, err := blob.Open(enc, good.Receipt, opening)
		if (err == nil) != bytes.Equal(opening, good.Opening) ||
			err == nil && !slices.EqualFunc(got, txs, bytes.Equal) {
			t.Fatalf("good blob: %q, %v", got, err)
		}
		got, err = blob.Open(enc, bad.Receipt, opening)
		if got != nil || err != nil && bytes.Equal(opening, bad.Opening) {
			t.Fatalf("bad blob: %q, %v", got, err)
		}
	})
}

func FuzzDecode(f *testing.F) {
	c := newChain(f, 4, 16)
	f.Add(c.sign(c.receipt(1, 1))[:200], uint16(blob.ReferenceSize(4)-200))
	f.Fuzz(func(t *testing.T, head []byte, zeros uint16) {
		tx := slices.Concat(head, make([]byte, zeros))
		if ref, err := blob.Decode(tx); err == nil && !bytes.HasPrefix(ref.Encode(types.MaxOperators), tx) {
			t.Fatal("the encoding is not canonical")
		}
	})
}

func FuzzCount(f *testing.F) {
	f.Add([]byte{0, 0, 0, 1, 9, 0, 0, 0, 0})
	f.Add([]byte{0, 0, 0, 1, 9, 0})
	f.Fuzz(func(t *testing.T, data []byte) {
		if count, err := blob.Count(data); err == nil {
			if again, _ := blob.Pack(slices.Collect(payload.Transactions(data, count))); !bytes.Equal(again, data) {
				t.Fatal("Count accepted bytes that no reader would get")
			}
		}
	})
}

// One operation reads one MiB of references that each need a new aggregate key and a pairing.
func BenchmarkReaderOnForgedReferences(b *testing.B) {
	c := newChain(b, 64, 16)
	clear(c.keys[43:])
	tx := blobtest.Sign(b, types.Hash{1}, c.receipt(1, 1), c.keys)
	txs := slices.Repeat([][]byte{tx}, 1<<20/len(tx))
	for b.Loop() {
		if entries, err := new(blob.Reader).Read(&c.Verifier, 1, namespace, txs, nil); err != nil || len(entries) > 0 {
			b.Fatal(len(entries), err)
		}
	}
}
