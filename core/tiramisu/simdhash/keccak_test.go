package simdhash

import (
	"math/rand/v2"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// The hashes must match the scalar implementation for all lengths near a block boundary, and for mixed long and short
// messages.
func TestStreamsAreKeccak(t *testing.T) {
	rng := rand.New(rand.NewPCG(6, 6))
	sizes := make([]int, 0, 1500)
	for size := range short + 2*rate {
		sizes = append(sizes, size)
	}
	for range 300 {
		sizes = append(sizes, rng.IntN(5000))
	}
	for n := 0; n <= 2*streams+1; n++ {
		for range 12 {
			heads, bodies := make([][]byte, n), make([][]byte, n)
			for i := range n {
				heads[i], bodies[i] = random(rng, rng.IntN(rate)), random(rng, sizes[rng.IntN(len(sizes))])
			}
			var scratch [rate]byte
			got := Keccak(n, func(i int) ([]byte, []byte) { return scratch[:copy(scratch[:], heads[i])], bodies[i] })
			for i := range n {
				if want := types.Keccak(heads[i], bodies[i]); got[i] != want {
					t.Fatalf("message %d of %d with %d and %d bytes (wide %t): %s, want %s", i, n, len(heads[i]),
						len(bodies[i]), wide, got[i], want)
				}
			}
		}
	}
}

func TestKeccakHandlesEveryLength(t *testing.T) {
	data := random(rand.New(rand.NewPCG(7, 7)), short+3*rate)
	got := Keccak(len(data), func(i int) ([]byte, []byte) { return data[:i%rate], data[:i] })
	for i := range got {
		if got[i] != types.Keccak(data[:i%rate], data[:i]) {
			t.Fatalf("%d bytes differ", i)
		}
	}
}

func BenchmarkKeccak(b *testing.B) {
	data := random(rand.New(rand.NewPCG(8, 8)), 1<<20)
	for _, size := range []int{552, 1 << 17} { // A 512-byte transaction with its prefix, and a large one.
		n := len(data) / size
		part := func(i int) ([]byte, []byte) { return nil, data[size*i : size*(i+1)] }
		b.Run("together", func(b *testing.B) {
			b.SetBytes(int64(len(data)))
			for b.Loop() {
				Keccak(n, part)
			}
		})
		b.Run("one by one", func(b *testing.B) {
			b.SetBytes(int64(len(data)))
			for b.Loop() {
				for i := range n {
					types.Keccak(part(i))
				}
			}
		})
	}
}
