package types_test

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

func TestHandOverEncodingRoundTrips(t *testing.T) {
	f := filler{rand.New(rand.NewPCG(11, 12))}
	for range 50 {
		m := &types.HandOverMsg{Into: 7, HandOver: *f.handOver()}
		b := types.EncodeHandOver(m)
		got, err := types.DecodeHandOver(b)
		if err != nil || !bytes.Equal(types.EncodeHandOver(got), b) {
			t.Fatalf("%+v came back as %+v, %v", m, got, err)
		}
		for at := range 2 { // Corrupt the version byte, then the kind byte.
			bad := bytes.Clone(b)
			bad[at]++
			if _, err := types.DecodeHandOver(bad); !errors.Is(err, types.ErrMalformed) {
				t.Errorf("byte %d is wrong: %v", at, err)
			}
		}
		if _, err := types.DecodeHandOver(b[:len(b)-1]); !errors.Is(err, types.ErrMalformed) {
			t.Errorf("cut off: %v", err)
		}
	}
}
