package epochs

import (
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

func FuzzDecodeEpochRecord(f *testing.F) {
	o := epochRecord{table: types.Hash{1}, seed: types.Hash{2}, coinSeed: types.Hash{3}, l1: types.L1Ref{Number: 4,
		Hash: types.Hash{5}}}
	f.Add(o.encode())
	o.protocol, o.dialable, o.offline = types.ProtocolHubs, "\x07", "\x03"
	f.Add(o.encode())
	f.Fuzz(func(t *testing.T, b []byte) {
		if o, err := decodeEpochRecord(b); err == nil && string(o.encode()) != string(b) {
			t.Fatalf("two encodings of one opening: %x", b)
		}
	})
}
