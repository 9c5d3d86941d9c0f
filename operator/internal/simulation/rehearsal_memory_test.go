package simulation

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"path"
	"runtime"
	"slices"
	"strings"
)

// memorySampleBytes is the mean distance between two samples of the heap profile.
const memorySampleBytes = 32 << 10

// slowCaches holds the caches that can need more than four epochs to fill, each with its full size in bytes per node.
var slowCaches = map[string]float64{
	"txindex.(*recent).add":          (1 << 17) * 25,  // It is written to disk at txindex.recentLimit transactions.
	"chain.(*headerCache).keep":      2048 * 900,      // See chain.maxHeaders.
	"bls.(*PreparedKey).lines.func1": 7 * 15 * 18_000, // Seven epochs are open, and four keys form 15 sets.
	"store.aligned":                  2 * 1_100_000,   // Two kinds of files each get a buffer on first use.
}

// memorySnapshot describes the whole process.
type memorySnapshot struct {
	sites      map[string]float64 // Live bytes, by the innermost function of this project that allocated them.
	goroutines int
}

// readMemory estimates the live heap. It omits the model of Ethereum, which retains all blocks. It also omits Pebble's
// cache and memtables, which have configured limits, and whose swings would hide a slow leak.
func readMemory() memorySnapshot {
	runtime.GC()
	runtime.GC() // This also empties each sync.Pool.
	count, _ := runtime.MemProfile(nil, false)
	records, sites := make([]runtime.MemProfileRecord, 2*count), map[string]float64{}
	count, _ = runtime.MemProfile(records, false)
	for _, record := range records[:count] {
		if site := allocationSite(record.Stack()); site != "" {
			size := float64(record.InUseBytes())
			sites[site] += size / (1 - math.Exp(-size/float64(record.InUseObjects())/memorySampleBytes))
		}
	}
	return memorySnapshot{sites, runtime.NumGoroutine()}
}

// allocationSite returns "" for memory that is omitted.
func allocationSite(stack []uintptr) string {
	for frames, innermost := runtime.CallersFrames(stack), ""; ; {
		frame, more := frames.Next()
		innermost = cmp.Or(innermost, frame.Function)
		switch name := frame.Function; {
		case strings.Contains(name, "pebble/v2/internal/manual."), strings.Contains(name, "pebble/v2/internal/cache."),
			strings.Contains(name, "simEthereum"):
			return ""
		case strings.Contains(name, "espresso-avs/espresso/"):
			return path.Base(name)
		case !more:
			return path.Base(innermost)
		}
	}
}

func (m memorySnapshot) total() (bytes float64) {
	for _, size := range m.sites {
		bytes += size
	}
	return bytes
}

// settled returns the bytes outside of slowCaches.
func (m memorySnapshot) settled() float64 {
	bytes := m.total()
	for site := range slowCaches {
		bytes -= m.sites[site]
	}
	return bytes
}

// describeGrowth lists the sites that have grown most.
func (m memorySnapshot) describeGrowth(before memorySnapshot) (text string) {
	growth := func(site string) float64 { return m.sites[site] - before.sites[site] }
	sites := slices.SortedFunc(maps.Keys(m.sites), func(a, b string) int { return cmp.Compare(growth(b), growth(a)) })
	for _, site := range sites[:8] {
		text += fmt.Sprintf("%6.1f to %.1f MB: %s\n", before.sites[site]/1e6, m.sites[site]/1e6, site)
	}
	return text
}
