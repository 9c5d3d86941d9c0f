package availability

import (
	"fmt"
	"testing"

	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// benchCode runs a benchmark for several committee sizes with equal weights, and payloads of 1, 5, 16 and 64 MB.
func benchCode(b *testing.B, run func(b *testing.B, l *Layer, enc *savoiardi.Encoder, payload []byte)) {
	for _, n := range []int{16, 64, 256} {
		for _, mb := range []int{1, 5, 16, 64} {
			params, err := savoiardi.NewParams(equal(n))
			if err != nil {
				b.Fatal(err)
			}
			b.Run(fmt.Sprintf("N=%d/%dMB", params.N, mb), func(b *testing.B) {
				l, err := New(Config{}, newMemory(), nil)
				if err != nil {
					b.Fatal(err)
				}
				enc, err := savoiardi.NewEncoder(params, savoiardi.WithGoroutines(2))
				if err != nil {
					b.Fatal(err)
				}
				payload := make([]byte, mb*1_000_000)
				for i := range payload {
					payload[i] = byte(i*7 + i>>9)
				}
				b.SetBytes(int64(len(payload)))
				run(b, l, enc, payload)
			})
		}
	}
}

// BenchmarkEncodeAllCores encodes, hashes and commits to a payload on all cores, retaining all shards.
func BenchmarkEncodeAllCores(b *testing.B) {
	benchCode(b, func(b *testing.B, l *Layer, enc *savoiardi.Encoder, payload []byte) {
		for b.Loop() {
			if _, err := l.encode(b.Context(), enc, payload, types.Hash{}, enc.Params().KeepAll(), nil); err != nil {
				b.Fatal(err)
			}
		}
	})
}

// BenchmarkRecoverAllCores decodes a payload from verified parity shards, re-encodes it and compares, on all cores.
func BenchmarkRecoverAllCores(b *testing.B) {
	benchCode(b, func(b *testing.B, l *Layer, enc *savoiardi.Encoder, payload []byte) {
		params := enc.Params()
		claim, err := l.encode(b.Context(), enc, payload, types.Hash{}, params.KeepAll(), nil)
		if err != nil {
			b.Fatal(err)
		}
		r, err := savoiardi.NewRecovery(params, claim)
		if err != nil {
			b.Fatal(err)
		}
		e := &epoch{params: params}
		for i := params.Operators() - 1; !r.Ready(); i-- {
			raw, err := enc.AppendShare(nil, types.OperatorIndex(i))
			if err != nil {
				b.Fatal(err)
			}
			piece, err := l.verifyShare(b.Context(), e, claim, types.OperatorIndex(i), raw)
			if err != nil {
				b.Fatal(err)
			}
			if err := r.Add(piece); err != nil {
				b.Fatal(err)
			}
		}
		for b.Loop() {
			got, err := l.decode(b.Context(), enc, r)
			if err != nil {
				b.Fatal(err)
			}
			again, err := l.encode(b.Context(), enc, got, claim.Table, params.KeepNone(), r)
			if err != nil {
				b.Fatal(err)
			}
			if err := claim.Matches(again); err != nil {
				b.Fatal(err)
			}
		}
	})
}
