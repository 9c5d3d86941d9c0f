package keystore

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"

	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/internal/configfile"
)

// ErrExists means that the file already exists. Keys are never overwritten.
var ErrExists = errors.New("the file already exists and keys are never overwritten: choose another name")

const maxFile = 64 << 10

// createFile atomically and durably creates a file that only its owner can read. It returns ErrExists if the name is
// taken. It cannot use atomicfile.Write, which would replace an existing key.
func createFile(path string, content []byte) error {
	dir := filepath.Dir(path)
	if err := atomicfile.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("create key directory: %w", err)
	}
	tmp, err := os.CreateTemp(dir, ".key-*") // CreateTemp uses mode 0600.
	if err != nil {
		return fmt.Errorf("create key file: %w", err)
	}
	atomicfile.ReturnToSudoUser(tmp.Name())
	_, err = tmp.Write(content)
	if err = errors.Join(err, tmp.Sync(), tmp.Close()); err == nil {
		err = atomicfile.RenameNew(tmp.Name(), path)
	}
	if errors.Is(err, fs.ErrExist) {
		err = fmt.Errorf("%s: %w", path, ErrExists)
	}
	if err != nil {
		return fmt.Errorf("write key file: %w", errors.Join(err, os.Remove(tmp.Name())))
	}
	if err := atomicfile.SyncDir(dir); err != nil {
		return fmt.Errorf("sync key directory: %w", err)
	}
	return nil
}

// readFile reads a keystore. It rejects a file that other users can read, unless the file is read-only. Containers
// mount secrets in that way, and the password still protects the key.
func readFile(path string) ([]byte, error) {
	return readText(path, func(m fs.FileMode) bool { return m&0o077 == 0 || m&0o333 == 0 })
}

// readSecretFile reads an unencrypted secret. It rejects a file that other users can access.
func readSecretFile(path string) ([]byte, error) {
	return readText(path, func(m fs.FileMode) bool { return m&0o077 == 0 })
}

func readText(path string, allowed func(fs.FileMode) bool) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("open keystore: %w", err)
	}
	b, err := readPrivate(f, path, allowed)
	return configfile.Text(b), errors.Join(err, f.Close())
}

func readPrivate(f *os.File, path string, allowed func(fs.FileMode) bool) ([]byte, error) {
	info, err := f.Stat()
	switch {
	case err != nil:
		return nil, fmt.Errorf("stat keystore: %w", err)
	case !info.Mode().IsRegular():
		return nil, fmt.Errorf("%s is not a file", path)
	case info.Size() > maxFile:
		return nil, fmt.Errorf("%s has %d bytes, but a keystore is smaller than %d", path, info.Size(), maxFile)
	case runtime.GOOS != "windows" && !allowed(info.Mode().Perm()):
		return nil, fmt.Errorf("%s is readable by other users (mode %04o): run `chmod 600 %s`, or mount it with mode "+
			"0400",
			path, info.Mode().Perm(), path)
	}
	b, err := io.ReadAll(io.LimitReader(f, maxFile))
	if err != nil {
		return nil, fmt.Errorf("read keystore: %w", err)
	}
	return b, nil
}
