package cache

import (
	"errors"
	"os"
	"time"
)

// failureMemory is how long a failed Put is reported. A small test write can succeed on a disk that has no room for a
// payload.
const failureMemory = time.Minute

// writeFailure is a Put that could not write its file.
type writeFailure struct {
	err error
	at  time.Time
}

// CheckWritable returns an error if a Put has recently failed to write its file, or if a small file cannot be written
// now.
func (ca *Cache) CheckWritable() error {
	if f := ca.failure.Load(); f != nil && ca.now().Sub(f.at) < failureMemory {
		return f.err
	}
	f, err := os.CreateTemp(ca.dir, "*"+tempSuffix)
	if err != nil {
		return err
	}
	_, err = f.Write([]byte{0})
	return errors.Join(err, f.Close(), os.Remove(f.Name()))
}
