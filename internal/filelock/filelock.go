// Package filelock keeps two processes from using the same data. The locks are flock(2) locks, so the operating system
// releases them when the process exits, and they also exclude released versions of the programs.
package filelock

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"github.com/gofrs/flock"

	"github.com/espresso-avs/espresso/internal/atomicfile"
)

// ErrLocked means that another process, or another caller in this process, holds the lock.
var ErrLocked = errors.New("locked by another process")

// Acquire locks the file at path, creating it if necessary. It does not wait: if the lock is held, it returns
// ErrLocked. Closing the result releases the lock. It rejects a symbolic link, because root also takes locks in the
// directories of other users.
func Acquire(path string) (io.Closer, error) {
	if err := create(path); err != nil {
		return nil, err
	}
	return acquire(flock.New(path, flock.SetFlag(os.O_RDWR)))
}

// create creates an empty file, unless it exists.
func create(path string) error {
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600) // O_EXCL never follows a link.
	if err == nil {
		atomicfile.InheritOwner(path)
		return f.Close()
	}
	info, statErr := os.Lstat(path)
	if statErr != nil {
		return err
	}
	if info.Mode()&fs.ModeSymlink != 0 {
		return fmt.Errorf("%s is a symbolic link: remove it", path)
	}
	return nil
}

// AcquireExisting is like Acquire for a file or directory that must already exist. It needs only read permission.
func AcquireExisting(path string) (io.Closer, error) {
	return acquire(flock.New(path, flock.SetFlag(os.O_RDONLY)))
}

func acquire(lock *flock.Flock) (io.Closer, error) {
	locked, err := lock.TryLock()
	if err != nil {
		return nil, err
	}
	if !locked {
		return nil, ErrLocked
	}
	return lock, nil
}
