package types

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
)

// Writer appends canonical bytes. The zero value is ready.
type Writer struct{ b []byte }

// Bytes is what was written; the writer must not be used afterwards.
func (w *Writer) Bytes() []byte { return w.b }

// Grow makes room for n more bytes.
func (w *Writer) Grow(n int) { w.b = slices.Grow(w.b, n) }

// U8 appends one byte.
func (w *Writer) U8(v uint8) { w.b = append(w.b, v) }

// U16 appends big-endian.
func (w *Writer) U16(v uint16) { w.b = binary.BigEndian.AppendUint16(w.b, v) }

// U32 appends big-endian.
func (w *Writer) U32(v uint32) { w.b = binary.BigEndian.AppendUint32(w.b, v) }

// U64 appends big-endian.
func (w *Writer) U64(v uint64) { w.b = binary.BigEndian.AppendUint64(w.b, v) }

// Raw appends fixed-size bytes.
func (w *Writer) Raw(b []byte) { w.b = append(w.b, b...) }

// Var appends a 32-bit length and the bytes.
func (w *Writer) Var(b []byte) {
	w.U32(uint32(len(b)))
	w.Raw(b)
}

// Option appends 1 or 0; the value follows when it was 1.
func (w *Writer) Option(present bool) bool {
	if present {
		w.U8(1)
	} else {
		w.U8(0)
	}
	return present
}

// ErrMalformed is wrapped by every decoding error.
var ErrMalformed = errors.New("malformed bytes")

// Reader takes canonical bytes apart. The first fault sticks: later reads give zero values, and Finish tells it.
type Reader struct {
	b   []byte
	err error
}

// NewReader reads b without copying it; decoded slices are copies.
func NewReader(b []byte) *Reader { return &Reader{b: b} }

// Fail records a fault, if there is none yet.
func (r *Reader) Fail(format string, args ...any) {
	if r.err == nil {
		r.err = fmt.Errorf("%w: %s", ErrMalformed, fmt.Sprintf(format, args...))
	}
}

// Err is the first fault so far.
func (r *Reader) Err() error { return r.err }

// Finish is the first fault, or a fault when bytes are left over.
func (r *Reader) Finish() error {
	if r.err == nil && len(r.b) != 0 {
		r.Fail("%d bytes too many", len(r.b))
	}
	return r.err
}

// Len is the number of unread bytes.
func (r *Reader) Len() int { return len(r.b) }

func (r *Reader) take(n int) []byte {
	if r.err != nil {
		return nil
	}
	if n > len(r.b) {
		r.Fail("want %d bytes, have %d", n, len(r.b))
		return nil
	}
	out := r.b[:n]
	r.b = r.b[n:]
	return out
}

// U8 reads one byte.
func (r *Reader) U8() uint8 {
	if b := r.take(1); b != nil {
		return b[0]
	}
	return 0
}

// U16 reads big-endian.
func (r *Reader) U16() uint16 {
	if b := r.take(2); b != nil {
		return binary.BigEndian.Uint16(b)
	}
	return 0
}

// U32 reads big-endian.
func (r *Reader) U32() uint32 {
	if b := r.take(4); b != nil {
		return binary.BigEndian.Uint32(b)
	}
	return 0
}

// U64 reads big-endian.
func (r *Reader) U64() uint64 {
	if b := r.take(8); b != nil {
		return binary.BigEndian.Uint64(b)
	}
	return 0
}

// Raw fills dst.
func (r *Reader) Raw(dst []byte) { copy(dst, r.take(len(dst))) }

// Hash reads 32 bytes.
func (r *Reader) Hash() (h Hash) {
	r.Raw(h[:])
	return h
}

// Var reads a length of at most limit and a copy of that many bytes; nil for none.
func (r *Reader) Var(limit int) []byte {
	n := r.U32()
	if r.err == nil && uint64(n) > uint64(limit) {
		r.Fail("length %d above the limit %d", n, limit)
	}
	if b := r.take(int(n)); len(b) > 0 {
		return append([]byte(nil), b...)
	}
	return nil
}

// Count reads a 32-bit count of at most limit, and refuses one whose elements of at least size bytes cannot follow.
func (r *Reader) Count(limit, size int) int {
	n := r.U32()
	if r.err != nil {
		return 0
	}
	if uint64(n) > uint64(limit) || uint64(n)*uint64(size) > uint64(len(r.b)) {
		r.Fail("count %d above the limit %d or the %d bytes left", n, limit, len(r.b))
		return 0
	}
	return int(n)
}

// Option reads a presence byte, which must be 0 or 1.
func (r *Reader) Option() bool {
	v := r.U8()
	if v > 1 {
		r.Fail("presence byte %d", v)
	}
	return v == 1 && r.err == nil
}
