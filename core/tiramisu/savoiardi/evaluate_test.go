package savoiardi

import (
	"bytes"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/klauspost/reedsolomon"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

func rowsOf(n, size int) [][]byte {
	out := make([][]byte, n)
	for i := range out {
		out[i] = make([]byte, size)
	}
	return out
}

// The FFT-based program must compute the same parity as the Reed-Solomon matrix, for many numbers of data and parity
// shards.
func TestScheduleMatchesMatrixCode(t *testing.T) {
	random := rand.NewChaCha8([32]byte{3})
	for k := 1; k < maxMatrix; k += testsize.Choose(1, 42) {
		for _, n := range []int{k + 1, 2 * k, 3*k - 1, 3*k + 5, maxMatrix} {
			if n <= k || n > maxMatrix {
				continue
			}
			matrix, err := reedsolomon.New(k, n-k)
			if err != nil {
				t.Fatal(err)
			}
			want, got := rowsOf(n, 2*align), rowsOf(n, 2*align)
			for i := range k {
				_, _ = random.Read(want[i])
				copy(got[i], want[i])
			}
			if err := matrix.Encode(want); err != nil {
				t.Fatal(err)
			}
			points := newSchedule(Code{k, n})
			points.run(got, points.newRows(n))
			for i := range want {
				if !bytes.Equal(want[i], got[i]) {
					t.Fatalf("%d of %d shards: shard %d differs", k, n, i)
				}
			}
		}
	}
}

// BenchmarkParity compares the two ways to compute parity, in CPU time per MB of payload.
func BenchmarkParity(b *testing.B) {
	for _, n := range []int{4, 10, 16, 28, 48} {
		c := mustParams(b, ones(n)).Code
		width := stripeBudget / c.N / ChunkSize * ChunkSize
		shards := rowsOf(c.N, width)
		run := func(name string, encode func()) {
			b.Run(fmt.Sprintf("N=%d/%s", c.N, name), func(b *testing.B) {
				best, last := math.Inf(1), processorTime(b)
				for b.Loop() {
					encode()
					now := processorTime(b)
					best, last = min(best, now-last), now
				}
				b.ReportMetric(best*1e9/float64(c.K*width), "cpu-ms/MB")
			})
		}
		matrix, err := reedsolomon.New(c.K, c.N-c.K, reedsolomon.WithMaxGoroutines(2))
		if err != nil {
			b.Fatal(err)
		}
		run("matrix", func() {
			if err := matrix.Encode(shards); err != nil {
				b.Fatal(err)
			}
		})
		points, chunk := newSchedule(c), rowsOf(c.N, ChunkSize)
		rows := points.newRows(c.N)
		run("points", func() {
			for range width / ChunkSize {
				points.run(chunk, rows)
			}
		})
	}
}

// Rows whose length is not a multiple of 64 exercise the generic code for processors without AVX2.
func TestStepsAreTheFieldsArithmetic(t *testing.T) {
	random := rand.NewChaCha8([32]byte{4})
	mulAdd := func(a []byte, c byte, b []byte) []byte {
		sum := bytes.Clone(a)
		reedsolomon.LowLevel{}.GalMulSliceXor(c, b, sum)
		return sum
	}
	for i := range factors {
		for _, s := range []step{
			{to: 2, b: 1, c: byte(i)}, {to: 1, b: 1, c: byte(i)},
			{to: 2, b: 1, c: byte(i), then: 3, d: 1}, {to: 0, b: 1, c: byte(i), then: 1, d: 1},
			{to: 2, b: 1, c: 1, then: 3, d: byte(i)}, {to: 2, b: 1, c: 1, then: 2, d: byte(i)},
		} {
			for _, size := range []int{3 * align, 3*align + 1} {
				got := rowsOf(4, size)
				_, _ = random.Read(got[0])
				_, _ = random.Read(got[1])
				want := [][]byte{bytes.Clone(got[0]), bytes.Clone(got[1]), make([]byte, size), make([]byte, size)}
				want[s.to] = mulAdd(want[s.a], s.c, want[s.b])
				if s.d != 0 {
					want[s.then] = mulAdd(want[s.b], s.d, want[s.to])
				}
				if runSteps([]step{s}, got, size); !slices.EqualFunc(got, want, bytes.Equal) {
					t.Fatalf("step %+v, %d bytes: wrong values", s, size)
				}
			}
		}
	}
}
