package txindex

import (
	"math/bits"
	"runtime"

	"github.com/espresso-avs/espresso/core/types"
)

// filter is a blocked Bloom filter of tags, the first 8 bytes of transaction hashes. Each lookup touches one 64-byte
// cache line. With 12 bits per tag, the false positive rate is about 0.5%.
type filter []filterLine

type filterLine [8]uint64

const (
	filterBits   = 12
	filterProbes = 6
	prefetched   = 256 // The number of cache lines that are prefetched at a time.
)

func newFilter(tags int) filter { return make(filter, tags*filterBits/512+1) }

// line returns the Bloom filter's cache line for a hash prefix t, and a number in which every nine bits select one bit
// of that line. The lines are ordered by prefix, so a sorted list fills them sequentially.
func (f filter) line(t tag) (*filterLine, uint64) {
	at, _ := bits.Mul64(uint64(t), uint64(len(f)))
	// Mix the bits, because the hashes that map to one line have the same leading bits.
	return &f[at], uint64(t) ^ uint64(t)*0x9e3779b97f4a7c15>>10
}

// prefetch loads the filter lines of some transactions into the CPU cache. The loop is short enough for the loads to
// overlap.
func prefetch(txs []types.Hash, filters ...filter) {
	var read uint64
	for i := range txs {
		t := tagOf(&txs[i])
		for _, f := range filters {
			line, _ := f.line(t)
			read ^= line[0]
		}
	}
	runtime.KeepAlive(read)
}

func (f filter) add(t tag) {
	line, probes := f.line(t)
	for range filterProbes {
		line[probes>>6&7] |= 1 << (probes & 63)
		probes >>= 9
	}
}

// has reports whether the filter may contain a tag. It avoids unpredictable branches, so that the CPU can overlap the
// loads for several filters.
func (f filter) has(t tag) bool {
	line, probes := f.line(t)
	all := uint64(1)
	for range filterProbes {
		all &= line[probes>>6&7] >> (probes & 63)
		probes >>= 9
	}
	return all != 0
}
