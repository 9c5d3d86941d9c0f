// Package hashsort sorts by hashes in linear time. They are evenly spread, so their first bits nearly say where each
// belongs; hashes that were chosen to begin alike cost what any sort costs.
package hashsort

import (
	"math/bits"
	"slices"
)

// Sorted is a copy of list in the order of compare, which must order by key before anything else.
func Sorted[T any](list []T, key func(T) uint64, compare func(a, b T) int) []T {
	width := bits.Len(uint(len(list) / 2))
	shift := 64 - width
	next := make([]uint32, 1<<width) // by bucket: its size, then where its next element goes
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
