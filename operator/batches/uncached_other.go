//go:build !linux

package batches

import (
	"errors"

	"github.com/cockroachdb/pebble/v2/vfs"
)

func dropPageCache(vfs.File, int64, int64) {}

func setDirect(vfs.File, bool) error { return errors.ErrUnsupported }

func newAppendBuffer() (buffer []byte, free func() error) { return make([]byte, appendBytes), nil }
