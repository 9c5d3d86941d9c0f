package atomicfile

import (
	"errors"
	"io/fs"
	"os"
)

// RenameNew is like os.Rename, but returns fs.ErrExist instead of replacing a file. The caller must sync the directory.
// A crash can leave the file under both names.
func RenameNew(from, to string) error { return renameNew(from, to, os.Link) }

func renameNew(from, to string, link func(from, to string) error) error {
	err := link(from, to) // Unlike a rename, a hard link fails if the name is taken.
	if err == nil {
		return os.Remove(from)
	}
	// File systems without hard links report that with various errors. On those, only the caller's lock excludes
	// another process that creates the same name between the check and the rename.
	if _, err = os.Lstat(to); err == nil {
		return &fs.PathError{Op: "create", Path: to, Err: fs.ErrExist}
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return os.Rename(from, to)
}
