package batches

import (
	"errors"
	"unsafe"

	"github.com/cockroachdb/pebble/v2/vfs"
	"golang.org/x/sys/unix"
)

// letGo says that nobody reads these bytes soon, which are durable: what waits is in this node's memory. Else every
// batch costs the system another piece of memory, and whatever that held before.
func letGo(f vfs.File, from, to int64) {
	if fd := f.Fd(); fd != vfs.InvalidFd {
		_ = unix.Fadvise(int(fd), from, to-from, unix.FADV_DONTNEED) // a hint, and some disks know none
	}
}

// setDirect says whether writes go past the system's cache.
func setDirect(f vfs.File, on bool) error {
	fd := f.Fd()
	if fd == vfs.InvalidFd {
		return errors.ErrUnsupported
	}
	flags, err := unix.FcntlInt(fd, unix.F_GETFL, 0)
	if err != nil {
		return err
	}
	if flags &^= unix.O_DIRECT; on {
		flags |= unix.O_DIRECT
	}
	_, err = unix.FcntlInt(fd, unix.F_SETFL, flags)
	return err
}

// newAppendBuffer is one huge page, where the system has one. Small ones reach the disk as hundreds of pieces, which
// takes half as long again.
func newAppendBuffer() (buffer []byte, free func() error) {
	memory, err := unix.Mmap(-1, 0, 2*appendBytes, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_ANON|unix.MAP_PRIVATE)
	if err != nil {
		return make([]byte, appendBytes), nil
	}
	buffer = memory[-uintptr(unsafe.Pointer(&memory[0]))%appendBytes:][:appendBytes]
	_ = unix.Madvise(buffer, unix.MADV_HUGEPAGE) // a hint
	return buffer, func() error { return unix.Munmap(memory) }
}
