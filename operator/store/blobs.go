package store

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/sstable/blob"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// Pebble stores large values in blob files. Pebble 2.1 panics if it opens one that is missing or has a damaged footer,
// so these two cases are detected here first.

const blobSuffix = ".blob"

// errBadBlob deliberately is neither fs.ErrNotExist nor one of Pebble's corruption errors, because those cause the
// panic.
var errBadBlob = errors.New("a blob file is missing or truncated")

// blobGuard is a file system that verifies the footer of a blob file before it opens the file for Pebble.
type blobGuard struct {
	vfs.FS
	damage *damageLog
}

// Open implements vfs.FS.
func (g blobGuard) Open(name string, options ...vfs.OpenOption) (vfs.File, error) {
	if strings.HasSuffix(name, blobSuffix) {
		if err := g.check(name); err != nil {
			return nil, err
		}
	}
	return g.FS.Open(name, options...)
}

// Unwrap implements vfs.FS.
func (g blobGuard) Unwrap() vfs.FS { return g.FS }

func (g blobGuard) check(name string) error {
	err := g.readFooter(name)
	if pebble.IsCorruptionError(err) || isUnreadable(err) {
		err = fmt.Errorf("%w: %s", errBadBlob, name)
		_ = g.damage.report(err) // the result is ignored, because the failed read returns the same error
	}
	return err
}

func (g blobGuard) readFooter(name string) error {
	f, err := g.FS.Open(name)
	if err != nil {
		return err
	}
	readable, err := sstable.NewSimpleReadable(f)
	if err == nil {
		ctx := context.Background() //nolint:forbidigo // vfs.FS has no context, and a local read cannot be canceled
		_, err = blob.NewFileReader(ctx, readable, blob.FileReaderOptions{})
	}
	return errors.Join(err, f.Close())
}

// checkBlobs verifies the footers of all blob files that the database uses. Pebble only checks its tables at the start.
func (s *Store) checkBlobs(dir string, fs vfs.FS) error {
	guard := blobGuard{fs, s.damage}
	for file := range s.db.DebugCurrentVersion().BlobFiles.All() {
		if err := guard.check(fs.PathJoin(dir, file.Physical.FileNum.String()+blobSuffix)); err != nil {
			return openError(err, s.damage)
		}
	}
	return nil
}
