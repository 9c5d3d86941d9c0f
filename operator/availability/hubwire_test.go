package availability

import (
	"bytes"
	"testing"
)

func FuzzHubRequest(f *testing.F) {
	for _, kind := range []requestKind{kindShare, kindPayload, kindGroup, kindBlobGroup, kindBlobProof} {
		f.Add(hubRequest{request: request{Kind: kind}, Height: 1, Now: 2, Size: 3}.encode())
	}
	f.Fuzz(func(t *testing.T, raw []byte) {
		if q, err := decodeHubRequest(raw); err == nil && (len(raw) > MaxHubRequest || !bytes.Equal(q.encode(), raw)) {
			t.Errorf("a request of %d bytes is too long, or has a second encoding: %+v", len(raw), q)
		}
	})
}
