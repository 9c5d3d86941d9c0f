package types

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
)

// Writer builds a canonical binary encoding. The zero value is ready to use.
type Writer struct{ b []byte }

// Bytes returns the encoded bytes. The writer must not be used afterward.
func (w *Writer) Bytes() []byte { return w.b }

// Grow reserves capacity for n more bytes.
func (w *Writer) Grow(n int) { w.b = slices.Grow(w.b, n) }

// U8 appends one byte.
func (w *Writer) U8(v uint8) { w.b = append(w.b, v) }

// U16 appends a big-endian uint16.
func (w *Writer) U16(v uint16) { w.b = binary.BigEndian.AppendUint16(w.b, v) }

// U32 appends a big-endian uint32.
func (w *Writer) U32(v uint32) { w.b = binary.BigEndian.AppendUint32(w.b, v) }

// U64 appends a big-endian uint64.
func (w *Writer) U64(v uint64) { w.b = binary.BigEndian.AppendUint64(w.b, v) }

// Raw appends b without a length prefix.
func (w *Writer) Raw(b []byte) { w.b = append(w.b, b...) }

// Var appends a 32-bit length and the bytes.
func (w *Writer) Var(b []byte) {
	w.U32(uint32(len(b)))
	w.Raw(b)
}

// Option appends a presence byte (1 or 0) and returns present. If it is true, the caller must append the value next.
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

// Reader decodes a canonical binary encoding. After the first error, all reads return zero values, and Finish returns
// that error.
type Reader struct {
	b   []byte
	err error
}

// NewReader returns a Reader for b. It does not copy b, but the slices that it decodes are copies.
func NewReader(b []byte) *Reader { return &Reader{b: b} }

// Fail records an error that wraps ErrMalformed, unless an error has already been recorded.
func (r *Reader) Fail(format string, args ...any) {
	if r.err == nil {
		r.err = fmt.Errorf("%w: %s", ErrMalformed, fmt.Sprintf(format, args...))
	}
}

// Err returns the first error so far.
func (r *Reader) Err() error { return r.err }

// Finish returns the first error. It also fails if there are unread bytes.
func (r *Reader) Finish() error {
	if r.err == nil && len(r.b) != 0 {
		r.Fail("%d unexpected trailing bytes", len(r.b))
	}
	return r.err
}

// Len returns the number of unread bytes.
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

// U16 reads a big-endian uint16.
func (r *Reader) U16() uint16 {
	if b := r.take(2); b != nil {
		return binary.BigEndian.Uint16(b)
	}
	return 0
}

// U32 reads a big-endian uint32.
func (r *Reader) U32() uint32 {
	if b := r.take(4); b != nil {
		return binary.BigEndian.Uint32(b)
	}
	return 0
}

// U64 reads a big-endian uint64.
func (r *Reader) U64() uint64 {
	if b := r.take(8); b != nil {
		return binary.BigEndian.Uint64(b)
	}
	return 0
}

// Raw reads len(dst) bytes into dst.
func (r *Reader) Raw(dst []byte) { copy(dst, r.take(len(dst))) }

// Hash reads 32 bytes.
func (r *Reader) Hash() (h Hash) {
	r.Raw(h[:])
	return h
}

// Var reads a length-prefixed byte string of at most limit bytes and returns a copy. It returns nil for an empty
// string.
func (r *Reader) Var(limit int) []byte {
	n := r.U32()
	if r.err == nil && uint64(n) > uint64(limit) {
		r.Fail("length %d exceeds the limit of %d", n, limit)
	}
	if b := r.take(int(n)); len(b) > 0 {
		return append([]byte(nil), b...)
	}
	return nil
}

// Count reads a 32-bit element count. It fails if the count exceeds limit, or if the remaining input is too short for
// that many elements of at least size bytes each.
func (r *Reader) Count(limit, size int) int {
	n := r.U32()
	if r.err != nil {
		return 0
	}
	if uint64(n) > uint64(limit) || uint64(n)*uint64(size) > uint64(len(r.b)) {
		r.Fail("count %d exceeds the limit of %d or the remaining %d bytes", n, limit, len(r.b))
		return 0
	}
	return int(n)
}

// Option reads a presence byte, which must be 0 or 1.
func (r *Reader) Option() bool {
	v := r.U8()
	if v > 1 {
		r.Fail("invalid presence byte %d", v)
	}
	return v == 1 && r.err == nil
}
