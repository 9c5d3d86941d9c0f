package txindex

import (
	"math/bits"
	"runtime"

	"github.com/espresso-avs/espresso/core/types"
)

// filter says of nearly all tags that it does not have that it does not: a bit set in lines of 64 bytes, of which a
// question touches one. With twelve bits a tag it is wrong once in about two hundred questions.
type filter []filterLine

type filterLine [8]uint64

const (
	filterBits   = 12
	filterProbes = 6
	prefetched   = 256 // lines at a time
)

func newFilter(tags int) filter { return make(filter, tags*filterBits/512+1) }

// line is where a tag belongs, and the bits to look at there, nine for each probe. Lines are in the order of their
// tags, so a sorted list fills them one after the other.
func (f filter) line(t tag) (*filterLine, uint64) {
	at, _ := bits.Mul64(uint64(t), uint64(len(f)))
	return &f[at], uint64(t) ^ uint64(t)*0x9e3779b97f4a7c15>>10 // tags of one line begin alike
}

// prefetch brings the lines of some transactions into the cache. In so short a loop their loads overlap.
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

// has does not branch on a single bit, which no processor could predict: so it waits for several filters at once.
func (f filter) has(t tag) bool {
	line, probes := f.line(t)
	all := uint64(1)
	for range filterProbes {
		all &= line[probes>>6&7] >> (probes & 63)
		probes >>= 9
	}
	return all != 0
}
