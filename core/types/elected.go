package types

// ElectedLanes lists the lanes that won the fallback eras of one epoch, in order and without gaps. Entry f/2 belongs to
// era f. Timeouts sign its root, so that a contract can judge them without verifying a coin (Rule R14).
type ElectedLanes []Lane

// Before returns the lanes of the fallback eras before era. ok is false if the list lacks some of them.
func (l ElectedLanes) Before(era Era) (lanes ElectedLanes, ok bool) {
	n := uint64(era / 2)
	if n > uint64(len(l)) {
		return nil, false
	}
	return l[:n:n], true
}

// Of returns the lane that won the fallback era f, or zero if the list has no such era.
func (l ElectedLanes) Of(f Era) Lane {
	if f.Steady() || uint64(f/2) >= uint64(len(l)) {
		return 0
	}
	return l[f/2]
}

// Root returns the root of a Tree whose entries are keccak256(abi.encode(era, lane)), or zero for an empty list.
func (l ElectedLanes) Root() Hash {
	if len(l) == 0 {
		return Hash{}
	}
	return subtree(l.entries())
}

// Path returns the inclusion proof for the fallback era f, which must be in the list.
func (l ElectedLanes) Path(f Era) []Hash { return TreeProof(l.entries(), uint64(f/2)) }

func (l ElectedLanes) entries() []Hash {
	out := make([]Hash, len(l))
	for i, lane := range l {
		out[i] = electedEntry(Era(2*i+1), lane)
	}
	return out
}

func electedEntry(f Era, lane Lane) Hash {
	return hashWords(uintWord(uint64(f)), uintWord(uint64(lane)))
}

// Names reports whether path proves that the timeout names lane as the winner of the earlier fallback era f.
func (t Timeout) Names(f Era, lane Lane, path []Hash) bool {
	return !f.Steady() && VerifyTree(t.Elected, uint64(t.Era/2), uint64(f/2), electedEntry(f, lane), path)
}

// ElectedLanes appends a list of lanes, prefixed with its length.
func (w *Writer) ElectedLanes(l ElectedLanes) {
	w.U32(uint32(len(l)))
	for _, lane := range l {
		w.U32(uint32(lane))
	}
}

// ElectedLanes reads a list of lanes.
func (r *Reader) ElectedLanes() (l ElectedLanes) {
	for range r.Count(MaxMessage/4, 4) {
		l = append(l, Lane(r.U32()))
	}
	return l
}

// electedMarker precedes a nonzero root. It is written where a presence byte (0 or 1) would otherwise follow, so
// messages without a root have the same bytes in every protocol version.
const electedMarker = 2

// elected appends root unless it is zero, and reports whether it did.
func (w *Writer) elected(root Hash) bool {
	if root.IsZero() {
		return false
	}
	w.U8(electedMarker)
	w.Raw(root[:])
	return true
}

func (r *Reader) elected() Hash {
	if len(r.b) == 0 || r.b[0] != electedMarker {
		return Hash{}
	}
	r.U8()
	root := r.Hash()
	if root.IsZero() {
		r.Fail("the root of the elected lanes is present but zero")
	}
	return root
}
