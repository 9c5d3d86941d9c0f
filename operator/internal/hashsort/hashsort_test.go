package hashsort

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"
)

func TestSortedHandlesAnyKeyDistribution(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	for _, n := range []int{0, 1, 2, 3, 100, 4096, 10_001} {
		for _, alike := range []int{0, 5, 60, 64} { // The number of leading bits that all keys share.
			list := make([]uint64, n)
			for i := range list {
				list[i] = ^(rng.Uint64() >> alike)
			}
			got := Sorted(list, func(k uint64) uint64 { return k }, cmp.Compare)
			if slices.Sort(list); !slices.Equal(got, list) {
				t.Errorf("%d keys that share %d bits are not sorted", n, alike)
			}
		}
	}
}
