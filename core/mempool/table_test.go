package mempool

import (
	"encoding/binary"
	"math/rand/v2"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// The test applies the same random operations to a table and a Go map.
func TestTableMatchesGoMap(t *testing.T) {
	for seed := range uint64(20) {
		rng := rand.New(rand.NewPCG(seed, 1))
		got, want := newTable[int](), map[halfHash]*int{}
		keys := uint64(1 + rng.IntN(20_000))
		for step := range 30_000 {
			var key halfHash
			binary.BigEndian.PutUint64(key[8:], rng.Uint64N(keys))
			if rng.IntN(3) == 0 {
				got.delete(key)
				delete(want, key)
			} else if rng.IntN(2) == 0 {
				got.set(key, &step)
				want[key] = &step
			}
			if got.get(key) != want[key] || got.len() != len(want) {
				t.Fatalf("seed %d, step %d: %d keys, want %d", seed, step, got.len(), len(want))
			}
		}
		for key, value := range want {
			if got.get(key) != value {
				t.Fatalf("seed %d: a key is lost", seed)
			}
		}
	}
}

// BenchmarkRecords measures the work per transaction on a busy chain: adding it, finalizing it and forgetting the
// oldest one.
func BenchmarkRecords(b *testing.B) {
	r, record := NewRecords[int](1<<20), new(int)
	var h types.Hash
	next := func(k uint64) types.Hash {
		binary.BigEndian.PutUint64(h[:], k*0x9e3779b97f4a7c15)
		return h
	}
	for k := range uint64(1 << 20) {
		r.Decide(next(k))
	}
	for k := uint64(1 << 20); b.Loop(); k++ {
		if at, _ := r.Get(next(k)); at == nil {
			r.Set(next(k), record)
		}
		r.Decide(next(k - min(k, 5_000)))
	}
}
