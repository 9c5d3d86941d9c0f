package batch

import (
	"math/bits"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// A term is the time in which the same operators exchange batches. That is an epoch, or one draw of its hubs. Batches
// and their certificates name a term in their field Epoch. Its upper drawBits bits hold the draw, so the first term of
// an epoch equals that epoch. Terms must be compared with Precedes.
const (
	drawBits  = 24
	epochBits = 64 - drawBits
)

// Term returns the term of one draw of an epoch's hubs.
func Term(e types.Epoch, draw uint64) types.Epoch { return e | types.Epoch(draw<<epochBits) }

// TermOf returns the term of a block.
func TermOf(w *types.Words) types.Epoch {
	if !w.WithHubs() {
		return w.Slot.Epoch
	}
	return Term(w.Slot.Epoch, committee.DrawOf(w.Slot.Era))
}

// SplitTerm is the inverse of Term.
func SplitTerm(term types.Epoch) (e types.Epoch, draw uint64) {
	return term & (1<<epochBits - 1), uint64(term >> epochBits)
}

// Precedes reports whether term a is earlier than term b.
func Precedes(a, b types.Epoch) bool {
	return bits.RotateLeft64(uint64(a), drawBits) < bits.RotateLeft64(uint64(b), drawBits)
}

// Later returns the later one of two terms.
func Later(a, b types.Epoch) types.Epoch {
	if Precedes(a, b) {
		return b
	}
	return a
}
