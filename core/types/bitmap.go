package types

import (
	"encoding/binary"
	"iter"
	"math/bits"
)

// MaxOperators is the maximum committee size. Decoders check bitmaps and tables against it before they allocate.
const MaxOperators = 16_384

// Bitmap is a set of operator indexes, least significant bit first. The canonical form has no trailing zero byte, so
// equal sets are equal bytes.
type Bitmap []byte

// NewBitmap returns a bitmap that contains the given members.
func NewBitmap(members ...OperatorIndex) Bitmap {
	var b Bitmap
	for _, i := range members {
		b = b.With(i)
	}
	return b
}

// Has reports whether i is in the set.
func (b Bitmap) Has(i OperatorIndex) bool {
	return int(i/8) < len(b) && b[i/8]&(1<<(i%8)) != 0
}

// With returns the set with i in it. It may reuse b's memory, as append does.
func (b Bitmap) With(i OperatorIndex) Bitmap {
	if short := int(i/8) + 1 - len(b); short > 0 {
		b = append(b, make([]byte, short)...)
	}
	b[i/8] |= 1 << (i % 8)
	return b
}

// Count returns the number of members.
func (b Bitmap) Count() int {
	n := 0
	for _, x := range b[b.leadingZeros():] {
		n += bits.OnesCount8(x)
	}
	return n
}

// All yields the members in ascending order.
func (b Bitmap) All() iter.Seq[OperatorIndex] {
	return func(yield func(OperatorIndex) bool) {
		for at := b.leadingZeros(); at < len(b); at++ {
			for x := b[at]; x != 0; x &= x - 1 {
				if !yield(OperatorIndex(8*at + bits.TrailingZeros8(x))) {
					return
				}
			}
		}
	}
}

// And returns the intersection of b and o in canonical form.
func (b Bitmap) And(o Bitmap) Bitmap {
	out := make(Bitmap, 0, min(len(b), len(o)))
	for i := range min(len(b), len(o)) {
		out = append(out, b[i]&o[i])
	}
	return out.trim()
}

// Without returns a new bitmap with the members of b that are not in o.
func (b Bitmap) Without(o Bitmap) Bitmap {
	out := b.Clone()
	for i := range min(len(b), len(o)) {
		out[i] &^= o[i]
	}
	return out.trim()
}

// Intersects reports whether the sets share a member.
func (b Bitmap) Intersects(o Bitmap) bool {
	for i := o.leadingZeros(); i < min(len(b), len(o)); i++ {
		if b[i]&o[i] != 0 {
			return true
		}
	}
	return false
}

// Within reports whether b is a subset of o.
func (b Bitmap) Within(o Bitmap) bool {
	for i := b.leadingZeros(); i < len(b); i++ {
		x := b[i]
		if i < len(o) {
			x &^= o[i]
		}
		if x != 0 {
			return false
		}
	}
	return true
}

// Or adds the other set's members. It may reuse b's memory, as append does.
func (b Bitmap) Or(o Bitmap) Bitmap {
	if len(b) < len(o) {
		b = append(b, make([]byte, len(o)-len(b))...)
	}
	for i := o.leadingZeros(); i < len(o); i++ {
		b[i] |= o[i]
	}
	return b
}

// Clone copies the set.
func (b Bitmap) Clone() Bitmap { return append(Bitmap(nil), b...) }

// Max returns the highest member plus one, or 0 if the set is empty.
func (b Bitmap) Max() OperatorIndex {
	c := b.trim()
	if len(c) == 0 {
		return 0
	}
	return OperatorIndex(8*(len(c)-1) + bits.Len8(c[len(c)-1]))
}

func (b Bitmap) trim() Bitmap {
	for len(b) > 0 && b[len(b)-1] == 0 {
		b = b[:len(b)-1]
	}
	return b
}

// zeroBytes is compared with a bitmap in one vectorized step.
var zeroBytes [128]byte

// leadingZeros returns a number of leading bytes that are zero, in steps of eight. The bitmap of a group is mostly
// such bytes.
func (b Bitmap) leadingZeros() (n int) {
	for n+len(zeroBytes) <= len(b) && [len(zeroBytes)]byte(b[n:]) == zeroBytes {
		n += len(zeroBytes)
	}
	for n+8 <= len(b) && binary.LittleEndian.Uint64(b[n:]) == 0 {
		n += 8
	}
	return n
}
