package viahubs

import (
	"bytes"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

func FuzzLeafRequests(f *testing.F) {
	f.Add((&Submission{Txs: []payload.Transaction{{Namespace: 1, Data: []byte{2}}}, Unread: 3}).encode())
	f.Add((&query{true, 7, []types.Hash{{1}, {2}}}).encode())
	f.Fuzz(func(t *testing.T, raw []byte) {
		if s, err := decodeSubmission(raw); err == nil && !bytes.Equal(s.encode(), raw) {
			t.Errorf("a submission has a second encoding: %+v", s)
		}
		if q, err := decodeQuery(raw); err == nil && !bytes.Equal(q.encode(), raw) {
			t.Errorf("a query has a second encoding: %+v", q)
		}
	})
}

func FuzzLocations(f *testing.F) {
	const count = 3
	proof := savoiardi.RangeProof{Head: []byte{1}, Path: []types.Hash{{2}}}
	f.Add((&locations{1, 9, []types.Height{4, 0, 4}, []inclusion{{8, []int{0, 2}, proof}}}).encode())
	f.Fuzz(func(t *testing.T, raw []byte) {
		l, err := decodeLocations(raw, count)
		if err != nil {
			return
		}
		var proven []int
		for _, p := range l.proofs {
			if len(p.txs) == 0 || slices.Max(p.txs) >= count {
				t.Fatalf("a proof names the transactions %v of %d", p.txs, count)
			}
			proven = append(proven, p.txs...)
		}
		if slices.Sort(proven); len(slices.Compact(slices.Clone(proven))) < len(proven) {
			t.Errorf("a transaction is proven twice: %v", proven)
		}
	})
}
