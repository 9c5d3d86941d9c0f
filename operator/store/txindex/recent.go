package txindex

import (
	"hash/maphash"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/hashsort"
)

// recent holds the entries that no segment has yet, in the order of their coming, chained by bucket. Adding compares
// with nothing that is out of the cache, so the processor waits for the memory of many entries at once.
type recent struct {
	seed    maphash.Seed // nobody can choose transactions that share a bucket
	newest  []uint32     // by bucket: a place in entries, counted from 1; 0: none
	entries []entry
	earlier []uint32 // by entry: the one before it in its bucket
	filter  filter   // small enough for a cache, which the chains are not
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
	for i := first; i < len(earlier); i++ { // by itself, so that its loads overlap
		bucket := earlier[i]
		earlier[i], newest[bucket] = newest[bucket], uint32(i+1)
	}
}

// find appends the heights under a tag.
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

// sorted has each entry once.
func (r *recent) sorted() []entry {
	return slices.Compact(hashsort.Sorted(r.entries, func(e entry) uint64 { return uint64(e.tag) }, entry.compare))
}

func (r *recent) clear() {
	clear(r.filter)
	clear(r.newest)
	r.entries, r.earlier = r.entries[:0], r.earlier[:0]
}
