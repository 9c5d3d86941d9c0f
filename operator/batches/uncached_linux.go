package batches

import (
	"errors"
	"unsafe"

	"github.com/cockroachdb/pebble/v2/vfs"
	"golang.org/x/sys/unix"
)

// dropPageCache advises the kernel to evict a synced range from the page cache. Pending batches are served from memory,
// so caching them again would only evict more useful data.
func dropPageCache(f vfs.File, from, to int64) {
	if fd := f.Fd(); fd != vfs.InvalidFd {
		// only a hint, which some file systems do not support
		_ = unix.Fadvise(int(fd), from, to-from, unix.FADV_DONTNEED)
	}
}

// setDirect enables or disables direct I/O for a file.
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

// newAppendBuffer allocates one huge page if the system supports that. Normal pages reach the disk as hundreds of
// segments, which takes 50% longer.
func newAppendBuffer() (buffer []byte, free func() error) {
	memory, err := unix.Mmap(-1, 0, 2*appendBytes, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_ANON|unix.MAP_PRIVATE)
	if err != nil {
		return make([]byte, appendBytes), nil
	}
	buffer = memory[-uintptr(unsafe.Pointer(&memory[0]))%appendBytes:][:appendBytes]
	_ = unix.Madvise(buffer, unix.MADV_HUGEPAGE) // only a hint
	return buffer, func() error { return unix.Munmap(memory) }
}
