package enroll_test

import (
	"testing"

	"github.com/espresso-avs/espresso/avs/enroll"
)

// BenchmarkRegistration measures the registration of one operator on a chain that mines instantly, and the gas of each
// step.
func BenchmarkRegistration(b *testing.B) {
	w := newTestChain(b)
	gas, n := make(map[enroll.Kind]uint64), 0
	for b.Loop() {
		if n++; n > 200 {
			b.Fatal("more operators than the set and the funded accounts hold: use a shorter -benchtime")
		}
		b.StopTimer()
		w.mint(b, n, stake)
		b.StartTimer()
		for _, s := range w.run(b, w.config(b, n)) {
			gas[s.Kind] += s.GasUsed
		}
	}
	var all uint64
	for kind, sum := range gas {
		b.ReportMetric(float64(sum)/float64(n), "gas/"+string(kind))
		all += sum
	}
	b.ReportMetric(float64(all)/float64(n), "gas/op")
}
