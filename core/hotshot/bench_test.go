package hotshot_test

import (
	"fmt"
	"testing"
)

// BenchmarkMachine measures the state machine without signatures, network or disk. One operation is one view on all n
// machines, including the encoding and decoding of messages.
func BenchmarkMachine(b *testing.B) {
	for _, n := range []int{4, 16, 64} {
		b.Run(fmt.Sprintf("n=%d", n), func(b *testing.B) {
			h := newCluster(b, n)
			h.silent = true
			h.start()
			h.runViews(3, 1)
			h.effects = 0
			b.ReportAllocs()
			b.ResetTimer()
			h.runViews(b.N, 1)
			b.ReportMetric(float64(h.effects)/b.Elapsed().Seconds(), "effects/s")
		})
	}
}
