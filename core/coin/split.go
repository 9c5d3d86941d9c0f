package coin

import (
	"math/bits"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// Split is the distribution of a coin's shares among the operators. Computing the coin takes Need out of Total shares.
type Split struct {
	Shares []int // Number of shares per operator. An operator with little stake may have none.
	Total  int
	Need   int
}

// NewSplit rounds the weights to a small number of shares, such that operators with less than one third of the stake
// never hold Need shares, and the remaining operators always do. More equal weights need fewer shares, down to n for n
// equal operators. If the total weight is zero, there are no shares and the coin cannot be computed.
func NewSplit(weights []types.Weight) Split {
	var total types.Weight
	for _, w := range weights {
		total += w
	}
	if total == 0 {
		return Split{Shares: make([]int, len(weights)), Need: 1}
	}
	order := make([]int, len(weights))
	for i := range order {
		order[i] = i
	}
	// The loop tries ever larger share counts, and ends by 3n shares at the latest. Rounding adds at most half a share
	// per operator, while one third and two thirds of the stake differ by one third of all shares.
	for aim := uint64(1); ; aim += 1 + aim/16 {
		s := Split{Shares: make([]int, len(weights))}
		for i, w := range weights {
			s.Shares[i] = int(rounded(uint64(w), aim, uint64(total)))
			s.Total += s.Shares[i]
		}
		if most := s.maxShares(order, weights, total/3); 2*most < s.Total {
			s.Need = most + 1
			return s
		}
	}
}

// rounded returns w·aim/total, rounded to the nearest integer. w must not exceed total.
func rounded(w, aim, total uint64) uint64 {
	hi, lo := bits.Mul64(w, aim)
	lo, carry := bits.Add64(lo, total/2, 0)
	q, _ := bits.Div64(hi+carry, lo, total)
	return q
}

// maxShares returns an upper bound on the shares of any set of operators with a total stake of at most limit. It solves
// the fractional knapsack problem, taking the operators with the most shares per stake first.
func (s *Split) maxShares(order []int, weights []types.Weight, limit types.Weight) int {
	slices.SortFunc(order, func(a, b int) int { // Sort by shares per stake, in descending order.
		ahi, alo := bits.Mul64(uint64(s.Shares[a]), uint64(weights[b]))
		bhi, blo := bits.Mul64(uint64(s.Shares[b]), uint64(weights[a]))
		switch {
		case ahi != bhi:
			return sign(bhi < ahi)
		case alo != blo:
			return sign(blo < alo)
		}
		return a - b
	})
	sum := 0
	for _, i := range order {
		if weights[i] > limit {
			hi, lo := bits.Mul64(uint64(s.Shares[i]), uint64(limit))
			part, _ := bits.Div64(hi, lo, uint64(weights[i]))
			return sum + int(part)
		}
		sum, limit = sum+s.Shares[i], limit-weights[i]
	}
	return sum
}

func sign(first bool) int {
	if first {
		return -1
	}
	return 1
}

// Enough reports whether the signers hold enough shares to compute the coin. It ignores signers outside the table.
func (s *Split) Enough(signers types.Bitmap) bool {
	held := 0
	for i := range signers.All() {
		if int(i) < len(s.Shares) {
			held += s.Shares[i]
		}
	}
	return held >= s.Need
}
