package gather

import (
	"bytes"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

func FuzzEntries(f *testing.F) {
	const members = 100
	f.Add(encode([]entry{{signers: []types.OperatorIndex{1, 5}}, {signers: []types.OperatorIndex{7}}}))
	f.Fuzz(func(t *testing.T, raw []byte) {
		list, err := decode(raw, func(i types.OperatorIndex) bool { return i < members })
		if err == nil && !bytes.Equal(encode(list), raw) {
			t.Errorf("a response has a second encoding: %v", list)
		}
		var seen types.Bitmap
		for _, e := range list {
			for _, i := range e.signers {
				if i >= members || seen.Has(i) {
					t.Fatalf("signer %d is not allowed, or counts twice", i)
				}
				seen = seen.With(i)
			}
		}
	})
}
