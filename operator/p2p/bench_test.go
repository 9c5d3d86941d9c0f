package p2p_test

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// fan returns n nodes whose handlers count down a wait group.
func fan(b *testing.B, n int) ([]*replica, *sync.WaitGroup) {
	b.Helper()
	var pending sync.WaitGroup
	_, nodes := mesh(b, n, func(c *p2p.Config) {
		c.Limits.FrameRate, c.Limits.ByteRate = [3]int{1 << 30, 1 << 30}, [3]int{1 << 40, 1 << 40}
		c.Handler = func(_ context.Context, _ types.Address, _ p2p.Class, _ []byte) error {
			pending.Done()
			return nil
		}
	})
	return nodes, &pending
}

// BenchmarkFanOut measures the time until the last peer has received a leader's frame. All nodes run on one machine.
// See docs/internals/performance.md.
func BenchmarkFanOut(b *testing.B) {
	for _, c := range []struct{ size, peers int }{{200, 3}, {200, 9}, {32 << 10, 9}, {1 << 20, 9}} {
		b.Run(fmt.Sprintf("%dB-%dpeers", c.size, c.peers), func(b *testing.B) {
			nodes, pending := fan(b, c.peers+1)
			body := make([]byte, c.size)
			var took []time.Duration
			b.SetBytes(int64(c.size * c.peers))
			b.ReportAllocs()
			for b.Loop() {
				start := time.Now()
				pending.Add(c.peers)
				nodes[0].Broadcast(p2p.ClassBulk, body)
				pending.Wait()
				took = append(took, time.Since(start))
			}
			slices.Sort(took)
			b.ReportMetric(float64(took[len(took)/2].Microseconds()), "us-p50")
			b.ReportMetric(float64(took[len(took)*99/100].Microseconds()), "us-p99")
		})
	}
}
