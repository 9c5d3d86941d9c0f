package txindex

import "math/bits"

// filter says of nearly all tags that it does not have that it does not: a bit set in lines of 64 bytes, of which a
// question touches one. With twelve bits a tag it is wrong once in about two hundred questions.
type filter []filterLine

type filterLine [8]uint64

const (
	filterBits   = 12
	filterProbes = 6
)

func newFilter(tags int) filter { return make(filter, tags*filterBits/512+1) }

// line is where a tag belongs, and the bits to look at there, nine for each probe.
func (f filter) line(t tag) (*filterLine, uint64) {
	mixed := uint64(t) * 0x9e3779b97f4a7c15
	at, _ := bits.Mul64(mixed^mixed>>32, uint64(len(f)))
	return &f[at], uint64(t)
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
