package batches

import (
	"errors"
	"syscall"

	"github.com/cockroachdb/pebble/v2/vfs"
)

const (
	sector      = 4096      // what is written past the system's cache begins and ends at one, on disk and in memory
	leastDirect = 256 << 10 // fewer bytes do not pay for a second wait for the disk
	appendBytes = 2 << 20   // a huge page
)

// appender gathers what goes to the end of a file. Large runs go past the system's cache: filling and emptying that
// is half of what a write costs the processor. Nothing is durable before the file is synced.
type appender struct {
	file     vfs.File
	buffer   []byte       // a copy, for a vfs.File may change what it writes
	free     func() error // of buffer; nil: the collector does it
	from, to int          // what waits in it; from is as far into a sector as the file's end
	err      error
}

// begin takes a file of that size.
func (a *appender) begin(file vfs.File, size int64) {
	if a.buffer == nil {
		a.buffer, a.free = newAppendBuffer()
	}
	a.file, a.from, a.to, a.err = file, int(size%sector), int(size%sector), nil
}

// close gives the memory back until the next begin.
func (a *appender) close() (err error) {
	if a.free != nil {
		err = a.free()
	}
	*a = appender{}
	return err
}

// add leaves errors to flush.
func (a *appender) add(b []byte) {
	for len(b) > 0 {
		if a.to == len(a.buffer) && a.flush() != nil {
			return
		}
		n := copy(a.buffer[a.to:], b)
		a.to, b = a.to+n, b[n:]
	}
}

// flush writes what waits, and gives the first error since begin.
func (a *appender) flush() error {
	if first, last := (a.from+sector-1)/sector*sector, a.to/sector*sector; last-first >= leastDirect {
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

// writeDirectUpTo leaves waiting what the file system cannot write that way.
func (a *appender) writeDirectUpTo(end int) {
	if a.err != nil || setDirect(a.file, true) != nil {
		return
	}
	if a.writeUpTo(end); errors.Is(a.err, syscall.EINVAL) { // its sectors are larger
		a.err = nil
	}
	a.err = errors.Join(a.err, setDirect(a.file, false))
}
