package store

import (
	"syscall"

	"github.com/cockroachdb/pebble/v2/vfs"
	"golang.org/x/sys/unix"
)

// setDirectIO turns direct I/O on or off for a file, and reports whether the setting changed. Payloads are rarely read
// back from disk, so copying them into the page cache would be wasted work. In-memory files and some file systems do
// not support it.
func setDirectIO(f vfs.File, on bool) bool {
	fd := f.Fd()
	if fd == vfs.InvalidFd {
		return false
	}
	flags, err := unix.FcntlInt(fd, unix.F_GETFL, 0)
	if err != nil || (flags&syscall.O_DIRECT != 0) == on {
		return false
	}
	_, err = unix.FcntlInt(fd, unix.F_SETFL, flags^syscall.O_DIRECT)
	return err == nil
}
