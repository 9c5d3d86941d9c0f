// Package hashsort sorts hashes in expected linear time. Hashes are uniformly distributed, so a bucket sort by their
// leading bits leaves little to compare. Hashes that were chosen to share a prefix take O(n log n), as in any
// comparison sort.
package hashsort

import (
	"math/bits"
	"slices"
)

// Sorted returns a sorted copy of list. compare must order by key first, and may then break ties.
func Sorted[T any](list []T, key func(T) uint64, compare func(a, b T) int) []T {
	width := bits.Len(uint(len(list) / 2))
	shift := 64 - width
	// next first holds the size of each bucket, and then the position of the bucket's next element.
	next := make([]uint32, 1<<width)
	for _, e := range list {
		next[key(e)>>shift]++
	}
	at := uint32(0)
	for i, size := range next {
		next[i], at = at, at+size
	}
	out := make([]T, len(list))
	for _, e := range list {
		place := &next[key(e)>>shift]
		out[*place] = e
		*place++
	}
	at = 0
	for _, end := range next {
		if end-at > 1 {
			slices.SortFunc(out[at:end], compare)
		}
		at = end
	}
	return out
}
