package fair

import (
	"bytes"
	"cmp"
	"container/heap"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// These limits are part of the rules. All readers must use the same values.
const (
	// Memory is the number of blocks for which a list waits for its cut-off, and for which a cut-off excludes late
	// lists.
	Memory = 1024
	// MaxPerBlock is the number of lists and cut-offs that a reader examines in a block without
	// types.FlagPadded.
	MaxPerBlock = 256
	// MaxInvalid is the number of invalid lists and cut-offs after which a reader ignores the rest of such a block.
	// Operators submit an ignored list again, so a leader gains nothing over leaving it out.
	MaxInvalid = 4
)

// First returns the height at which a Reader must start, so that its results from the given height on agree with those
// of every other reader. Those results depend on the lists of the last Memory blocks, and whether such a list is late
// depends on the Memory blocks before it.
func First(from types.Height) types.Height { return from - min(from, 2*Memory) }

// Stamp identifies a list by its timestamp and its transactions.
type Stamp struct {
	TimeMs uint64
	Hash   types.Hash
}

// Compare orders lists for delivery. The hash breaks ties, so that the leader has no influence.
func (s Stamp) Compare(other Stamp) int {
	return cmp.Or(cmp.Compare(s.TimeMs, other.TimeMs), bytes.Compare(s.Hash[:], other.Hash[:]))
}

// Stamp returns the identity of the list.
func (l *List) Stamp() Stamp { return Stamp{l.TimeMs(), l.Hash()} }

// Result is the effect of one block on a Reader.
type Result struct {
	Transactions [][]byte // the transactions that the block's cut-offs deliver, in their final order
	Accepted     []Stamp  // the valid lists of the block that are not late
	Delivered    []Stamp  // the lists that Transactions come from
	Truncated    bool     // the block reached MaxPerBlock or MaxInvalid, so the rest of it was ignored
}

// Reader puts a namespace into fair order. It is not safe for concurrent use.
type Reader struct {
	verifier Verifier
	lists    listHeap
	cutOffs  []seenCutOff // in ascending order of height, and descending order of time
}

type waitingList struct {
	Stamp
	height       types.Height
	transactions [][]byte
}

// listHeap has the list that is delivered next at its top. A dishonest signer can make many lists wait for a time in
// the future, so a cut-off must not have to sort them.
type listHeap []*waitingList

func (h listHeap) Len() int           { return len(h) }
func (h listHeap) Less(i, j int) bool { return h[i].Compare(h[j].Stamp) < 0 }
func (h listHeap) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }
func (h *listHeap) Push(l any)        { *h = append(*h, l.(*waitingList)) }

func (h *listHeap) Pop() any {
	last := len(*h) - 1
	l := (*h)[last]
	*h = slices.Delete(*h, last, last+1)
	return l
}

type seenCutOff struct {
	height types.Height
	timeMs uint64
}

// NewReader returns a reader that starts at the first block that it is given. See First.
func NewReader(v Verifier) *Reader { return &Reader{verifier: v} }

// Next is like NextIn, for a block without types.FlagPadded.
func (r *Reader) Next(height types.Height, current, previous verify.Committee, txs [][]byte) (out Result) {
	return r.NextIn(false, height, current, previous, txs)
}

// NextIn takes the namespace's transactions in a final block, and ignores everything except valid lists and cut-offs.
// Heights must ascend, and blocks without a transaction for which IsTagged is true may be left out. current is the
// committee of the block's epoch, and previous that of the epoch before, or nil in epoch 0.
//
// padded states whether the block has types.FlagPadded. Lists and cut-offs must then have the size that Pad gives them.
// That bounds the work instead of MaxPerBlock and MaxInvalid, so junk cannot hide what follows it.
func (r *Reader) NextIn(padded bool, height types.Height, current, previous verify.Committee,
	txs [][]byte) (out Result) {
	r.forget(height)
	examined, invalid := 0, 0
	for _, tx := range txs {
		if !IsTagged(tx) {
			continue
		}
		// Validity must not depend on the reader's state. Otherwise the limits would make each block depend on all
		// earlier ones, and First would be wrong.
		if l := r.validList(padded, current, previous, tx); l != nil {
			r.accept(height, l, &out)
		} else if c := r.validCutOff(padded, current, tx); c != nil {
			r.cut(height, c.TimeMs, &out)
		} else {
			invalid++
		}
		if examined++; !padded && (examined == MaxPerBlock || invalid == MaxInvalid) {
			out.Truncated = true
			break
		}
	}
	return out
}

// forget removes the lists and cut-offs that were ordered more than Memory blocks before height.
func (r *Reader) forget(height types.Height) {
	r.cutOffs = slices.DeleteFunc(r.cutOffs, func(c seenCutOff) bool { return c.height+Memory < height })
	before := len(r.lists)
	r.lists = slices.DeleteFunc(r.lists, func(l *waitingList) bool { return l.height+Memory < height })
	if len(r.lists) < before {
		heap.Init(&r.lists)
	}
}

// validList returns nil unless tx is a list that the current or the previous committee has signed.
func (r *Reader) validList(padded bool, current, previous verify.Committee, tx []byte) *List {
	l, err := DecodeList(tx)
	if err != nil || padded && len(tx) < paddedSize(l.Groups...) {
		return nil
	}
	if l.Epoch != current.Epoch() {
		current = previous
	}
	if r.verifier.List(current, l) != nil {
		return nil
	}
	return l
}

// validCutOff returns nil unless tx is a cut-off that the current committee has signed.
func (r *Reader) validCutOff(padded bool, current verify.Committee, tx []byte) *CutOff {
	c, err := DecodeCutOff(tx)
	if err != nil || padded && len(tx) < paddedSize(c.Group) || r.verifier.CutOff(current, c) != nil {
		return nil
	}
	return c
}

// accept keeps a list until its cut-off, unless that has already been ordered.
func (r *Reader) accept(height types.Height, l *List, out *Result) {
	if len(r.cutOffs) > 0 && l.TimeMs() <= r.CutOffMs() {
		return
	}
	stamp := l.Stamp()
	heap.Push(&r.lists, &waitingList{stamp, height, l.Transactions})
	out.Accepted = append(out.Accepted, stamp)
}

// cut delivers the waiting lists up to a time. A list that was ordered several times is delivered once.
func (r *Reader) cut(height types.Height, timeMs uint64, out *Result) {
	for len(r.cutOffs) > 0 && r.cutOffs[len(r.cutOffs)-1].timeMs <= timeMs {
		r.cutOffs = r.cutOffs[:len(r.cutOffs)-1]
	}
	r.cutOffs = append(r.cutOffs, seenCutOff{height, timeMs})
	for last := (*waitingList)(nil); len(r.lists) > 0 && r.lists[0].TimeMs <= timeMs; {
		l := r.lists[0]
		if heap.Pop(&r.lists); last == nil || l.Stamp != last.Stamp {
			out.Transactions = append(out.Transactions, l.transactions...)
			out.Delivered = append(out.Delivered, l.Stamp)
		}
		last = l
	}
}

// CutOffMs returns the latest time of a recent cut-off, or zero. A list with a timestamp up to it is late.
func (r *Reader) CutOffMs() uint64 {
	if len(r.cutOffs) == 0 {
		return 0
	}
	return r.cutOffs[0].timeMs
}

// Waiting returns the lists that are final and wait for a cut-off, as of the last block, in no particular order.
func (r *Reader) Waiting() []Stamp {
	out := make([]Stamp, len(r.lists))
	for i := range r.lists {
		out[i] = r.lists[i].Stamp
	}
	return out
}
