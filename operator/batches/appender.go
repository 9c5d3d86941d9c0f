package batches

import (
	"errors"
	"syscall"

	"github.com/cockroachdb/pebble/v2/vfs"
)

const (
	sector         = 4096      // alignment of direct I/O, on disk and in memory
	minDirectBytes = 256 << 10 // for smaller writes, direct I/O is not worth the extra disk wait
	appendBytes    = 2 << 20   // the size of the write buffer, which is one huge page
)

// appender buffers writes to the end of a file. It uses direct I/O for large runs, because filling and evicting the
// page cache is half of a write's CPU cost. Data is not durable until the file is synced.
type appender struct {
	file     vfs.File
	buffer   []byte       // holds a copy, because a vfs.File may modify what it writes
	free     func() error // frees buffer, or nil if it is garbage collected
	from, to int          // the unwritten range, where from is the file size modulo sector
	err      error
}

// begin starts appending to a file of the given size.
func (a *appender) begin(file vfs.File, size int64) {
	if a.buffer == nil {
		a.buffer, a.free = newAppendBuffer()
	}
	a.file, a.from, a.to, a.err = file, int(size%sector), int(size%sector), nil
}

// close frees the buffer. The next call to begin allocates a new one.
func (a *appender) close() (err error) {
	if a.free != nil {
		err = a.free()
	}
	*a = appender{}
	return err
}

// add appends b to the buffer. Any write error is returned by flush.
func (a *appender) add(b []byte) {
	for len(b) > 0 {
		if a.to == len(a.buffer) && a.flush() != nil {
			return
		}
		n := copy(a.buffer[a.to:], b)
		a.to, b = a.to+n, b[n:]
	}
}

// flush writes the buffered data, and returns the first error since begin.
func (a *appender) flush() error {
	if first, last := (a.from+sector-1)/sector*sector, a.to/sector*sector; last-first >= minDirectBytes {
		a.writeUpTo(first)
		a.writeDirectUpTo(last)
	}
	a.writeUpTo(a.to)
	a.from, a.to = a.to%sector, a.to%sector
	return a.err
}

func (a *appender) writeUpTo(end int) {
	if a.err == nil && a.from < end {
		var n int
		n, a.err = a.file.Write(a.buffer[a.from:end])
		a.from += n
	}
}

// writeDirectUpTo writes with direct I/O. If the file system does not support that, the data stays in the buffer.
func (a *appender) writeDirectUpTo(end int) {
	if a.err != nil || setDirect(a.file, true) != nil {
		return
	}
	if a.writeUpTo(end); errors.Is(a.err, syscall.EINVAL) { // the file system needs a larger alignment
		a.err = nil
	}
	a.err = errors.Join(a.err, setDirect(a.file, false))
}
