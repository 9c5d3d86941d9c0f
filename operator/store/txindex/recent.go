package txindex

import (
	"hash/maphash"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/internal/hashsort"
)

// recent is a chained hash table of the entries that are not in a segment yet, in insertion order. An insertion does
// not walk the chain, so the CPU can overlap the memory accesses for many entries.
type recent struct {
	seed    maphash.Seed // Random, so that an attacker cannot choose transactions that share a bucket.
	newest  []uint32     // For each bucket, the 1-based index of its newest entry, or 0 if it is empty.
	entries []entry
	earlier []uint32 // For each entry, the index of the previous entry in its bucket.
	filter  filter   // A Bloom filter of the entries. Unlike the hash chains, it fits into the CPU cache.
}

func newRecent() recent {
	return recent{seed: maphash.MakeSeed(), newest: make([]uint32, recentLimit), filter: newFilter(recentLimit)}
}

func (r *recent) bucket(t tag) uint32 { return uint32(maphash.Comparable(r.seed, t) % recentLimit) }

func (r *recent) add(h types.Height, txs []types.Hash) {
	first := len(r.entries)
	prefetch(txs, r.filter)
	for i := range txs {
		e := entry{tagOf(&txs[i]), h}
		if n := len(r.entries); n == 0 || r.entries[n-1] != e {
			r.filter.add(e.tag)
			r.entries, r.earlier = append(r.entries, e), append(r.earlier, r.bucket(e.tag))
		}
	}
	newest, earlier := r.newest, r.earlier
	for i := first; i < len(earlier); i++ { // A separate loop lets the loads overlap.
		bucket := earlier[i]
		earlier[i], newest[bucket] = newest[bucket], uint32(i+1)
	}
}

// find appends to out the heights of the transactions whose hash starts with t.
func (r *recent) find(out []types.Height, t tag) []types.Height {
	if !r.filter.has(t) {
		return out
	}
	for at := r.newest[r.bucket(t)]; at != 0; at = r.earlier[at-1] {
		if e := r.entries[at-1]; e.tag == t {
			out = append(out, e.height)
		}
	}
	return out
}

// sorted returns the entries in order, without duplicates.
func (r *recent) sorted() []entry {
	return slices.Compact(hashsort.Sorted(r.entries, func(e entry) uint64 { return uint64(e.tag) }, entry.compare))
}

func (r *recent) clear() {
	clear(r.filter)
	clear(r.newest)
	r.entries, r.earlier = r.entries[:0], r.earlier[:0]
}
