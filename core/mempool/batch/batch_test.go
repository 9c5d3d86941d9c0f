package batch

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

func tx(ns types.NamespaceID, data string) payload.Transaction {
	return payload.Transaction{Namespace: ns, Data: []byte(data)}
}

func newBatch(t testing.TB, a Author, seq uint64, txs ...payload.Transaction) *Batch {
	t.Helper()
	b, err := Make(a, seq, txs)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestBatchEncodingRoundTrips(t *testing.T) {
	b := newBatch(t, Author{3, 2}, 9, tx(7, "x"), tx(1, "a"), tx(7, ""), tx(1, "b"))
	got, err := Decode(b.Encode())
	if err != nil || got.Author != b.Author || got.Seq != 9 || !bytes.Equal(got.Encode(), b.Encode()) ||
		len(got.Transactions()) != 4 {
		t.Fatalf("%+v, %v", got, err)
	}
	for i, want := range []payload.Transaction{tx(1, "a"), tx(1, "b"), tx(7, "x"), tx(7, "")} {
		if have := got.Transactions()[i]; have.Namespace != want.Namespace || !bytes.Equal(have.Data, want.Data) ||
			got.Hashes()[i] != want.Hash() {
			t.Errorf("transaction %d: %+v", i, have)
		}
	}
	// A digest must differ from every payload commitment, whose preimage starts with 0x02.
	if b.Digest() == newBatch(t, Author{3, 2}, 10, tx(7, "x")).Digest() || digestPrefix[0] <= 0x03 {
		t.Error("digests collide")
	}
}

// Unlike a payload, a batch must not contain bytes that do not parse as transactions.
func TestDecodeRejectsUnparsedBytes(t *testing.T) {
	good := newBatch(t, Author{}, 0, tx(1, "aa"), tx(1, "bb"), tx(2, "cc")).Encode()
	row := func(i int) int { return head + i*rowBytes }
	for name, spoil := range map[string]func(b []byte) []byte{
		"version":      func(b []byte) []byte { b[0] = hashesVersion + 1; return b },
		"cut":          func(b []byte) []byte { return b[:len(b)-1] },
		"longer":       func(b []byte) []byte { return append(b, 0) },
		"count":        func(b []byte) []byte { b[row(0)+15]--; return b },
		"order":        func(b []byte) []byte { binary.BigEndian.PutUint64(b[row(0):], 9); return b },
		"prefix":       func(b []byte) []byte { b[row(2)+3]++; return b },
		"a bad prefix": func(b []byte) []byte { b[row(2)] = 0xFF; return b },
		"twice":        func(b []byte) []byte { copy(b[row(2)+10:], "aa"); return b },
		"many rows":    func(b []byte) []byte { binary.BigEndian.PutUint32(b[head-4:], 1<<31); return b },
		"nothing":      func([]byte) []byte { return nil },
		"no rows":      func(b []byte) []byte { binary.BigEndian.PutUint32(b[head-4:], 0); return b[:head] },
	} {
		if b, err := Decode(spoil(bytes.Clone(good))); !errors.Is(err, ErrBatch) {
			t.Errorf("%s: %+v, %v", name, b, err)
		}
	}
	if _, err := Make(Author{}, 0, []payload.Transaction{tx(1, string(make([]byte, MaxBytes)))}); !errors.Is(err,
		payload.ErrOversize) {
		t.Errorf("too large: %v", err)
	}
	many := make([]payload.Transaction, MaxTxs+1)
	for i := range many {
		many[i] = payload.Transaction{Namespace: 1, Data: binary.BigEndian.AppendUint32(nil, uint32(i))}
	}
	if _, err := Make(Author{}, 0, many); !errors.Is(err, ErrBatch) {
		t.Errorf("too many: %v", err)
	}
}

// A proposal's references to batches must resolve to exactly the payload that a leader would build from the same
// transactions, so that namespace proofs work unchanged.
func TestMergeMatchesBuiltPayload(t *testing.T) {
	a := newBatch(t, Author{0, 1}, 0, tx(5, "a5"), tx(1, "a1"), tx(9, "a9"))
	b := newBatch(t, Author{0, 2}, 0, tx(1, "b1"), tx(5, "a5"), tx(5, "b5"))
	// Transaction a5 is in both batches.
	refs := []Ref{{Digest: a.Digest()}, {Digest: b.Digest(), Skip: types.NewBitmap(1)}}
	data, table, txs, err := Merge(refs, []*Batch{a, b}, 1<<20)
	if err != nil {
		t.Fatal(err)
	}
	want, wantTable, err := payload.Build([]payload.Transaction{tx(1, "a1"), tx(1, "b1"), tx(5, "a5"), tx(5, "b5"),
		tx(9, "a9")}, 1<<20)
	if err != nil || !bytes.Equal(data, want) || len(table) != len(wantTable) ||
		payload.HashTable(table) != payload.HashTable(wantTable) || len(txs) != 5 {
		t.Errorf("%q, %+v, %v", data, table, err)
	}
	for name, bad := range map[string]func() error{
		"above the limit": func() error { _, _, _, err := Merge(refs, []*Batch{a, b}, len(data)-1); return err },
		"no references":   func() error { _, _, _, err := Merge(nil, nil, 1<<20); return err },
		"a batch short":   func() error { _, _, _, err := Merge(refs, []*Batch{a}, 1<<20); return err },
		"a place too far": func() error {
			_, _, _, err := Merge([]Ref{{Skip: types.NewBitmap(3)}}, []*Batch{a}, 1<<20)
			return err
		},
	} {
		if err := bad(); !errors.Is(err, ErrRefs) {
			t.Errorf("%s: %v", name, err)
		}
	}
	if data, _, _, err := Merge([]Ref{{Skip: types.NewBitmap(0, 1, 2)}}, []*Batch{a}, 1<<20); err != nil ||
		len(data) != 0 {
		t.Errorf("a batch of which everything is skipped: %q, %v", data, err)
	}
}

// The byte ranges of batches that Pieces returns must reassemble into the payload, for any overlap between batches and
// any skipped transactions.
func TestPiecesReassemblePayload(t *testing.T) {
	rng := rand.New(rand.NewPCG(4, 2))
	for range 300 {
		refs, batches := make([]Ref, 1+rng.IntN(6)), []*Batch(nil)
		for i := range refs {
			txs := make([]payload.Transaction, 1+rng.IntN(20))
			for j := range txs {
				txs[j] = tx(types.NamespaceID(rng.IntN(5)), fmt.Sprintf("%d.%d%*s", i, j, rng.IntN(9), ""))
				if rng.IntN(3) == 0 {
					refs[i].Skip = refs[i].Skip.With(types.OperatorIndex(j))
				}
			}
			batches = append(batches, newBatch(t, Author{0, types.OperatorIndex(i)}, 0, txs...))
		}
		want := mergedAsBuilt(t, refs, batches)
		var got []byte
		for _, p := range Pieces(refs, batches) {
			got = append(got, batches[p.Batch].data[p.At:p.At+p.Size]...)
		}
		if !bytes.Equal(got, want) {
			t.Fatalf("pieces %q, payload %q", got, want)
		}
	}
}

// mergedAsBuilt returns the result of Merge, and checks that it equals a payload built from the same transactions.
func mergedAsBuilt(t *testing.T, refs []Ref, batches []*Batch) []byte {
	t.Helper()
	var taken []payload.Transaction
	for i, b := range batches {
		for j, tx := range b.txs {
			if !refs[i].Skip.Has(types.OperatorIndex(j)) {
				taken = append(taken, tx)
			}
		}
	}
	want, rows, err := payload.Build(taken, 1<<20)
	if err != nil {
		t.Fatal(err)
	}
	data, table, hashes, err := Merge(refs, batches, len(want))
	if err != nil || !bytes.Equal(data, want) || !slices.Equal(table, rows) ||
		!slices.Equal(hashes, payload.HashAll(want, rows)) {
		t.Fatalf("merged %q %v (%v), built %q %v", data, table, err, want, rows)
	}
	if _, _, _, err := Merge(refs, batches, len(want)-1); !errors.Is(err, ErrRefs) {
		t.Fatalf("a byte too many: %v", err)
	}
	return data
}

func TestBatchAllowsTransactionsWithSameTag(t *testing.T) {
	for _, first := range []byte{0, 1} { // Include the hash prefix 0, which tagSet stores separately.
		a, b := types.Hash{0: first, 31: 1}, types.Hash{0: first, 31: 2}
		if err := (&Batch{hashes: []types.Hash{a, {9}, b}}).distinct(); err != nil {
			t.Error(err)
		}
		if err := (&Batch{hashes: []types.Hash{a, {9}, a}}).distinct(); !errors.Is(err, ErrBatch) {
			t.Errorf("%s twice: %v", a, err)
		}
	}
}

func FuzzBatch(f *testing.F) {
	f.Add(newBatch(f, Author{1, 2}, 3, tx(1, "a"), tx(2, "")).Encode())
	f.Add([]byte{version})
	f.Fuzz(func(t *testing.T, raw []byte) {
		b, err := Decode(raw)
		if err != nil {
			return
		}
		if !bytes.Equal(b.Encode(), raw) {
			t.Fatal("decodes and encodes to something else")
		}
		again, err := Make(b.Author, b.Seq, b.Transactions())
		if err != nil || !bytes.Equal(again.Encode(), raw) {
			t.Fatalf("its transactions make another batch: %v", err)
		}
	})
}

func FuzzRefs(f *testing.F) {
	f.Add(EncodeRefs([]Ref{{Digest: types.Hash{1}}, {Digest: types.Hash{2}, Skip: types.NewBitmap(0, 9)}}))
	b := newBatch(f, Author{}, 0, tx(1, "a"), tx(1, "b"), tx(2, "c"))
	f.Fuzz(func(t *testing.T, raw []byte) {
		refs, err := DecodeRefs(raw)
		if err != nil {
			return
		}
		if !bytes.Equal(EncodeRefs(refs), raw) {
			t.Fatal("decodes and encodes to something else")
		}
		batches := make([]*Batch, len(refs))
		for i := range batches {
			batches[i] = b
		}
		if data, table, _, err := Merge(refs, batches, 1<<16); err == nil &&
			payload.CheckTable(table, uint64(len(data))) != nil {
			t.Fatal("references resolve into a table that voters refuse")
		}
	})
}

func FuzzNote(f *testing.F) {
	f.Add(Note{Tags: []Tag{1, 2}}.Encode())
	f.Add(Note{Refs: []Ref{{Digest: types.Hash{1}}}}.Encode())
	f.Fuzz(func(t *testing.T, raw []byte) {
		if n, err := DecodeNote(raw); err == nil && !bytes.Equal(n.Encode(), raw) {
			t.Fatal("decodes and encodes to something else")
		}
	})
}

func FuzzCertificate(f *testing.F) {
	f.Add(EncodeCertificate(&types.AvailabilityCert{Epoch: 1, Payload: types.Hash{2}, Signers: types.NewBitmap(0, 3),
		Sig: types.Signature{4}}))
	f.Fuzz(func(t *testing.T, raw []byte) {
		if c, err := DecodeCertificate(raw); err == nil && !bytes.Equal(EncodeCertificate(c), raw) {
			t.Fatal("decodes and encodes to something else")
		}
	})
}
