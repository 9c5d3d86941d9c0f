package savoiardi

import (
	"math/bits"

	"github.com/klauspost/reedsolomon"

	"github.com/espresso-avs/espresso/core/tiramisu/simdhash"
)

// evaluator computes the parity of the matrix code without the matrix. For every column of bytes, shard s is the value
// at the point s of the polynomial of degree below k that the data shards are values of. Points that differ only in
// their lowest bits are a subspace, over which polynomials are evaluated in n log n steps, where the matrix takes n k
// (Lin, Chung and Han, "Novel Polynomial Basis and Its Application to Reed-Solomon Erasure Codes"). Immutable.
type evaluator struct {
	k, n int
	span int // the first power of two from k on: points of one subspace, and coefficients
	mul  reedsolomon.LowLevel
	// vanishing[j] is the polynomial that is 0 on the first 2^j points and 1 on the point 2^j, at every point. It is
	// linear, so it says the same of all points that differ in their lowest j bits.
	vanishing [][256]byte
}

// newEvaluator is nil where the matrix is as fast: on processors with instructions for GF(2^8), and on those without
// AVX2.
func newEvaluator(c Code) *evaluator {
	if c.ID() != CodeGF8 || !simdhash.LacksGFNI() {
		return nil
	}
	return makeEvaluator(c)
}

func makeEvaluator(c Code) *evaluator {
	e := &evaluator{k: c.K, n: c.N, span: 1 << bits.Len(uint(c.K-1))}
	var next [256]byte
	for x := range next {
		next[x] = byte(x)
	}
	for j := range bits.Len(uint(e.span - 1)) {
		scale, level := reedsolomon.Inv(next[1<<j]), [256]byte{}
		for x := range level {
			level[x] = factors[scale].times(next[x])
			next[x] = factors[level[x]].times(level[x] ^ 1)
		}
		e.vanishing = append(e.vanishing, level)
	}
	return e
}

// scratchRows is how many rows encode needs beside the shards: the coefficients, and the points behind the last shard.
func (e *evaluator) scratchRows() int { return e.span + (e.span-e.n%e.span)%e.span }

// encode computes the shards from k on. scratch has scratchRows of their length.
func (e *evaluator) encode(shards, scratch [][]byte) {
	coefficients, behind := scratch[:e.span], scratch[e.span:]
	for i, row := range coefficients {
		if i < e.k {
			copy(row, shards[i])
		} else {
			clear(row)
		}
	}
	e.interpolate(coefficients, 0, e.k)
	rows := make([][]byte, maxMatrix)[:e.span] // on the stack
	for base := (e.n - 1) / e.span * e.span; base >= 0; base -= e.span {
		for i := range rows {
			switch s := base + i; {
			case s < e.k: // nobody needs the coefficients after the first points, which come last
				rows[i] = coefficients[i]
			case s < e.n:
				rows[i] = shards[s]
			default:
				rows[i] = behind[s-e.n]
			}
		}
		e.evaluate(rows, coefficients, base, max(e.k-base, 0), min(e.n-base, e.span))
	}
}

// pointScratch is memory for encode that is used again.
type pointScratch struct {
	rows   [][]byte
	memory []byte
}

func (s *pointScratch) of(rows, width int) [][]byte {
	s.rows, s.memory = grow(s.rows, rows), grow(s.memory, rows*width)
	for i := range s.rows {
		s.rows[i] = s.memory[i*width : (i+1)*width]
	}
	return s.rows
}

// add is to += c * from.
func (e *evaluator) add(c byte, from, to []byte) {
	if c != 0 {
		e.mul.GalMulSliceXor(c, from, to)
	}
}

// halves splits a polynomial low + v * high, v being the vanishing polynomial of half of its points. v is t on the
// first half of the points from base on, and t + 1 on the second.
func (e *evaluator) halves(rows [][]byte, base int) (low, high [][]byte, t byte) {
	half := len(rows) / 2
	return rows[:half], rows[half:], e.vanishing[bits.Len(uint(half))-1][base]
}

// interpolate replaces the values at the first k points from base on by the polynomial's coefficients. The rows behind
// them have their coefficients already.
func (e *evaluator) interpolate(rows [][]byte, base, k int) {
	if k == 0 || len(rows) == 1 {
		return
	}
	low, high, t := e.halves(rows, base)
	half := len(low)
	if k < half {
		for i := k; i < half; i++ {
			e.add(t, high[i], low[i])
		}
		e.interpolate(low, base, k)
		for i := range low {
			e.add(t, high[i], low[i])
		}
		return
	}
	e.interpolate(low, base, half)
	for i := k - half; i < half; i++ {
		e.add(1, low[i], high[i])
	}
	e.interpolate(high, base+half, k-half)
	for i := range low {
		factors[t].unbutterfly(low[i], high[i])
	}
}

// evaluate writes a polynomial's values at the points from base on, of which only [lo, hi) are wanted. A row may be
// that of its coefficient.
func (e *evaluator) evaluate(rows, coefficients [][]byte, base, lo, hi int) {
	if lo >= hi {
		return
	}
	if len(rows) == 1 {
		copy(rows[0], coefficients[0])
		return
	}
	low, high, t := e.halves(rows, base)
	half := len(low)
	for i := range low {
		factors[t].butterfly(low[i], high[i], coefficients[i], coefficients[half+i])
	}
	if half > 1 {
		e.evaluate(low, low, base, lo, min(hi, half))
		e.evaluate(high, high, base+half, max(lo-half, 0), hi-half)
	}
}
