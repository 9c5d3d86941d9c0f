package daemon

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/espresso-avs/espresso/internal/atomicfile"
)

// WriteNew creates a file and flushes it and its directory to disk. It returns an error if the file already exists.
func WriteNew(path string, content []byte, mode os.FileMode) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return fmt.Errorf("create a new file: %w", err)
	}
	atomicfile.InheritOwner(path)
	_, err = f.Write(content)
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return errors.Join(fmt.Errorf("write %s: %w", path, err), os.Remove(path))
	}
	return atomicfile.SyncDir(filepath.Dir(path))
}
