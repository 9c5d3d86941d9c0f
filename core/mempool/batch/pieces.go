package batch

import (
	"cmp"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// Piece is a contiguous range of one batch's transaction data that is part of a payload. It includes the length
// prefixes.
type Piece struct {
	Batch    int // Index of the batch in the list of references.
	At, Size int
}

// Pieces returns the byte ranges that make up the payload of Merge, in order. A node that stores the batches therefore
// does not need to store the payload too. The references must have been accepted by Merge.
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

// span is a contiguous range of a batch's transactions within one namespace.
type span struct {
	Piece
	namespace   types.NamespaceID
	from, until int // Index range of the span's transactions in the batch.
}

// spans returns the parts of the batches that the references select, in payload order.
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
