package cases

import (
	"bytes"
	"errors"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

func FuzzRecord(f *testing.F) {
	f.Add((&record{add: &Case{ID: types.Hash{1}, Operator: types.Address{2}, Evidence: []byte{3}}}).encode())
	f.Add((&record{id: types.Hash{1}, mark: Mark{State: Final, Tx: types.Hash{4}, Block: 5, Detail: "x"}}).encode())
	f.Add((&record{id: types.Hash{1}, replacement: []byte{3}}).encode())
	f.Add((&record{id: types.Hash{1}, salt: &types.Hash{3}}).encode())
	f.Add(make([]byte, 20))
	f.Fuzz(func(t *testing.T, b []byte) {
		rec, n, err := split(b)
		if err != nil {
			if !errors.Is(err, errTorn) && !errors.Is(err, ErrDamaged) && !errors.Is(err, ErrNewer) {
				t.Fatalf("refused without a reason: %v", err)
			}
			return
		}
		if rec != nil && !bytes.Equal(rec.encode(), b[:n]) {
			t.Fatal("two encodings of one record")
		}
	})
}
