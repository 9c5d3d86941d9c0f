package operator

import (
	"bufio"
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/pprof"
	"strconv"
	"strings"
	"testing"
	"time"
)

// BenchmarkFullBlocks measures blocks full of 512-byte transactions, which every node batches, decides, stores and
// indexes. It reports the CPU time of all nodes per committed MB, the lower bound from blockProbe, and the bytes that a
// node writes to disk per committed byte. If FULL_PROFILE names a file, a CPU profile is written to it. See
// docs/internals/performance.md.
func BenchmarkFullBlocks(b *testing.B) {
	const tx = 512
	defer debug.SetGCPercent(debug.SetGCPercent(400)) // Match the production setting in internal/app/daemon.
	for _, c := range []struct{ n, mb int }{{4, 1}, {4, 5}, {16, 1}} {
		b.Run(fmt.Sprintf("n=%d/MB=%d", c.n, c.mb), func(b *testing.B) {
			size := c.mb * 1_000_000
			w := newLoopbackCluster(b, c.n, func(c *Config) {
				saturated(c)
				c.Payload.MaxBytes = size
			})
			w.start.Params.MaxPayload = uint64(size)
			w.passEpochs()
			w.quiet = true
			w.runAll()
			defer w.submitLoad(2*size/tx, tx)()
			probe := newBlockProbe(b, w, size, tx)
			cpu := w.measureCosts(b, probe.sample)
			b.ReportMetric(cpu/probe.report(), "cpu/least")
		})
	}
}

// passEpochs gives the chain an L1 that advances. Without one, the chain would stop after the two genesis epochs.
func (cl *cluster) passEpochs() {
	l1 := newChangingL1(cl, cl.members)
	l1.Every = time.Second
	cl.l1 = l1
}

// warmUp runs the chain until the heap grows by less than 5% between two collections. The first use of memory is
// expensive, but a node only pays for it once.
func (cl *cluster) warmUp() {
	cl.await(0, 16)
	var last, now runtime.MemStats
	for {
		cl.await(0, cl.status(0).Height+2)
		if runtime.ReadMemStats(&now); now.NumGC == last.NumGC {
			continue
		}
		if now.NextGC < last.NextGC+last.NextGC/20 {
			return
		}
		last = now
	}
}

// measureCosts runs a warm chain for b.N heights of node 0, and returns the CPU time in milliseconds per MB. Every few
// heights it calls beside, which returns the CPU time that it used itself.
func (cl *cluster) measureCosts(b *testing.B, beside func() time.Duration) float64 {
	b.Helper()
	cl.warmUp()
	defer profile(b)()
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	from, began, cpu, disk := cl.status(0), time.Now(), cpuTime(b), written(b)
	b.ResetTimer()
	cpu += cl.awaitBeside(from.Height, b.N, beside)
	b.StopTimer()
	cpu, disk = cpuTime(b)-cpu, written(b)-disk
	to, took := cl.status(0), time.Since(began).Seconds()
	runtime.ReadMemStats(&after)
	mb := float64(to.Bytes-from.Bytes) / 1e6
	b.ReportMetric(cpu.Seconds()*1000/mb, "cpu-ms/MB")
	b.ReportMetric(disk/1e6/mb/float64(len(cl.nodes)), "disk-B/B")
	b.ReportMetric(float64(after.TotalAlloc-before.TotalAlloc)/1e6/mb, "alloc-B/B")
	b.ReportMetric(float64(to.Transactions-from.Transactions)/took, "tx/s")
	b.ReportMetric(mb/float64(to.Height-from.Height), "MB/block")
	b.ReportMetric(0, "ns/op")
	return cpu.Seconds() * 1000 / mb
}

// written returns the number of bytes that this process has written to disk.
func written(b *testing.B) float64 {
	b.Helper()
	f, err := os.Open("/proc/self/io")
	if err != nil {
		b.Skip("this system does not count what a process writes")
	}
	defer f.Close()
	for s := bufio.NewScanner(f); s.Scan(); {
		if n, ok := strings.CutPrefix(s.Text(), "write_bytes: "); ok {
			sum, err := strconv.ParseFloat(n, 64)
			if err != nil {
				b.Fatal(err)
			}
			return sum
		}
	}
	b.Fatal("no write_bytes in /proc/self/io")
	return 0
}

// profile writes a CPU profile until stop is called, if FULL_PROFILE is set.
func profile(b *testing.B) (stop func()) {
	b.Helper()
	path := os.Getenv("FULL_PROFILE")
	if path == "" {
		return func() {}
	}
	f, err := os.Create(path)
	if err != nil {
		b.Fatal(err)
	}
	if err := pprof.StartCPUProfile(f); err != nil {
		b.Fatal(err)
	}
	return func() {
		pprof.StopCPUProfile()
		_ = f.Close()
	}
}
