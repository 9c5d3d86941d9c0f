package fsync

import (
	"os"
	"syscall"
)

// datasync flushes the file's data and size. It skips the timestamps, which saves a second disk flush.
func datasync(f *os.File) error {
	for {
		if err := syscall.Fdatasync(int(f.Fd())); err != syscall.EINTR {
			return err
		}
	}
}
