package savoiardi

import (
	"math/bits"
	"slices"

	"github.com/klauspost/reedsolomon"

	"github.com/espresso-avs/espresso/core/tiramisu/simdhash"
)

// evaluator computes the parity of the matrix code with a fast Fourier transform. For each column of bytes, shard s is
// the value at point s of the polynomial of degree below k that interpolates the data shards. Points that differ only
// in their lowest bits form a subspace, over which evaluation takes n log n steps instead of the matrix's n·k (Lin,
// Chung and Han, "Novel Polynomial Basis and Its Application to Reed-Solomon Erasure Codes").
type evaluator struct {
	circuit
	// vanishing[j] holds the values at all points of the polynomial that is 0 on the first 2^j points and 1 at point
	// 2^j. The polynomial is linear, so it is equal at points that differ only in their lowest j bits.
	vanishing [][256]byte
}

// fasterSchedule returns an FFT-based program that computes the code's parity shards, or nil if the Reed-Solomon
// library is at least as fast. That is the case for the GF(2^16) code, and on processors with GFNI or without AVX2.
func fasterSchedule(c Code) *schedule {
	if c.ID() != CodeGF8 || !simdhash.LacksGFNI() {
		return nil
	}
	return newSchedule(c)
}

func newSchedule(c Code) *schedule {
	levels := bits.Len(uint(c.K - 1))
	e := &evaluator{circuit{Code: c}, vanishing(levels)}
	coefficients := slices.Repeat([]row{e.zero()}, 1<<levels)
	for i := range c.K {
		coefficients[i] = row(i)
	}
	e.interpolate(coefficients, 0, c.K)
	var values []row
	for base := 0; base < c.N; base = len(values) {
		values = append(values, coefficients...)
		e.evaluate(values[base:], base)
	}
	return e.compile(values[c.K:c.N])
}

func vanishing(levels int) [][256]byte {
	var next [256]byte
	for x := range next {
		next[x] = byte(x)
	}
	out := make([][256]byte, levels)
	for j := range out {
		scale := &factors[reedsolomon.Inv(next[1<<j])]
		for x := range next {
			v := scale.times(next[x])
			out[j][x], next[x] = v, factors[v].times(v^1)
		}
	}
	return out
}

// halves splits a polynomial into low + v * high, where v is the vanishing polynomial of half of its points. Starting
// at base, v equals t on the first half of the points and t + 1 on the second half.
func (e *evaluator) halves(rows []row, base int) (low, high []row, t byte) {
	half := len(rows) / 2
	return rows[:half], rows[half:], e.vanishing[bits.Len(uint(half))-1][base]
}

// interpolate replaces the values at the k points starting at base with the polynomial's coefficients. The remaining
// rows must already hold their coefficients.
func (e *evaluator) interpolate(rows []row, base, k int) {
	if k == 0 || len(rows) == 1 {
		return
	}
	low, high, t := e.halves(rows, base)
	half, known := len(low), slices.Clone(rows[k:])
	for i := k; i < half; i++ {
		low[i] = e.mulAdd(low[i], t, high[i])
	}
	e.interpolate(low, base, min(k, half))
	if k > half {
		for i := k - half; i < half; i++ {
			high[i] = e.mulAdd(high[i], 1, low[i])
		}
		e.interpolate(high, base+half, k-half)
	}
	copy(rows[k:], known)
	for i := range min(k, half) {
		if half+i < k {
			high[i] = e.mulAdd(high[i], 1, low[i])
		}
		low[i] = e.mulAdd(low[i], t, high[i])
	}
}

// evaluate replaces a polynomial's coefficients with its values at the points starting at base.
func (e *evaluator) evaluate(rows []row, base int) {
	if len(rows) == 1 {
		return
	}
	low, high, t := e.halves(rows, base)
	for i := range low {
		low[i] = e.mulAdd(low[i], t, high[i])
		high[i] = e.mulAdd(high[i], 1, low[i])
	}
	e.evaluate(low, base)
	e.evaluate(high, base+len(low))
}
