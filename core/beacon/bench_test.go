package beacon

import (
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// BenchmarkSquaring measures one squaring, the unit of delay.
func BenchmarkSquaring(b *testing.B) {
	e := start(b, types.Hash{1}, MaxDelay)
	b.ResetTimer()
	if e = e.Advance(Squarings(b.N)); e.Done() != Squarings(b.N) {
		b.Fatal("not advanced")
	}
}

// BenchmarkProof measures the proof for 2^17 squarings, in total and per squaring.
func BenchmarkProof(b *testing.B) {
	const delay = 1 << 17
	e := start(b, types.Hash{1}, delay).Advance(delay)
	for b.Loop() {
		if !run(e, MaxDelay).Finished() {
			b.Fatal("not finished")
		}
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/delay, "ns/squaring")
}

// BenchmarkVerify uses a different statement each time, because the time to find the challenge varies.
func BenchmarkVerify(b *testing.B) {
	const statements = 32
	var inputs [statements]types.Hash
	var results [statements]Result
	for i := range inputs {
		inputs[i] = types.Keccak([]byte{byte(i)})
		results[i] = evaluate(b, inputs[i], 1000)
	}
	i := 0
	for b.Loop() {
		if err := Verify(inputs[i%statements], 1000, results[i%statements]); err != nil {
			b.Fatal(err)
		}
		i++
	}
}
