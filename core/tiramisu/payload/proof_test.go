package payload

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"testing"

	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// namespaceFixture is a payload together with the header and table that a rollup sees.
type namespaceFixture struct {
	header  types.Header
	table   []types.Namespace
	code    savoiardi.Code
	roots   []types.Hash
	payload []byte
}

func newNamespaceFixture(t testing.TB, operators int, txs []Transaction) *namespaceFixture {
	t.Helper()
	weights := make([]types.Weight, operators)
	for i := range weights {
		weights[i] = types.Weight(i + 1)
	}
	params, err := savoiardi.NewParams(weights)
	if err != nil {
		t.Fatal(err)
	}
	b, table, err := Build(txs, 1<<22)
	if err != nil {
		t.Fatal(err)
	}
	w := &namespaceFixture{table: table, code: params.Code, payload: b,
		header: types.Header{Payload: savoiardi.EmptyCommitment}}
	if len(b) == 0 {
		return w
	}
	e, err := savoiardi.NewEncoder(params)
	if err != nil {
		t.Fatal(err)
	}
	claim, err := e.Encode(b, HashTable(table), params.KeepNone())
	if err != nil {
		t.Fatal(err)
	}
	w.roots, w.header.Payload, w.header.PayloadSize = e.ShardRoots(), claim.Commitment, claim.Size
	return w
}

func (n *namespaceFixture) prove(t testing.TB, id types.NamespaceID) *Proof {
	t.Helper()
	p, err := Prove(n.payload, n.table, n.code, n.roots, id)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestProveCoversPresentAndAbsentNamespaces(t *testing.T) {
	rng := rand.New(rand.NewPCG(2, 2))
	for _, operators := range []int{1, 4, 50} {
		for _, n := range []int{1, 30, 2000} {
			w := newNamespaceFixture(t, operators, randomTransactions(rng, n, 20))
			for id := range types.NamespaceID(22) {
				id *= 1_000_000_007
				proof, err := DecodeProof(EncodeProof(w.prove(t, id)))
				if err != nil {
					t.Fatal(err)
				}
				got, err := Verify(&w.header, w.table, w.code, id, proof)
				if err != nil {
					t.Fatalf("%d operators, %d transactions, namespace %d: %v", operators, n, id, err)
				}
				start, end, ok := Find(w.table, id)
				if ok != proof.Present || !bytes.Equal(got, w.payload[start:end]) {
					t.Fatalf("namespace %d: %d bytes, want %d", id, len(got), end-start)
				}
				if extra := len(EncodeProof(proof)) - len(got); extra > 2*savoiardi.ChunkSize+1024 {
					t.Errorf("a proof takes %d bytes beside the namespace", extra)
				}
			}
		}
	}
}

func TestEmptyPayloadHasNoNamespace(t *testing.T) {
	w := newNamespaceFixture(t, 4, nil)
	if got, err := Verify(&w.header, w.table, w.code, 7, w.prove(t, 7)); err != nil || got != nil {
		t.Errorf("%d bytes, %v", len(got), err)
	}
	if _, err := Verify(&w.header, w.table, w.code, 7, &Proof{Present: true}); !errors.Is(err, savoiardi.ErrProof) {
		t.Errorf("a namespace in the empty payload: %v", err)
	}
}

// A proof must not omit or add data, and is only valid for one namespace in one block.
func TestVerifyRejectsForgedNamespaceProofs(t *testing.T) {
	txs := []Transaction{{10, []byte("ten")}, {10, []byte("ten again")}, {20, bytes.Repeat([]byte("x"), 3000)},
		{30, []byte("thirty")}}
	w := newNamespaceFixture(t, 4, txs)
	good, absent := w.prove(t, 20), w.prove(t, 25)
	other := newNamespaceFixture(t, 4, append(txs, Transaction{25, []byte("late")}))
	change := func(f func(*Proof)) *Proof {
		p := *good
		p.Data = bytes.Clone(good.Data)
		f(&p)
		return &p
	}
	renamed := append([]types.Namespace(nil), w.table...)
	renamed[1].ID = 25
	oversize := w.header
	oversize.PayloadSize = savoiardi.MaxPayload + 1
	for name, c := range map[string]struct {
		header *types.Header
		table  []types.Namespace
		id     types.NamespaceID
		proof  *Proof
		want   error
	}{
		"wrong byte": {&w.header, w.table, 20, change(func(p *Proof) { p.Data[4] ^= 1 }),
			savoiardi.ErrProof},
		"cut short": {&w.header, w.table, 20, change(func(p *Proof) { p.Data = p.Data[:9] }),
			savoiardi.ErrLength},
		"said to be absent":     {&w.header, w.table, 20, absent, savoiardi.ErrProof},
		"said to be present":    {&w.header, w.table, 25, good, savoiardi.ErrProof},
		"of another namespace":  {&w.header, w.table, 10, good, savoiardi.ErrLength},
		"another block's table": {&w.header, other.table, 20, good, ErrTable},
		"row left out": {&w.header, append(append([]types.Namespace(nil), w.table[0]), w.table[2:]...), 20,
			absent, savoiardi.ErrProof},
		"row renamed":         {&w.header, renamed, 25, good, savoiardi.ErrProof},
		"absent, other root":  {&w.header, w.table, 25, &Proof{Root: types.Hash{1}}, savoiardi.ErrProof},
		"absent, other block": {&other.header, other.table, 26, absent, savoiardi.ErrProof},
		"absent, row left out": {&w.header, append(append([]types.Namespace(nil), w.table[0]), w.table[2:]...), 25,
			absent, savoiardi.ErrProof},
		"oversize": {&oversize, w.table, 20, good, savoiardi.ErrOversize},
	} {
		if _, err := Verify(c.header, c.table, w.code, c.id, c.proof); !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %v", name, err, c.want)
		}
	}
	if _, err := Verify(&w.header, w.table, savoiardi.Code{K: w.code.K, N: w.code.N + 1}, 25, absent); !errors.Is(err,
		savoiardi.ErrProof) {
		t.Errorf("another code: %v", err)
	}
	if _, err := Verify(&w.header, w.table, w.code, 20, good); err != nil {
		t.Errorf("the good proof: %v", err)
	}
}

func FuzzProof(f *testing.F) {
	w := newNamespaceFixture(f, 4, []Transaction{{10, []byte("ten")}, {20, bytes.Repeat([]byte("x"), 3000)},
		{30, []byte("thirty")}})
	for _, id := range []types.NamespaceID{10, 20, 25, 30} {
		f.Add(uint64(id), EncodeProof(w.prove(f, id)))
	}
	f.Fuzz(func(t *testing.T, id uint64, b []byte) {
		p, err := DecodeProof(b)
		if err != nil {
			return
		}
		if !bytes.Equal(EncodeProof(p), b) {
			t.Fatal("encode(decode(b)) is not b")
		}
		got, err := Verify(&w.header, w.table, w.code, types.NamespaceID(id), p)
		if err != nil {
			return
		}
		if start, end, _ := Find(w.table, types.NamespaceID(id)); !bytes.Equal(got, w.payload[start:end]) {
			t.Fatal("a wrong byte was accepted")
		}
	})
}
