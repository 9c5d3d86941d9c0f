package savoiardi

import (
	"bytes"
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"github.com/klauspost/reedsolomon"

	"github.com/espresso-avs/espresso/internal/testsize"
)

func rowsOf(n, size int) [][]byte {
	out := make([][]byte, n)
	for i := range out {
		out[i] = make([]byte, size)
	}
	return out
}

// Every number of data shards, and every number of parity shards of some: the points give what the matrix gives.
func TestPointsGiveTheMatrixCode(t *testing.T) {
	random := rand.NewChaCha8([32]byte{3})
	for k := 1; k < maxMatrix; k += testsize.Pick(1, 42) { // under the race detector all matrices take ten minutes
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

// BenchmarkParity compares the two ways to compute parity, in processor time for a MB of payload.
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

// Rows of other lengths go the way of processors without AVX2.
func TestStepsAreTheFieldsArithmetic(t *testing.T) {
	random := rand.NewChaCha8([32]byte{4})
	for c := range factors {
		for _, size := range []int{3 * align, 3*align + 1} {
			rows := rowsOf(3, size)
			_, _ = random.Read(rows[0])
			_, _ = random.Read(rows[1])
			want := bytes.Clone(rows[0])
			reedsolomon.LowLevel{}.GalMulSliceXor(byte(c), rows[1], want)
			runSteps([]step{{2, 0, 1, byte(c)}, {1, 0, 1, byte(c)}}, rows, size)
			if !bytes.Equal(rows[2], want) || !bytes.Equal(rows[1], want) {
				t.Fatalf("factor %d, %d bytes: wrong values", c, size)
			}
		}
	}
}
