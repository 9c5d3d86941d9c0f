package fair

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// These constants are part of the rules. All operators and readers must use the same values.
const (
	// Protocol is the first protocol version under which operators provide fair ordering.
	Protocol types.Protocol = 3
	// TickMs is the resolution of timestamps. Operators round their clocks up to it, so that many of them sign the same
	// time and their signatures can be aggregated.
	TickMs = 20
	// CutOffMs is the interval between the times for which operators sign cut-offs.
	CutOffMs = 100
	// WindowMs is the time that a list has to reach the operators, counted from its timestamp.
	WindowMs = 400
	// MaxGroups is the maximum number of distinct times in a list.
	MaxGroups = 32
	// MaxTransactions is the maximum number of transactions in a list.
	MaxTransactions = 16_384
	// MaxListBytes is the maximum size of an encoded list.
	MaxListBytes = 256 << 10

	// minBytes is the size to which lists and cut-offs are padded, because each costs every reader a signature check.
	minBytes = 1 << 10
	// In a block with types.FlagPadded, they need this many bytes for that check, for the pairing of each group, and
	// for each key that is added up.
	bytesPerCheck, bytesPerGroup, bytesPerSigner = 3 << 10, 2 << 10, 8
)

var (
	listTag       = []byte("espresso/stamps\x01")
	cutOffTag     = []byte("espresso/cutoff\x01")
	submissionTag = []byte("espresso/fairtx\x01")
)

// Submission wraps a transaction for POST /v0/submit/submit. The operator that accepts it removes the wrapper and puts
// the transaction into a list.
func Submission(tx []byte) []byte { return append(bytes.Clone(submissionTag), tx...) }

// CutSubmission returns the transaction inside a Submission. The second result is false for any other data.
func CutSubmission(data []byte) (tx []byte, ok bool) { return bytes.CutPrefix(data, submissionTag) }

// IsList reports whether a transaction starts like a list. It may still be invalid.
func IsList(tx []byte) bool { return bytes.HasPrefix(tx, listTag) }

// IsTagged reports whether a transaction starts like a list or a cut-off. It may still be invalid.
func IsTagged(tx []byte) bool { return IsList(tx) || bytes.HasPrefix(tx, cutOffTag) }

// Group is the aggregate signature of the operators that signed the same time. Its encoding is
// time u64 ‖ signers ‖ signature.
type Group struct {
	TimeMs  uint64
	Signers types.Bitmap
	Sig     types.Signature
}

func (g *Group) write(w *types.Writer) {
	w.U64(g.TimeMs)
	w.Bitmap(g.Signers)
	w.Raw(g.Sig[:])
}

func readGroup(r *types.Reader) Group {
	g := Group{TimeMs: r.U64(), Signers: r.Bitmap()}
	r.Raw(g.Sig[:])
	return g
}

// List holds transactions that one operator accepted, and a quorum's signatures of Received. Its encoding is
// tag ‖ epoch u64 ‖ count u32 ‖ group… ‖ count u32 ‖ (length u32 ‖ bytes)… ‖ padding.
type List struct {
	Epoch        types.Epoch
	Groups       []Group // at least one, in ascending order of time
	Transactions [][]byte
}

// TimeMs returns the list's timestamp, which is the latest signed time.
func (l *List) TimeMs() uint64 { return l.Groups[len(l.Groups)-1].TimeMs }

// Hash returns the hash of the transactions, which the operators sign.
func (l *List) Hash() types.Hash {
	w := types.Writer{}
	l.writeTransactions(&w)
	return types.Keccak(w.Bytes())
}

func (l *List) writeTransactions(w *types.Writer) {
	w.U32(uint32(len(l.Transactions)))
	for _, tx := range l.Transactions {
		w.Var(tx)
	}
}

// Encode returns the list as the data of a sequencer transaction. The padding ends with salt, which readers ignore. A
// different salt makes the sequencer order the same list again.
func (l *List) Encode(salt uint64) []byte {
	w := types.Writer{}
	w.Raw(listTag)
	w.U64(uint64(l.Epoch))
	w.U32(uint32(len(l.Groups)))
	for i := range l.Groups {
		l.Groups[i].write(&w)
	}
	l.writeTransactions(&w)
	return pad(&w, salt)
}

// DecodeList parses a list without verifying its signatures. The error wraps types.ErrMalformed.
func DecodeList(tx []byte) (*List, error) {
	r := open(tx, listTag)
	l := &List{Epoch: types.Epoch(r.U64())}
	for range r.Count(MaxGroups, len(types.Signature{})) {
		l.Groups = append(l.Groups, readGroup(r))
	}
	for range r.Count(MaxTransactions, 4) {
		l.Transactions = append(l.Transactions, r.Var(MaxListBytes))
	}
	if len(l.Groups) == 0 {
		r.Fail("it has no signatures")
	}
	if err := r.Err(); err != nil {
		return nil, fmt.Errorf("decode a list of transactions: %w", err)
	}
	return l, nil
}

// CutOff is a quorum's signature of Complete, for the epoch of the block that contains it. Its encoding is
// tag ‖ window u64 ‖ group ‖ padding.
type CutOff struct {
	WindowMs uint64
	Group
}

// Encode returns the cut-off as the data of a sequencer transaction. The salt works as in List.Encode.
func (c *CutOff) Encode(salt uint64) []byte {
	w := types.Writer{}
	w.Raw(cutOffTag)
	w.U64(c.WindowMs)
	c.write(&w)
	return pad(&w, salt)
}

// DecodeCutOff parses a cut-off without verifying its signature. The error wraps types.ErrMalformed.
func DecodeCutOff(tx []byte) (*CutOff, error) {
	r := open(tx, cutOffTag)
	c := &CutOff{WindowMs: r.U64(), Group: readGroup(r)}
	if err := r.Err(); err != nil {
		return nil, fmt.Errorf("decode a cut-off: %w", err)
	}
	return c, nil
}

// paddedSize returns the least size of a list or a cut-off with these signatures in a block with types.FlagPadded. It
// is below MaxListBytes for every valid one.
func paddedSize(groups ...Group) int {
	size := bytesPerCheck
	for _, g := range groups {
		size += bytesPerGroup + bytesPerSigner*g.Signers.Count()
	}
	return size
}

// Pad extends an encoded list or cut-off with zeros, to the size that it needs in a block with types.FlagPadded. The
// result is valid in every block. Pad returns any other data as it is.
func Pad(tx []byte) []byte {
	size := len(tx)
	if l, err := DecodeList(tx); err == nil {
		size = paddedSize(l.Groups...)
	} else if c, err := DecodeCutOff(tx); err == nil {
		size = paddedSize(c.Group)
	}
	return append(slices.Clip(tx), make([]byte, max(0, size-len(tx)))...)
}

func pad(w *types.Writer, salt uint64) []byte {
	w.Raw(make([]byte, max(0, minBytes-8-len(w.Bytes()))))
	w.U64(salt)
	return w.Bytes()
}

// open returns a reader for the bytes after the tag. The reader has already failed if the tag or the size is wrong.
func open(tx, tag []byte) *types.Reader {
	rest, tagged := bytes.CutPrefix(tx, tag)
	r := types.NewReader(rest)
	if !tagged || len(tx) < minBytes || len(tx) > MaxListBytes {
		r.Fail("expected its tag, and %d to %d bytes", minBytes, MaxListBytes)
	}
	return r
}
