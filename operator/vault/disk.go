package vault

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/internal/atomicfile/fsync"
	"github.com/espresso-avs/espresso/internal/filelock"
)

// disk is the set of file operations that the vault performs in its directory. The crash-point tests replace it with an
// implementation that can lose power during any operation.
type disk interface {
	Open(name string) (file, error)   // Open opens an existing file for reading and writing.
	Create(name string) (file, error) // Create creates an empty file, which replaces an existing one.
	Rename(from, to string) error
	SyncDir() error
}

type file interface {
	io.ReaderAt
	io.WriterAt
	Sync() error // Sync returns once the data and the file size are durable.
	Close() error
}

// directory implements disk with a real directory.
type directory string

type osFile struct{ *os.File }

// Sync calls fdatasync if the operating system has it, and fsync otherwise.
func (f osFile) Sync() error { return fsync.Data(f.File) }

// Open does not follow a link out of the directory, because root also opens vaults that belong to other users.
func (d directory) Open(name string) (file, error) {
	root, err := os.OpenRoot(filepath.Clean(string(d)))
	if err != nil {
		return nil, err
	}
	defer func() { _ = root.Close() }()
	f, err := root.OpenFile(name, os.O_RDWR, 0)
	if failed := new(fs.PathError); errors.As(err, &failed) {
		failed.Path = d.path(name)
	}
	return osFile{f}, err
}

// Create removes an existing file instead of truncating it, because it could be a link to any other file.
func (d directory) Create(name string) (file, error) {
	if err := os.Remove(d.path(name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	f, err := os.OpenFile(d.path(name), os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
	if err == nil {
		atomicfile.InheritOwner(f.Name())
	}
	return osFile{f}, err
}

func (d directory) Rename(from, to string) error { return os.Rename(d.path(from), d.path(to)) }

func (d directory) SyncDir() error { return atomicfile.SyncDir(string(d)) }

func (d directory) path(name string) string { return filepath.Join(string(d), name) }

// lockName is the name of the lock file. It exists in every directory in which a vault has ever been opened.
const lockName = "lock"

// lock takes an exclusive lock on the directory, or returns ErrLocked. The kernel releases the lock if the process
// dies.
func (d directory) lock() (io.Closer, error) {
	lock, err := filelock.Acquire(d.path(lockName))
	if err != nil {
		return nil, lockError(err)
	}
	return lock, nil
}

// lockError converts an error from the filelock package into this package's error.
func lockError(err error) error {
	if errors.Is(err, filelock.ErrLocked) {
		return ErrLocked
	}
	return fmt.Errorf("open lock: %w", err)
}
