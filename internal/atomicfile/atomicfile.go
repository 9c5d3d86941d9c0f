// Package atomicfile replaces files so that a crash leaves either the old content or the new content, never a mixture.
package atomicfile

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/espresso-avs/espresso/internal/atomicfile/fsync"
)

// TempSuffix ends the name of every temporary file. A crash can leave such a file behind, and it is safe to delete.
const TempSuffix = ".tmp"

// Write creates or replaces the file at path. If it returns nil, the content and the directory entry are on disk.
func Write(path string, content []byte, perm fs.FileMode) error {
	return WriteFunc(path, perm, func(w io.Writer) error {
		_, err := w.Write(content)
		return err
	})
}

// WriteFunc is like Write, but streams the content from write. If write fails, the file at path is unchanged.
func WriteFunc(path string, perm fs.FileMode, write func(io.Writer) error) error {
	dir := filepath.Dir(path)
	temp, err := os.CreateTemp(dir, filepath.Base(path)+".*"+TempSuffix)
	if err != nil {
		return err
	}
	InheritOwner(temp.Name())
	if err = write(temp); err == nil {
		err = errors.Join(temp.Chmod(perm), fsync.File(temp))
	}
	if err = errors.Join(err, temp.Close()); err == nil {
		err = os.Rename(temp.Name(), path)
	}
	if err != nil {
		return errors.Join(err, os.Remove(temp.Name()))
	}
	return SyncDir(dir)
}

// SyncDir flushes a directory, so that files that were created, renamed or removed in it survive a power failure.
func SyncDir(dir string) error {
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(fsync.File(d), d.Close())
}

// MkdirAll is like os.MkdirAll, but the directories that it creates survive a power failure.
func MkdirAll(dir string, perm fs.FileMode) error {
	dir = filepath.Clean(dir)
	parent := filepath.Dir(dir)
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) || parent == dir {
		return os.MkdirAll(dir, perm)
	}
	if err := MkdirAll(parent, perm); err != nil {
		return err
	}
	if err := os.MkdirAll(dir, perm); err != nil {
		return err
	}
	InheritOwner(dir)
	return SyncDir(parent)
}
