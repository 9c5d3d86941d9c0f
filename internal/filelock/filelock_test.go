package filelock_test

import (
	"errors"
	"io/fs"
	"path/filepath"
	"testing"

	"github.com/espresso-avs/espresso/internal/filelock"
)

func TestAcquireExcludesSecondHolderUntilClosed(t *testing.T) {
	path := filepath.Join(t.TempDir(), "lock")
	if _, err := filelock.AcquireExisting(path); !errors.Is(err, fs.ErrNotExist) {
		t.Fatalf("locking a missing file: %v", err)
	}
	first, err := filelock.Acquire(path)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := filelock.AcquireExisting(path); !errors.Is(err, filelock.ErrLocked) {
		t.Fatalf("locking twice: %v", err)
	}
	first.Close()
	second, err := filelock.Acquire(path)
	if err != nil {
		t.Fatalf("locking after Close: %v", err)
	}
	second.Close()
}

func TestAcquireExistingLocksDirectories(t *testing.T) {
	dir := t.TempDir()
	lock, err := filelock.AcquireExisting(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer lock.Close()
	if _, err := filelock.AcquireExisting(dir); !errors.Is(err, filelock.ErrLocked) {
		t.Errorf("locking twice: %v", err)
	}
}
