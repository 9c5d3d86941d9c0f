package p2p

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"time"
)

const (
	frameHeader = 4
	// firstBuffer is the most memory that is allocated for a frame before its bytes arrive. It fits the largest batch
	// of transactions, which avoids copying batches.
	firstBuffer = 1<<20 + 32<<10
)

// offenseError describes a protocol violation by a peer.
type offenseError struct {
	reason Reason
	detail string
}

func (o *offenseError) Error() string { return string(o.reason) + ": " + o.detail }

func offense(reason Reason, format string, args ...any) error {
	return &offenseError{reason, fmt.Sprintf(format, args...)}
}

// reasonOf returns the reason code of the protocol violation in err, or "" if there is none.
func reasonOf(err error) Reason {
	var f *offenseError
	if errors.As(err, &f) {
		return f.reason
	}
	return ""
}

type deadlineReader interface {
	io.Reader
	SetReadDeadline(time.Time) error
}

// frameReader reads length-prefixed frames from a stream. There is no timeout between frames, but a started frame has a
// deadline.
type frameReader struct {
	stream deadlineReader
	buf    *bufio.Reader
	limits *Limits
}

func newFrameReader(s deadlineReader, l *Limits) *frameReader {
	return &frameReader{s, bufio.NewReader(s), l}
}

// next returns the body of the next frame, which may be at most limit bytes long. The caller owns the result.
func (r *frameReader) next(limit int) ([]byte, error) {
	if _, err := r.buf.Peek(1); err != nil {
		return nil, err
	}
	if err := r.arm(frameHeader); err != nil {
		return nil, err
	}
	var head [frameHeader]byte
	if _, err := io.ReadFull(r.buf, head[:]); err != nil {
		return nil, stalled(err)
	}
	n := binary.BigEndian.Uint32(head[:])
	switch {
	case n == 0:
		return nil, offense(ReasonEmpty, "frame without a body")
	case uint64(n) > uint64(limit):
		return nil, offense(ReasonOversize, "frame of %d bytes, limit %d", n, limit)
	}
	if r.buf.Buffered() < int(n) {
		if err := r.arm(int(n)); err != nil {
			return nil, err
		}
	}
	body, err := readGrowing(r.buf, int(n))
	if err != nil {
		return nil, stalled(err)
	}
	if r.buf.Buffered() == 0 {
		err = r.stream.SetReadDeadline(time.Time{})
	}
	return body, err
}

func (r *frameReader) arm(n int) error {
	if r.buf.Buffered() >= n {
		return nil
	}
	return r.stream.SetReadDeadline(time.Now().Add(r.limits.timeLimit(n)))
}

// readGrowing reads n bytes, and grows its buffer as they arrive. A false length therefore cannot force a large
// allocation.
func readGrowing(r io.Reader, n int) ([]byte, error) {
	b := make([]byte, min(n, firstBuffer))
	for have := 0; ; {
		if _, err := io.ReadFull(r, b[have:]); err != nil {
			return nil, err
		}
		if have = len(b); have == n {
			return b, nil
		}
		grown := make([]byte, min(n, 4*have))
		copy(grown, b)
		b = grown
	}
}

func stalled(err error) error {
	var t interface{ Timeout() bool }
	if errors.As(err, &t) && t.Timeout() {
		return offense(ReasonStalled, "timed out in the middle of a message")
	}
	if errors.Is(err, io.EOF) {
		return io.ErrUnexpectedEOF
	}
	return err
}

// appendFrame appends a frame's header and body to b.
func appendFrame(b, body []byte) []byte {
	return append(binary.BigEndian.AppendUint32(b, uint32(len(body))), body...)
}

// writeFrames writes frames with as few calls as possible. It combines small frames, and writes large bodies without
// copying them.
func writeFrames(w io.Writer, buf []byte, frames [][]byte) error {
	for _, body := range frames {
		if len(body) <= writeBatch/2 {
			buf = appendFrame(buf, body)
			continue
		}
		buf = binary.BigEndian.AppendUint32(buf, uint32(len(body)))
		if _, err := w.Write(buf); err != nil {
			return err
		}
		buf = buf[:0]
		if _, err := w.Write(body); err != nil {
			return err
		}
	}
	if len(buf) == 0 {
		return nil
	}
	_, err := w.Write(buf)
	return err
}
