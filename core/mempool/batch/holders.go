package batch

import (
	"iter"
	"slices"

	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/types"
)

// holders maps each transaction to the pending batches that contain it, and remembers recently finalized transactions.
// It is optimized for the common case of one batch per transaction.
type holders struct {
	first  mempool.Records[entry]
	others map[types.Hash][]*entry // Any batches other than the first.
}

func newHolders(decided int) holders {
	return holders{first: mempool.NewRecords[entry](decided), others: map[types.Hash][]*entry{}}
}

func (h *holders) decided(tx types.Hash) bool {
	_, decided := h.first.Get(tx)
	return decided
}

// waits reports whether any pending batch contains tx, and whether more than one does.
func (h *holders) waits(tx types.Hash) (any, several bool) {
	first, _ := h.first.Get(tx)
	return first != nil, first != nil && len(h.others) > 0 && len(h.others[tx]) > 0
}

// add records that batch e contains tx. It returns false if tx is already finalized.
func (h *holders) add(tx types.Hash, e *entry) bool {
	first, decided := h.first.Get(tx)
	switch {
	case decided:
		return false
	case first == nil:
		h.first.Set(tx, e)
	default:
		h.others[tx] = append(h.others[tx], e)
	}
	return true
}

// of iterates over the batches that contain tx.
func (h *holders) of(tx types.Hash) iter.Seq[*entry] {
	first, _ := h.first.Get(tx)
	return all(first, h.others[tx])
}

func all(first *entry, others []*entry) iter.Seq[*entry] {
	return func(yield func(*entry) bool) {
		if first == nil || !yield(first) {
			return
		}
		for _, e := range others {
			if !yield(e) {
				return
			}
		}
	}
}

// decide marks tx as finalized and returns the batches that contained it. first is nil if there were none.
func (h *holders) decide(tx types.Hash) (first *entry, others []*entry) {
	if first = h.first.Decide(tx); first != nil && len(h.others) > 0 {
		others = h.others[tx]
		delete(h.others, tx)
	}
	return first, others
}

// drop removes batch e from the batches that are listed as containing tx. It returns false if tx is no longer pending.
func (h *holders) drop(tx types.Hash, e *entry) bool {
	first, _ := h.first.Get(tx)
	if first == nil {
		return false
	}
	others := h.others[tx]
	if first != e {
		others = slices.DeleteFunc(others, func(o *entry) bool { return o == e })
	} else if len(others) == 0 {
		h.first.Delete(tx)
	} else {
		h.first.Set(tx, others[0])
		others = others[1:]
	}
	if len(others) == 0 {
		delete(h.others, tx)
	} else {
		h.others[tx] = others
	}
	return true
}
