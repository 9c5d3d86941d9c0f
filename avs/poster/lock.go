package poster

import (
	"errors"
	"fmt"
	"io"

	"github.com/espresso-avs/espresso/internal/filelock"
)

// lockJournal locks a journal's lock file, so that only one process assigns nonces from that journal. It returns
// errLocked if another process holds the lock.
func lockJournal(path string) (io.Closer, error) {
	held, err := filelock.Acquire(path)
	if errors.Is(err, filelock.ErrLocked) {
		return nil, fmt.Errorf("%w (%s); stop that process first", errLocked, path)
	}
	return held, err
}

// lockKey locks an existing key file without writing to it.
func lockKey(path string) (io.Closer, error) {
	held, err := filelock.AcquireExisting(path)
	if errors.Is(err, filelock.ErrLocked) {
		return nil, fmt.Errorf("another process is sending transactions with this key (%s)", path)
	}
	return held, err
}
