package batch

import (
	"cmp"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// Piece is a run of bytes that a payload has of one batch: of what its transactions take, each with its prefix.
type Piece struct {
	Batch    int // place among the references
	At, Size int
}

// Pieces says where everything stands that Merge gives, in its order: a node that keeps the batches need not keep the
// payload as well. The references have passed Merge.
func Pieces(refs []Ref, batches []*Batch) (out []Piece) {
	for _, s := range spans(refs, batches) {
		if n := len(out); n > 0 && out[n-1].Batch == s.Batch && out[n-1].At+out[n-1].Size == s.At {
			out[n-1].Size += s.Size
		} else {
			out = append(out, s.Piece)
		}
	}
	return out
}

// span is a piece within one namespace.
type span struct {
	Piece
	namespace   types.NamespaceID
	from, until int // its transactions, by their places in the batch
}

// spans are what references take of their batches, in the order of a payload.
func spans(refs []Ref, batches []*Batch) (out []span) {
	for i, b := range batches {
		at, open := 0, false
		for j, tx := range b.txs {
			taken := !refs[i].Skip.Has(types.OperatorIndex(j))
			if taken {
				if !open || out[len(out)-1].namespace != tx.Namespace {
					out = append(out, span{Piece{i, at, 0}, tx.Namespace, j, j})
				}
				last := &out[len(out)-1]
				last.Size, last.until = last.Size+tx.Size(), j+1
			}
			at, open = at+tx.Size(), taken
		}
	}
	slices.SortStableFunc(out, func(a, b span) int { return cmp.Compare(a.namespace, b.namespace) })
	return out
}
