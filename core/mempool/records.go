package mempool

import (
	"iter"

	"github.com/espresso-avs/espresso/core/types"
)

// Records has one record of each transaction that somebody waits for, and remembers the last ones that were decided, so
// that nothing is ordered again soon after. Both stand in one table, for under load every further look at a large one
// waits for memory. Make it with NewRecords.
type Records[V any] struct {
	of      table[V]
	done    *V     // in the place of a record: the transaction was decided
	decided []half // oldest at next, once there are as many as size
	next    int
	size    int
}

// half a hash tells transactions apart: finding another one with the same half takes 2^128 tries.
type half [len(types.Hash{}) / 2]byte

func halfOf(h types.Hash) half { return half(h[:len(half{})]) }

// NewRecords remembers so many decided transactions; memory grows with what it holds.
func NewRecords[V any](size int) Records[V] {
	return Records[V]{of: newTable[V](), done: new(V), size: size}
}

// Get is a transaction's record, nil if nobody waits for it. decided: it is among the remembered ones.
func (r *Records[V]) Get(tx types.Hash) (record *V, decided bool) {
	if record = r.of.get(halfOf(tx)); record == r.done {
		return nil, true
	}
	return record, false
}

// Prefetched yields transactions with their places, each when its record is in the cache.
func (r *Records[V]) Prefetched(txs []types.Hash) iter.Seq2[int, types.Hash] {
	return func(yield func(int, types.Hash) bool) {
		for i := range txs {
			if i%prefetched == 0 {
				r.prefetch(txs[i:min(i+prefetched, len(txs))])
			}
			if !yield(i, txs[i]) {
				return
			}
		}
	}
}

func (r *Records[V]) prefetch(txs []types.Hash) {
	var keys [prefetched]half
	for i := range txs {
		keys[i] = halfOf(txs[i])
	}
	r.of.prefetch(keys[:len(txs)])
}

// Set puts a record in the place of the one before.
func (r *Records[V]) Set(tx types.Hash, record *V) { r.of.set(halfOf(tx), record) }

// Delete forgets a transaction that nobody waits for any longer.
func (r *Records[V]) Delete(tx types.Hash) { r.of.delete(halfOf(tx)) }

// Decide remembers a transaction, in the place of the oldest one when there are enough, and gives the record that it
// had.
func (r *Records[V]) Decide(tx types.Hash) (was *V) {
	key := halfOf(tx)
	_, s := r.of.find(key)
	if s != nil {
		was = s.value
	}
	switch {
	case was == r.done:
		return nil
	case r.size <= 0:
		if was != nil {
			r.of.delete(key)
		}
		return was
	case was != nil:
		s.value = r.done
	default:
		r.of.set(key, r.done)
	}
	if len(r.decided) < r.size {
		r.decided = append(r.decided, key)
		return was
	}
	if r.next%prefetched == 0 {
		r.of.prefetch(r.decided[r.next:min(r.next+prefetched, r.size)])
	}
	r.of.delete(r.decided[r.next])
	r.decided[r.next] = key
	if r.next++; r.next == r.size { // spares a division for every transaction
		r.next = 0
	}
	return was
}

// Len is how many transactions somebody waits for.
func (r *Records[V]) Len() int { return r.of.len() - len(r.decided) }
