package altda

import (
	"bytes"
	"encoding/hex"
	"testing"
)

func FuzzParseCommitment(f *testing.F) {
	f.Add(commitment{namespace: 1, height: 2}.encode())
	f.Add(commitment{namespace: 1, height: 2, blob: true}.encode())
	f.Fuzz(func(t *testing.T, raw []byte) {
		if c, err := parseCommitment(hex.EncodeToString(raw)); err == nil && !bytes.Equal(c.encode(), raw) {
			t.Errorf("%x is encoded again as %x", raw, c.encode())
		}
	})
}
