package savoiardi

import "github.com/klauspost/reedsolomon"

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

// butterfly is toLow = low + f·high and toHigh = toLow + high, in one pass over memory. The rows are equally long, a
// multiple of align, and may be written where they are read.
func (f *factor) butterfly(toLow, toHigh, low, high []byte) {
	if butterflyVector(f, toLow, toHigh, low, high) {
		return
	}
	for i, h := range high {
		toLow[i] = low[i] ^ f.times(h)
		toHigh[i] = toLow[i] ^ h
	}
}

// unbutterfly undoes butterfly in place.
func (f *factor) unbutterfly(low, high []byte) {
	if unbutterflyVector(f, low, high) {
		return
	}
	for i := range high {
		high[i] ^= low[i]
		low[i] ^= f.times(high[i])
	}
}
