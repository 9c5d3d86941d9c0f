package savoiardi

import (
	"slices"

	"github.com/klauspost/reedsolomon"
)

// factor is an element of GF(2^8) as its products with every low and every high half of a byte.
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

// row is a row of bytes, by number.
type row uint16

// step is to = a + c·b, for every column. A butterfly goes on with then = b + d·to, while both are in registers.
type step struct {
	to, a, b, then row
	c, d           byte // d is 0 in a step that is no butterfly; in one that is, c or d is 1
}

// schedule computes parity shards from data shards. Its rows are the shards, one of zeros, and scratch. Immutable.
type schedule struct {
	steps []step
	rows  int
}

// newRows is the memory of one goroutine. It leaves the first n rows to the shards.
func (s *schedule) newRows(n int) [][]byte {
	return slices.AppendSeq(make([][]byte, n, s.rows), slices.Chunk(make([]byte, (s.rows-n)*ChunkSize), ChunkSize))
}

// run writes the parity of shards that are equally long, at most a chunk.
func (s *schedule) run(shards, rows [][]byte) {
	width := len(shards[0])
	copy(rows, shards)
	for i := range s.rows {
		_ = rows[i][width-1] // the assembly checks no bounds
	}
	runSteps(s.steps, rows, width)
	clear(rows[:len(shards)]) // lets go of the payload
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
