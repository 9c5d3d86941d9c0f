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

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// BenchmarkFullBlocks (docs/performance.md, "Full blocks"): blocks full of transactions of 512 bytes, batched, decided,
// stored and indexed by every node. It reports the processor time that all nodes together need for a committed MB, the
// least that they could need in the same run (blockProbe), and the bytes that a node writes to disk for a committed
// byte. A CPU profile of what is measured goes to the file that FULL_PROFILE names.
func BenchmarkFullBlocks(b *testing.B) {
	const tx = 512
	defer debug.SetGCPercent(debug.SetGCPercent(400)) // like a node's program (internal/app/daemon)
	for _, c := range []struct{ n, mb int }{{4, 1}, {4, 5}, {16, 1}} {
		b.Run(fmt.Sprintf("n=%d/MB=%d", c.n, c.mb), func(b *testing.B) {
			size := c.mb * 1_000_000
			w := newCluster(b, c.n, func(c *Config) {
				saturated(c)
				c.Payload.MaxBytes = size
			})
			w.start.Params.MaxPayload = uint64(size)
			w.followLatest()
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

// followLatest makes the chain one that begins with the newest rules, as a network does that is deployed now.
func (w *cluster) followLatest() {
	w.start.Protocol = types.ProtocolLatest
	for i, c := range w.start.Tables {
		w.start.Tables[i] = c.WithTerms(committee.Terms{Expires: c.Expires(), Protocol: types.ProtocolLatest})
	}
}

// passEpochs gives the chain an L1 that goes on. Without one no stake table follows the first two, and the chain ends
// with them.
func (w *cluster) passEpochs() {
	l1 := newChangingL1(w, w.members)
	l1.every = time.Second
	w.l1 = l1
}

// warmUp lets the chain run until the heap has grown by less than a twentieth between two collections. Memory that the
// system hands out for the first time costs more than the work that is done in it, and a node pays that once.
func (w *cluster) warmUp() {
	w.await(0, 16)
	var last, now runtime.MemStats
	for {
		w.await(0, w.status(0).Height+2)
		if runtime.ReadMemStats(&now); now.NumGC == last.NumGC {
			continue
		}
		if now.NextGC < last.NextGC+last.NextGC/20 {
			return
		}
		last = now
	}
}

// measureCosts lets a warm chain run for b.N heights of node 0, with beside as in measure. It gives the processor time
// for a MB, in ms.
func (w *cluster) measureCosts(b *testing.B, beside func() time.Duration) float64 {
	b.Helper()
	w.warmUp()
	defer profile(b)()
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	from, began, cpu, disk := w.status(0), time.Now(), processor(b), written(b)
	b.ResetTimer()
	cpu += w.awaitBeside(from.Height, b.N, beside)
	b.StopTimer()
	cpu, disk = processor(b)-cpu, written(b)-disk
	to, took := w.status(0), time.Since(began).Seconds()
	runtime.ReadMemStats(&after)
	mb := float64(to.Bytes-from.Bytes) / 1e6
	b.ReportMetric(cpu.Seconds()*1000/mb, "cpu-ms/MB")
	b.ReportMetric(disk/1e6/mb/float64(len(w.nodes)), "disk-B/B")
	b.ReportMetric(float64(after.TotalAlloc-before.TotalAlloc)/1e6/mb, "alloc-B/B")
	b.ReportMetric(float64(to.Transactions-from.Transactions)/took, "tx/s")
	b.ReportMetric(mb/float64(to.Height-from.Height), "MB/block")
	b.ReportMetric(0, "ns/op")
	return cpu.Seconds() * 1000 / mb
}

// written is how many bytes this process has had written to disks.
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

// profile writes a CPU profile until stop, if somebody asked for one.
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
