// Package filelock keeps two processes from using the same data. The locks are flock(2) locks, so the operating system
// releases them when the process exits, and they also exclude released versions of the programs.
package filelock

import (
	"errors"
	"io"
	"os"

	"github.com/gofrs/flock"

	"github.com/espresso-avs/espresso/internal/atomicfile"
)

// ErrLocked means that another process, or another caller in this process, holds the lock.
var ErrLocked = errors.New("locked by another process")

// Acquire locks the file at path, creating it if necessary. It does not wait: if the lock is held, it returns
// ErrLocked. Closing the result releases the lock.
func Acquire(path string) (io.Closer, error) {
	if _, err := os.Lstat(path); err != nil {
		defer atomicfile.InheritOwner(path)
	}
	return acquire(flock.New(path, flock.SetFlag(os.O_RDWR|os.O_CREATE)))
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
