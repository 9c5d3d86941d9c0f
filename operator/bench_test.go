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

// saturated configures a chain that never pauses between blocks, with the store cache of a production node.
func saturated(c *Config) {
	c.Storage = DefaultConfig().Storage
	c.Consensus.MinBlockInterval = 0
	// The delay covers two L1 polls (see passEpochs). With less, voters would have to wait for their next poll to see
	// the L1 block that a proposal references.
	c.Consensus.L1Delay = 2 * time.Second
	c.Payload.MaxBytes = 4 << 20
}

// BenchmarkViews runs all replicas in one process, with small blocks and real sockets, TLS, BLS and fsync. It reports
// views per second, the commit latency from a proposer's timestamp to the decision, and the CPU time of a view as a
// multiple of its cryptography. See docs/internals/performance.md.
func BenchmarkViews(b *testing.B) {
	defer debug.SetGCPercent(debug.SetGCPercent(400)) // Match the production setting in internal/app/daemon.
	for _, n := range []int{4, 7, 16} {
		b.Run(fmt.Sprintf("n=%d", n), func(b *testing.B) {
			w := newLoopbackCluster(b, n, saturated)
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

// BenchmarkThroughput submits as many 512-byte transactions as the chain accepts. See docs/internals/performance.md.
func BenchmarkThroughput(b *testing.B) {
	for _, n := range []int{4, 16} {
		b.Run(fmt.Sprintf("n=%d", n), func(b *testing.B) {
			w := newLoopbackCluster(b, n, saturated)
			w.passEpochs()
			w.quiet = true
			w.runAll()
			stop := w.submitLoad(4096, 512)
			defer stop()
			w.measure(b, 5, func() time.Duration { return 0 })
		})
	}
}

// BenchmarkPayload measures 5 MB blocks that are encoded, dispersed, decided, retrieved and indexed by every node. It
// reports payload bytes per second of wall-clock time, and per CPU-second of all nodes together. With one core for each
// of n nodes, the throughput would be n times the second figure. See docs/internals/performance.md.
func BenchmarkPayload(b *testing.B) {
	const size, tx = 5_000_000, 248_000
	for _, n := range []int{4, 10} {
		b.Run(fmt.Sprintf("n=%d", n), func(b *testing.B) {
			w := newLoopbackCluster(b, n, func(c *Config) {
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

// measureBytes runs the chain for b.N heights of node 0, after a short warm-up.
func (cl *cluster) measureBytes(b *testing.B) {
	b.Helper()
	read := func() (types.Height, uint64) {
		s := cl.status(0)
		return s.Height, s.Bytes
	}
	cl.await(0, 8)
	from, bytes := read()
	began, cpu := time.Now(), cpuTime(b)
	b.ResetTimer()
	cl.await(0, from+types.Height(b.N))
	b.StopTimer()
	to, now := read()
	mb := float64(now-bytes) / 1e6
	b.ReportMetric(mb/time.Since(began).Seconds(), "MB/s")
	b.ReportMetric(mb/(cpuTime(b)-cpu).Seconds(), "MB/core-s")
	b.ReportMetric(mb/float64(to-from), "MB/block")
}

// submitLoad keeps about depth transactions pending at every node.
func (cl *cluster) submitLoad(depth, size int) (stop func()) {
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
			for _, node := range cl.nodes {
				have, _ := node.pool.Size()
				txs := make([]payload.Transaction, max(depth-have, 0))
				data := make([]byte, size*len(txs))
				for i := range txs {
					txs[i] = payload.Transaction{Namespace: types.NamespaceID(k % 3), Data: data[i*size : (i+1)*size]}
					binary.BigEndian.PutUint64(txs[i].Data, k)
					k++
				}
				// Hash the transactions together, so that the load generator stays cheap.
				for i, hash := range payload.Hashes(txs) {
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

// cpuTime returns the CPU time that this process has used. Unlike wall-clock time, it does not depend on the machine's
// load.
func cpuTime(b *testing.B) time.Duration {
	b.Helper()
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// measure runs the chain for b.N heights of node 0 after warm heights, and returns the CPU time per view. Every few
// heights it calls beside, which returns the CPU time that it used itself.
func (cl *cluster) measure(b *testing.B, warm types.Height, beside func() time.Duration) time.Duration {
	b.Helper()
	cl.await(0, warm)
	defer profile(b)()
	from, began, cpu := cl.status(0), time.Now(), cpuTime(b)
	b.ResetTimer()
	cpu += cl.awaitBeside(from.Height, b.N, beside)
	b.StopTimer()
	cpu = cpuTime(b) - cpu
	to, took := cl.status(0), time.Since(began).Seconds()
	views := float64(to.Views - from.Views)
	b.ReportMetric(views/took, "views/s")
	b.ReportMetric(float64(to.Transactions-from.Transactions)/took, "tx/s")
	b.ReportMetric(float64(cpu.Microseconds())/1000/views, "cpu-ms/view")
	b.ReportMetric(float64(to.LatencyP50.Microseconds())/1000, "p50-ms")
	b.ReportMetric(float64(to.LatencyP99.Microseconds())/1000, "p99-ms")
	return time.Duration(float64(cpu) / views)
}

// awaitBeside waits for n heights of node 0. It calls beside every few heights, and returns the sum of the results.
func (cl *cluster) awaitBeside(from types.Height, n int, beside func() time.Duration) (sum time.Duration) {
	const every = 10
	for done := 0; done < n; done += every {
		sum += beside()
		cl.await(0, from+types.Height(min(done+every, n)))
	}
	return sum
}

// status returns the progress of node i.
func (cl *cluster) status(i int) (s api.Status) {
	cl.nodes[i].progress.FillStatus(&s)
	return s
}
