package blob

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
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
	// Limit further restricts the references that count. A reference beyond it still makes later ones a repetition,
	// but its signature is only checked if one of those fits.
	Limit Limit

	first, next types.Height      // seen covers the heights from first to next-1
	seen        map[ID][]*ordered // the references to each blob, except those that are known to be invalid
}

// ordered is a reference that is valid at its position, if its signature is.
type ordered struct {
	*Reference
	committee      verify.Committee
	height         types.Height
	index          int
	checked, valid bool
}

// isValid checks the signature, unless an earlier call has.
func (o *ordered) isValid(v *Verifier) bool {
	if !o.checked {
		o.checked, o.valid = true, v.checkSignature(o.committee, o.Reference) == nil
	}
	return o.valid
}

func (o *ordered) isForged() bool { return o.checked && !o.valid }

// Read returns the entries of namespace ns at height h, in order. It omits the references that do not count.
//
// The result does not depend on earlier calls. If a valid reference covers heights that the reader has not just read,
// Read gets those from history, in descending order. They are fewer than Window. Errors come from history or from
// v.Committee, and the caller must retry the block.
func (r *Reader) Read(v *Verifier, h types.Height, ns types.NamespaceID, txs [][]byte,
	history History) ([]Entry, error) {
	if h != r.next || r.seen == nil {
		*r = Reader{Limit: r.Limit, first: h, next: h, seen: map[ID][]*ordered{}}
	}
	found, err := v.references(h, ns, txs, 0)
	if err != nil {
		return nil, err
	}
	references, inBlock := make([]*Reference, len(found)), map[ID][]*ordered{}
	for i, o := range found {
		references[i], inBlock[o.ID()] = o.Reference, append(inBlock[o.ID()], o)
	}
	counts, err := r.Limit.Select(references, func(i int) (bool, error) {
		o := found[i]
		if !o.isValid(v) {
			return false, nil
		}
		if err := r.readBackTo(max(o.From, 1), v, ns, history); err != nil {
			return false, err
		}
		return !o.repeats(v, inBlock[o.ID()]) && !o.repeats(v, r.seen[o.ID()]), nil
	})
	if err != nil {
		return nil, err
	}
	r.remember(found)
	if r.next++; h%Window == 0 {
		r.forgetUpTo(h - min(h, Window))
	}
	return entries(txs, found, counts), nil
}

// repeats reports whether a valid one of others precedes o at the height From or later.
func (o *ordered) repeats(v *Verifier, others []*ordered) bool {
	return slices.ContainsFunc(others, func(other *ordered) bool {
		earlier := other.height < o.height || other.index < o.index
		return earlier && other.height >= o.From && other.isValid(v)
	})
}

// remember records references. A valid one replaces those of its blob that are not from a later block, so replays do
// not accumulate.
func (r *Reader) remember(found []*ordered) {
	for _, o := range found {
		known := r.seen[o.ID()]
		if o.valid {
			known = slices.DeleteFunc(known, func(other *ordered) bool { return other.height <= o.height })
		}
		if !o.isForged() {
			r.seen[o.ID()] = append(known, o)
		}
	}
}

func (r *Reader) forgetUpTo(h types.Height) {
	for id, known := range r.seen {
		r.seen[id] = slices.DeleteFunc(known, func(o *ordered) bool { return o.height <= h })
	}
	maps.DeleteFunc(r.seen, func(_ ID, known []*ordered) bool { return len(known) == 0 })
}

// readBackTo records the references of the heights that the reader has not read, starting at from.
func (r *Reader) readBackTo(from types.Height, v *Verifier, ns types.NamespaceID, history History) error {
	epoch := v.Params.EpochOf(r.next)
	for ; r.first > from; r.first-- {
		txs, err := history(r.first - 1)
		var found []*ordered
		if err == nil { // Older references cannot recur, and the caller may not have their stake table.
			found, err = v.references(r.first-1, ns, txs, epoch-min(epoch, 1))
		}
		if err != nil {
			return fmt.Errorf("look for earlier blob references at height %d: %w", r.first-1, err)
		}
		r.remember(found)
	}
	return nil
}

// references returns the references among txs that are from the epoch oldest or later, and that pass all checks except
// that of the signature.
func (v *Verifier) references(h types.Height, ns types.NamespaceID, txs [][]byte,
	oldest types.Epoch) (out []*ordered, err error) {
	for i, tx := range txs {
		if !IsReference(tx) {
			continue
		}
		ref, err := Decode(tx)
		if err != nil || ref.Epoch < oldest {
			continue
		}
		if com, err := v.checkPosition(h, ns, ref, len(tx)); err == nil {
			out = append(out, &ordered{Reference: ref, committee: com, height: h, index: i})
		} else if !errors.Is(err, ErrInvalid) {
			return nil, err
		}
	}
	return out, nil
}

// entries returns the ordinary transactions among txs, and the references that count.
func entries(txs [][]byte, found []*ordered, counts []bool) []Entry {
	out := make([]Entry, 0, len(txs))
	for i, tx := range txs {
		if !IsReference(tx) {
			out = append(out, Entry{Index: i, Data: tx})
		} else if len(found) > 0 && found[0].index == i {
			if counts[0] {
				out = append(out, Entry{Index: i, Data: tx, Reference: found[0].Reference})
			}
			found, counts = found[1:], counts[1:]
		}
	}
	return out
}
