//go:build unix

package poster

import (
	"fmt"
	"io"
	"os"
	"syscall"
)

// lock makes this process the only nonce owner: it ends with the process, however that ends.
func lock(path string) (io.Closer, error) {
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, err
	}
	if err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		_ = f.Close()
		return nil, fmt.Errorf("%w (%s): %w", errLocked, path, err)
	}
	return f, nil
}

// lockFile does the same with a file that must exist, without writing to it.
func lockFile(path string) (io.Closer, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	if err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		_ = f.Close()
		return nil, fmt.Errorf("another process posts with this key (%s): %w", path, err)
	}
	return f, nil
}
