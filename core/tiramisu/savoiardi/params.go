package savoiardi

import (
	"errors"
	"fmt"
	"math/bits"

	"github.com/espresso-avs/espresso/core/types"
)

// Limits of the format. Decoders check them before they allocate memory.
const (
	// MaxPayload is the maximum payload size in bytes. A chain's parameters can set a lower limit.
	MaxPayload = 128 << 20
	// ChunkSize is the number of bytes in one Merkle leaf.
	ChunkSize = 1024
	// align divides the length of every shard, because the Leopard Reed-Solomon code works on 64-byte columns.
	align = 64
	// maxMatrix is the largest number of shards that the matrix-based Reed-Solomon code over GF(2^8) supports.
	maxMatrix = 256
	// maxParity is the maximum number of parity shards that the Leopard Reed-Solomon code supports in GF(2^16).
	maxParity = 32_768
)

// CodeID identifies an erasure code in the commitment.
type CodeID uint8

// The codes. The numbers are part of the commitment.
const (
	CodeGF8  CodeID = 1 // Reed-Solomon over GF(2^8), systematic Vandermonde matrix, N <= 256
	CodeGF16 CodeID = 2 // Leopard over GF(2^16)
)

// ErrParams is wrapped by every error for invalid weights or code parameters.
var ErrParams = errors.New("invalid erasure code parameters")

// Code holds the dimensions of an epoch's erasure code. Any K of the N shards recover the payload, and the first K
// contain the payload itself.
type Code struct{ K, N int }

// ID returns the erasure code that is used for N shards.
func (c Code) ID() CodeID {
	if c.N <= maxMatrix {
		return CodeGF8
	}
	return CodeGF16
}

// Check returns ErrParams if no committee can have these dimensions.
func (c Code) Check() error {
	if c.K < 1 || c.N <= c.K || c.N-c.K > maxParity || c.N > 1<<16 {
		return fmt.Errorf("%w: %d of %d shards", ErrParams, c.K, c.N)
	}
	return nil
}

// ShardSize returns the length of each shard for a payload of size bytes, which is 64 * ceil(ceil(size/k)/64).
func (c Code) ShardSize(size uint64) int {
	k := uint64(c.K)
	return int(((size+k-1)/k + align - 1) / align * align)
}

// chunks returns the number of Merkle leaves in a shard of the given length.
func chunks(shard int) int { return (shard + ChunkSize - 1) / ChunkSize }

// Params holds a committee's erasure code and the assignment of shards to operators. It is immutable.
type Params struct {
	Code
	first []int // first[i] is the first shard of operator i; first[n] = N
}

// NewParams derives the code from the committee's weights, in committee order. With total weight W and M units of stake
// (see granularity), operator i gets ceil(M*w_i/W) consecutive shards and k = floor(M/3)+1, so every set of operators
// with more than a third of the stake holds at least k shards.
func NewParams(weights []types.Weight) (*Params, error) {
	n := len(weights)
	if n == 0 || n > types.MaxOperators {
		return nil, fmt.Errorf("%w: %d operators, at most %d", ErrParams, n, types.MaxOperators)
	}
	var total uint64
	for i, w := range weights {
		sum, carry := bits.Add64(total, uint64(w), 0)
		if w == 0 || carry != 0 {
			return nil, fmt.Errorf("%w: weight %d of operator %d is zero or overflows the total", ErrParams, w, i)
		}
		total = sum
	}
	m := uint64(granularity(n))
	first := make([]int, n+1)
	for i, w := range weights {
		first[i+1] = first[i] + int(ceilMulDiv(m, uint64(w), total))
	}
	p := &Params{Code: Code{K: int(m/3) + 1, N: first[n]}, first: first}
	return p, p.Check()
}

// granularity returns M in docs/internals/tiramisu.md, the number of units into which the stake of n operators is
// divided.
func granularity(n int) int {
	switch {
	case n <= 28:
		return 8 * n // fewer than 9n <= 252 shards, which fits the GF(2^8) code
	case n <= 48:
		return maxMatrix + 1 - n // at most 256 shards, which still fits the GF(2^8) code
	default:
		return min(8*n, (maxParity-n)*3/2) // at most 32,768 parity shards
	}
}

// ceilMulDiv returns ceil(a*b/c). b must not exceed c.
func ceilMulDiv(a, b, c uint64) uint64 {
	hi, lo := bits.Mul64(a, b)
	q, r := bits.Div64(hi, lo, c)
	if r != 0 {
		q++
	}
	return q
}

// Operators returns the size of the committee.
func (p *Params) Operators() int { return len(p.first) - 1 }

// Range returns the first shard of operator i and its number of shards. Both are 0 if i is not in the committee.
func (p *Params) Range(i types.OperatorIndex) (first, count int) {
	if int(i) >= p.Operators() {
		return 0, 0
	}
	return p.first[i], p.first[i+1] - p.first[i]
}
