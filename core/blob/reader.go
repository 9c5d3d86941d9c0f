package blob

import (
	"errors"
	"fmt"
	"maps"

	"github.com/espresso-avs/espresso/core/types"
)

// Entry is an ordinary transaction, or a reference that counts.
type Entry struct {
	Index     int        // position among the namespace's transactions in the block
	Data      []byte     // the transaction as it was ordered
	Reference *Reference // nil for an ordinary transaction
}

// History returns the verified transactions of a reader's namespace at an earlier height.
type History func(types.Height) ([][]byte, error)

// Reader decides which references of one namespace count. A valid reference counts unless another valid reference with
// the same ID precedes it at the height From or later. Each receipt therefore causes at most one download, however
// often it is replayed. The zero value is ready to use. A Reader is not safe for concurrent use.
type Reader struct {
	first, next types.Height        // seen covers the heights from first to next-1
	seen        map[ID]types.Height // the last height with a valid reference to each blob
}

// Read returns the entries of namespace ns at height h, in order. It omits the references that do not count.
//
// The result does not depend on earlier calls. If a valid reference covers heights that the reader has not just read,
// Read gets those from history, in descending order. They are fewer than Window. Errors come from history or from
// v.Committee, and the caller must retry the block.
func (r *Reader) Read(v *Verifier, h types.Height, ns types.NamespaceID, txs [][]byte,
	history History) ([]Entry, error) {
	if h != r.next || r.seen == nil {
		*r = Reader{first: h, next: h, seen: map[ID]types.Height{}}
	}
	valid, err := v.entries(h, ns, txs)
	if err != nil {
		return nil, err
	}
	for _, e := range valid {
		for e.Reference != nil && r.first > max(e.Reference.From, 1) {
			if err := r.readEarlier(v, ns, history); err != nil {
				return nil, fmt.Errorf("look for earlier blob references at height %d: %w", r.first-1, err)
			}
		}
	}
	out := valid[:0]
	for _, e := range valid {
		if ref := e.Reference; ref != nil {
			last, seen := r.seen[ref.ID()]
			if r.seen[ref.ID()] = h; seen && last >= ref.From {
				continue
			}
		}
		out = append(out, e)
	}
	if r.next++; h%Window == 0 {
		maps.DeleteFunc(r.seen, func(_ ID, last types.Height) bool { return last+Window <= h })
	}
	return out, nil
}

// readEarlier records the valid references at the height before r.first.
func (r *Reader) readEarlier(v *Verifier, ns types.NamespaceID, history History) error {
	h := r.first - 1
	txs, err := history(h)
	if err != nil {
		return err
	}
	for _, tx := range txs {
		// Older references cannot recur, and the caller may not have their stake table.
		if ref, err := Decode(tx); err != nil || ref.Epoch+1 < v.Params.EpochOf(r.next) {
			continue
		}
		if ref, err := v.Verify(h, ns, tx); err == nil {
			r.seen[ref.ID()] = max(r.seen[ref.ID()], h)
		} else if !errors.Is(err, ErrInvalid) {
			return err
		}
	}
	r.first = h
	return nil
}

// entries returns the ordinary transactions and the valid references among txs.
func (v *Verifier) entries(h types.Height, ns types.NamespaceID, txs [][]byte) ([]Entry, error) {
	out := make([]Entry, 0, len(txs))
	for i, tx := range txs {
		if !IsReference(tx) {
			out = append(out, Entry{Index: i, Data: tx})
		} else if ref, err := v.Verify(h, ns, tx); err == nil {
			out = append(out, Entry{Index: i, Data: tx, Reference: ref})
		} else if !errors.Is(err, ErrInvalid) {
			return nil, err
		}
	}
	return out, nil
}
