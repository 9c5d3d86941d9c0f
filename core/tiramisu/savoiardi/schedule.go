package savoiardi

import (
	"slices"

	"github.com/klauspost/reedsolomon"
)

// factor is the multiplication table of an element of GF(2^8), for every low nibble and every high nibble.
type factor [2][16]byte

var factors = func() (all [256]factor) {
	var halves factor
	for i := range byte(16) {
		halves[0][i], halves[1][i] = i, i<<4
	}
	for c := range all {
		for h := range halves {
			reedsolomon.LowLevel{}.GalMulSlice(byte(c), halves[h][:], all[c][h][:])
		}
	}
	return all
}()

func (f *factor) times(b byte) byte { return f[0][b&15] ^ f[1][b>>4] }

// row is the index of a row of bytes.
type row uint16

// step computes to = a + c·b in GF(2^8), for every byte of the rows. A butterfly (a merged pair of FFT steps) also
// computes then = b + d·to, while both are in registers.
type step struct {
	to, a, b, then row
	c, d           byte // d is 0 unless the step is a merged pair (butterfly), in which case c or d is 1.
}

// schedule is an immutable program that computes parity shards from data shards. Its rows are the shards, one row of
// zeros, and scratch rows.
type schedule struct {
	steps []step
	rows  int
}

// newRows allocates the working memory for one goroutine. The first n rows are left nil, to be replaced by the shards.
func (s *schedule) newRows(n int) [][]byte {
	return slices.AppendSeq(make([][]byte, n, s.rows), slices.Chunk(make([]byte, (s.rows-n)*ChunkSize), ChunkSize))
}

// run computes the parity shards. All shards must have the same length of at most ChunkSize.
func (s *schedule) run(shards, rows [][]byte) {
	width := len(shards[0])
	copy(rows, shards)
	for i := range s.rows {
		_ = rows[i][width-1] // The assembly does not check bounds.
	}
	runSteps(s.steps, rows, width)
	clear(rows[:len(shards)]) // Do not retain the payload.
}

func runStepsGeneric(steps []step, rows [][]byte, width int) {
	for _, s := range steps {
		for i := range width {
			b := rows[s.b][i]
			rows[s.to][i] = rows[s.a][i] ^ factors[s.c].times(b)
			if s.d != 0 {
				rows[s.then][i] = b ^ factors[s.d].times(rows[s.to][i])
			}
		}
	}
}
