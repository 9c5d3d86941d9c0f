package operator

import (
	"context"
	"encoding/binary"
	"fmt"
	"runtime/debug"
	"syscall"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
)

// saturated is a chain that never waits, with the store's memory as a node has it: no gathering pause, and always
// something to order.
func saturated(c *Config) {
	c.Storage = DefaultConfig().Storage
	c.Consensus.MinBlockInterval = 0
	c.Consensus.L1Delay = 2 * time.Second // two looks at L1 (passEpochs), or voters wait for their next
	c.Payload.MaxBytes = 4 << 20
}

// BenchmarkViews (docs/performance.md, "Consensus"): small blocks, real sockets, TLS, BLS and fsync, all replicas in
// one process. It reports views per second, the commit latency that the nodes themselves measure, from a proposer's
// timestamp to the decision, and how many times the processor time of a view is that of its signatures and pairings.
func BenchmarkViews(b *testing.B) {
	defer debug.SetGCPercent(debug.SetGCPercent(400)) // like a node's program (internal/app/daemon)
	for _, n := range []int{4, 7, 16} {
		b.Run(fmt.Sprintf("n=%d", n), func(b *testing.B) {
			w := newCluster(b, n, saturated)
			w.followLatest()
			w.passEpochs()
			w.quiet = true
			w.runAll()
			defer w.submitLoad(1, 16)()
			probe := newCryptoProbe(b, w)
			view := w.measure(b, 50, probe.sample)
			b.ReportMetric(float64(view)/float64(probe.mean()), "cpu/crypto")
		})
	}
}

// BenchmarkThroughput (docs/performance.md, "Consensus"): transactions of 512 bytes, as many as the chain takes.
func BenchmarkThroughput(b *testing.B) {
	for _, n := range []int{4, 16} {
		b.Run(fmt.Sprintf("n=%d", n), func(b *testing.B) {
			w := newCluster(b, n, saturated)
			w.followLatest()
			w.passEpochs()
			w.quiet = true
			w.runAll()
			stop := w.submitLoad(4096, 512)
			defer stop()
			w.measure(b, 5, func() time.Duration { return 0 })
		})
	}
}

// BenchmarkPayload (docs/performance.md, "Full blocks"): blocks of 5 MB, encoded, dispersed, decided, retrieved and
// indexed by every node. It reports payload bytes per second of the clock, and per second of one core's time, which all
// nodes together have: n machines of one core each carry n times that.
func BenchmarkPayload(b *testing.B) {
	const size, tx = 5_000_000, 248_000
	for _, n := range []int{4, 10} {
		b.Run(fmt.Sprintf("n=%d", n), func(b *testing.B) {
			w := newCluster(b, n, func(c *Config) {
				saturated(c)
				c.Payload.MaxBytes = size
			})
			w.quiet = true
			w.runAll()
			defer w.submitLoad(2*size/tx, tx)()
			w.measureBytes(b)
		})
	}
}

// measureBytes lets the chain run for b.N heights of node 0 after a few.
func (w *cluster) measureBytes(b *testing.B) {
	b.Helper()
	read := func() (types.Height, uint64) {
		s := w.status(0)
		return s.Height, s.Bytes
	}
	w.await(0, 8)
	from, bytes := read()
	began, cpu := time.Now(), processor(b)
	b.ResetTimer()
	w.await(0, from+types.Height(b.N))
	b.StopTimer()
	to, now := read()
	mb := float64(now-bytes) / 1e6
	b.ReportMetric(mb/time.Since(began).Seconds(), "MB/s")
	b.ReportMetric(mb/(processor(b)-cpu).Seconds(), "MB/core-s")
	b.ReportMetric(mb/float64(to-from), "MB/block")
}

// submitLoad keeps about so many transactions waiting at every node.
func (w *cluster) submitLoad(depth, size int) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		tick := time.NewTicker(time.Millisecond)
		defer tick.Stop()
		for k := uint64(0); ; {
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
			}
			for _, node := range w.nodes {
				have, _ := node.pool.Size()
				txs := make([]payload.Transaction, max(depth-have, 0))
				data := make([]byte, size*len(txs))
				for i := range txs {
					txs[i] = payload.Transaction{Namespace: types.NamespaceID(k % 3), Data: data[i*size : (i+1)*size]}
					binary.BigEndian.PutUint64(txs[i].Data, k)
					k++
				}
				for i, hash := range payload.Hashes(txs) { // together: the load costs less than what it measures
					if node.pool.Add(txs[i], hash) != nil {
						break
					}
				}
			}
		}
	}()
	return func() {
		cancel()
		<-done
	}
}

// processor is the time that this process has had on all cores: unlike the clock, it says the same on a busy machine.
func processor(b *testing.B) time.Duration {
	b.Helper()
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// measure lets the chain run for b.N heights of node 0 after a warm-up of so many, and returns the processor time of a
// view. Every few heights it calls beside, which says how much of the processor it took for itself.
func (w *cluster) measure(b *testing.B, warm types.Height, beside func() time.Duration) time.Duration {
	b.Helper()
	w.await(0, warm)
	defer profile(b)()
	from, began, cpu := w.status(0), time.Now(), processor(b)
	b.ResetTimer()
	cpu += w.awaitBeside(from.Height, b.N, beside)
	b.StopTimer()
	cpu = processor(b) - cpu
	to, took := w.status(0), time.Since(began).Seconds()
	views := float64(to.Views - from.Views)
	b.ReportMetric(views/took, "views/s")
	b.ReportMetric(float64(to.Transactions-from.Transactions)/took, "tx/s")
	b.ReportMetric(float64(cpu.Microseconds())/1000/views, "cpu-ms/view")
	b.ReportMetric(float64(to.LatencyP50.Microseconds())/1000, "p50-ms")
	b.ReportMetric(float64(to.LatencyP99.Microseconds())/1000, "p99-ms")
	return time.Duration(float64(cpu) / views)
}

// awaitBeside waits for n heights of node 0, calls beside every few of them, and adds up what that returns.
func (w *cluster) awaitBeside(from types.Height, n int, beside func() time.Duration) (sum time.Duration) {
	const every = 10
	for done := 0; done < n; done += every {
		sum += beside()
		w.await(0, from+types.Height(min(done+every, n)))
	}
	return sum
}

// status is what a node knows of its progress.
func (w *cluster) status(i int) (s api.Status) {
	w.nodes[i].progress.FillStatus(&s)
	return s
}
