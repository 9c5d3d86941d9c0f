package mempool

import (
	"iter"

	"github.com/espresso-avs/espresso/core/types"
)

// Records maps each pending transaction to a record. It also remembers the most recently finalized transactions, so
// that they are not ordered again. Both are stored in one table, because under load each lookup in a large table is a
// cache miss. Create it with NewRecords.
type Records[V any] struct {
	of      table[V]
	done    *V         // Sentinel record that marks a transaction as finalized.
	decided []halfHash // Ring buffer. Once it is full, the oldest entry is at next.
	next    int
	size    int
}

// halfHash is the first half of a transaction hash. It suffices as a key, because a second preimage takes 2^128
// attempts.
type halfHash [len(types.Hash{}) / 2]byte

func halfOf(h types.Hash) halfHash { return halfHash(h[:len(halfHash{})]) }

// NewRecords returns a table that remembers up to size finalized transactions. It allocates memory as it fills up.
func NewRecords[V any](size int) Records[V] {
	return Records[V]{of: newTable[V](), done: new(V), size: size}
}

// Get returns a transaction's record, or nil if it is not pending. decided reports whether it was finalized recently.
func (r *Records[V]) Get(tx types.Hash) (record *V, decided bool) {
	if record = r.of.get(halfOf(tx)); record == r.done {
		return nil, true
	}
	return record, false
}

// Prefetched iterates over txs with their indexes, and prefetches their records into the CPU cache in batches.
func (r *Records[V]) Prefetched(txs []types.Hash) iter.Seq2[int, types.Hash] {
	return func(yield func(int, types.Hash) bool) {
		for i := range txs {
			if i%prefetchBatch == 0 {
				r.prefetch(txs[i:min(i+prefetchBatch, len(txs))])
			}
			if !yield(i, txs[i]) {
				return
			}
		}
	}
}

func (r *Records[V]) prefetch(txs []types.Hash) {
	var keys [prefetchBatch]halfHash
	for i := range txs {
		keys[i] = halfOf(txs[i])
	}
	r.of.prefetch(keys[:len(txs)])
}

// Set adds or replaces a transaction's record.
func (r *Records[V]) Set(tx types.Hash, record *V) { r.of.set(halfOf(tx), record) }

// Delete removes the record of a pending transaction.
func (r *Records[V]) Delete(tx types.Hash) { r.of.delete(halfOf(tx)) }

// Decide marks a transaction as finalized and returns its previous record, if any. If the table already remembers size
// finalized transactions, it forgets the oldest one.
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
	if r.next%prefetchBatch == 0 {
		r.of.prefetch(r.decided[r.next:min(r.next+prefetchBatch, r.size)])
	}
	r.of.delete(r.decided[r.next])
	r.decided[r.next] = key
	if r.next++; r.next == r.size { // Avoids a division per transaction.
		r.next = 0
	}
	return was
}

// Len returns the number of pending transactions.
func (r *Records[V]) Len() int { return r.of.len() - len(r.decided) }
