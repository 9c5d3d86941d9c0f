package availability

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"testing"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// This checks claim 3 in docs/internals/tiramisu.md for voters: any corrupted share, table, size or commitment is
// rejected with the matching reason.
func TestClaim3CorruptionIsRejectedWithItsReason(t *testing.T) {
	w := newCluster(t, 3, 4, 5, 6)
	b, d, _ := w.propose(0, 20_000)
	share := d.Share(2)
	cases := map[string]struct {
		reason Reason
		change func(*types.Block, []byte) []byte
	}{
		"shard":      {BadProof, func(_ *types.Block, s []byte) []byte { s[100] ^= 1; return s }},
		"proof":      {BadProof, func(_ *types.Block, s []byte) []byte { s[len(s)-1] ^= 1; return s }},
		"version":    {Malformed, func(_ *types.Block, s []byte) []byte { s[0]++; return s }},
		"index":      {WrongIndex, func(_ *types.Block, s []byte) []byte { s[4]++; return s }},
		"another's":  {WrongIndex, func(*types.Block, []byte) []byte { return d.Share(1) }},
		"cut":        {WrongLength, func(_ *types.Block, s []byte) []byte { return s[:len(s)-1] }},
		"longer":     {WrongLength, func(_ *types.Block, s []byte) []byte { return append(s, 0) }},
		"nothing":    {WrongLength, func(*types.Block, []byte) []byte { return []byte{} }},
		"commitment": {BadProof, func(b *types.Block, s []byte) []byte { b.Header.Payload[5] ^= 1; return s }},
		"size":       {BadTable, func(b *types.Block, s []byte) []byte { b.Header.PayloadSize++; return s }},
		"oversize":   {Oversize, func(b *types.Block, s []byte) []byte { b.Header.PayloadSize = 1 << 40; return s }},
		"emptied":    {BadClaim, func(b *types.Block, s []byte) []byte { b.Header.PayloadSize = 0; return s }},
		"empty hash": {BadClaim, func(b *types.Block, s []byte) []byte {
			b.Header.Payload = savoiardi.EmptyCommitment
			return s
		}},
		"table id": {BadProof, func(b *types.Block, s []byte) []byte {
			b.Namespaces[len(b.Namespaces)-1].ID += 7
			return s
		}},
		"table end": {BadTable, func(b *types.Block, s []byte) []byte {
			b.Namespaces[len(b.Namespaces)-1].End--
			return s
		}},
		"count": {BadTable, func(b *types.Block, s []byte) []byte { b.Namespaces[0].Count = 1 << 30; return s }},
	}
	for name, c := range cases {
		bad := *b
		bad.Namespaces = append([]types.Namespace(nil), b.Namespaces...)
		err := w.layers[2].Accept(t.Context(), &bad, c.change(&bad, bytes.Clone(share)))
		wantReason(t, name, err, c.reason)
	}
	if len(w.stores[2].shares) != 0 {
		t.Error("a corrupted share was stored")
	}
	if err := w.layers[2].Accept(t.Context(), b, share); err != nil {
		t.Errorf("the good one: %v", err)
	}
}

// This checks claim 3 for rollups: changing any byte of a namespace proof, its table or the header invalidates it. A
// proof can neither add a namespace nor hide one.
func TestClaim3NoNamespaceIsForged(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 3))
	w := newCluster(t, 3, 4, 5, 6)
	b, d, data := w.propose(0, 30_000)
	w.accept(b, d)
	params, err := savoiardi.NewParams(w.weights)
	if err != nil {
		t.Fatal(err)
	}
	for id := range types.NamespaceID(7) {
		proof, table, err := w.layers[1].Namespace(t.Context(), b, id)
		if err != nil {
			t.Fatal(err)
		}
		start, end, there := payload.Find(table, id)
		raw := payload.EncodeProof(proof)
		if got, err := payload.Verify(&b.Header, table, params.Code, id, proof); err != nil || there != (got != nil) ||
			!bytes.Equal(got, data[start:end]) {
			t.Fatalf("namespace %d: %v", id, err)
		}
		for range 300 {
			bad := bytes.Clone(raw)
			bad[rng.IntN(len(bad))] ^= 1 << rng.IntN(8)
			if p, err := payload.DecodeProof(bad); err == nil {
				if _, err := payload.Verify(&b.Header, table, params.Code, id, p); err == nil {
					t.Fatalf("namespace %d: a changed proof is accepted", id)
				}
			}
		}
		for row := range table {
			bad := append([]types.Namespace(nil), table...)
			bad[row].ID++
			if _, err := payload.Verify(&b.Header, bad, params.Code, id, proof); err == nil {
				t.Errorf("namespace %d: accepted under another table", id)
			}
		}
		if there {
			hidden := &payload.Proof{Root: types.Hash{1}}
			if _, err := payload.Verify(&b.Header, table, params.Code, id, hidden); !errors.Is(err,
				savoiardi.ErrProof) {
				t.Errorf("namespace %d is hidden: %v", id, err)
			}
			if _, err := payload.Verify(&b.Header, table, params.Code, id+100, proof); err == nil {
				t.Errorf("namespace %d passes for another", id)
			}
		}
	}
}
