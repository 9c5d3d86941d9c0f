package batch

import (
	"encoding/binary"
	"fmt"

	"github.com/espresso-avs/espresso/core/types"
)

// Tag is the first eight bytes of a transaction hash, which suffice to distinguish the transactions in a few blocks. An
// attacker that finds a colliding tag can only delay a transaction by a block or two.
type Tag uint64

// TagOf returns the tag of a transaction hash.
func TagOf(tx types.Hash) Tag { return Tag(binary.BigEndian.Uint64(tx[:])) }

// Tags returns the tags of the given transaction hashes.
func Tags(txs []types.Hash) []Tag {
	out := make([]Tag, len(txs))
	for i := range txs {
		out[i] = TagOf(txs[i])
	}
	return out
}

// MaxTags is the maximum number of transaction hash prefixes (tags) in the Note that accompanies a proposal (1 MiB). A
// payload with more transactions has no note, so the next leader must retrieve the payload before it proposes
// transactions.
const MaxTags = 1 << 17

// MaxNote is the maximum size of an encoded note.
const MaxNote = 1 + 4 + 8*MaxTags

// Note describes a payload and is sent alongside the proposal. It holds either references to the batches that make up
// the payload, or the hash prefixes (tags) of its transactions, so that the next leader does not order them again. It
// is not hashed or signed. If the references are wrong, the proposal fails. Wrong tags can cause a transaction to be
// ordered twice or a few views later, which a dishonest leader can do anyway.
type Note struct {
	Refs []Ref
	Tags []Tag
}

// Encode returns version u8 ‖ number of tags u32 ‖ tags u64, followed by the references (see EncodeRefs) if there are
// any. It returns nil for an empty note.
func (n Note) Encode() []byte {
	if len(n.Refs) == 0 && len(n.Tags) == 0 {
		return nil
	}
	w := types.Writer{}
	w.U8(version)
	w.U32(uint32(len(n.Tags)))
	for _, t := range n.Tags {
		w.U64(uint64(t))
	}
	if len(n.Refs) > 0 {
		w.Raw(EncodeRefs(n.Refs))
	}
	return w.Bytes()
}

// DecodeNote decodes the output of Note.Encode and returns ErrRefs for any other input.
func DecodeNote(b []byte) (n Note, err error) {
	if len(b) == 0 {
		return n, nil
	}
	r := types.NewReader(b)
	if v := r.U8(); v != version {
		r.Fail("unsupported note version %d", v)
	}
	count := r.Count(MaxTags, 8)
	if rest := r.Len() - 8*count; (count > 0) == (rest > 0) {
		r.Fail("a note must have either tags or references, but has %d tags and %d bytes of references", count, rest)
	}
	if err := r.Err(); err != nil {
		return n, fmt.Errorf("%w: %w", ErrRefs, err)
	}
	if count == 0 {
		n.Refs, err = DecodeRefs(b[len(b)-r.Len():])
		if err == nil && len(n.Refs) == 0 {
			err = fmt.Errorf("%w: the note is empty", ErrRefs)
		}
		return n, err
	}
	n.Tags = make([]Tag, count)
	for i := range n.Tags {
		n.Tags[i] = Tag(r.U64())
	}
	return n, nil
}
