package twohop

import (
	"math/bits"

	"github.com/espresso-avs/espresso/core/types"
)

const (
	// minPiece is about the smallest useful piece in bytes. A small batch has fewer pieces, because every forwarded
	// piece costs a message and a Merkle path.
	minPiece = 2 << 10
	// sparePieces are added to the first round of a small batch. It has few forwarders, so more than a third of them
	// could easily be faulty.
	sparePieces = 2
	// directBytes is the most that an author uploads to send a batch whole, if it could also use forwarders.
	directBytes = 32 << 10
)

// Stakes is the stake table of a committee.
type Stakes struct {
	Weights []types.Weight // Each operator's stake, by index.
	Quorum  types.Weight
	Hubs    bool // Set if the operators are hubs, which all have the weight 1.
}

// Plan assigns the pieces of a batch to operators.
type Plan struct {
	Needed, Total int
	// First lists the forwarders of the first round. First[i] forwards piece i. It is empty if Needed is 1, in which
	// case the author sends the only piece to every operator itself.
	First []types.OperatorIndex
}

// NewPlan returns the plan for an encoded batch of size bytes. The candidates are the connected operators other than
// the author, in the order in which they should be used. It returns nil if there are too few of them.
//
// The first round gives one piece to each forwarder, so that all operators upload the same amount. It succeeds if two
// thirds of the forwarders are honest. The remaining pieces are for the retry round (see Stakes.RetryPieces).
func NewPlan(s Stakes, candidates []types.OperatorIndex, size int) *Plan {
	n := len(s.Weights)
	if size <= minPiece || size*(n-1) <= directBytes {
		return &Plan{Needed: 1, Total: 1}
	}
	needed := min(2*len(candidates)/3, divideUp(size, minPiece))
	first := candidates[:min(len(candidates), divideUp(3*needed, 2)+sparePieces)]
	h := Header{Size: size, Needed: needed, Total: len(first)}
	if needed < 2 || !h.Fits(n) {
		return nil
	}
	return &Plan{Needed: needed, Total: len(first) + s.RetryTotal(needed), First: first}
}

// RetryTotal returns the number of different pieces in the retry round. They have the highest indexes.
func (s Stakes) RetryTotal(needed int) int {
	retried := 0
	for i := range types.OperatorIndex(len(s.Weights)) {
		retried += s.RetryPieces(i, needed)
	}
	return divideUp(retried, s.RetryCopies(needed))
}

// RetryPieces returns the number of pieces that an operator forwards in the retry round. It is the operator's fraction
// of a quorum's stake, times the needed pieces, rounded up. The operators of any quorum therefore hold enough pieces.
func (s Stakes) RetryPieces(i types.OperatorIndex, needed int) int {
	quorum := uint64(s.Quorum)
	high, low := bits.Mul64(min(uint64(s.Weights[i]), quorum), uint64(needed))
	count, rest := bits.Div64(high, low, quorum)
	return int(count + min(rest, 1))
}

// RetryCopies returns the number of operators that forward the same piece in the retry round. Hubs share pieces, such
// that any quorum still holds enough different ones. A piece for each of 256 hubs would need the code over GF(2^16),
// with which every hub takes milliseconds to restore even a small batch.
func (s Stakes) RetryCopies(needed int) int {
	if !s.Hubs {
		return 1
	}
	return max(1, int(s.Quorum)/needed)
}

// Fits reports whether an honest author could use this header in a committee of n operators. It rejects few large
// pieces, which would make a forwarder upload many times the size of the batch.
func (h *Header) Fits(n int) bool {
	if h.Needed == 1 {
		return h.Size <= directBytes
	}
	return h.Needed < n && h.Total <= 4*n && (4*h.Needed >= n || h.PieceSize() <= 2*minPiece)
}
