//go:build !linux

package store

import "github.com/cockroachdb/pebble/v2/vfs"

// setDirectIO does nothing, because direct I/O is only used on Linux.
func setDirectIO(vfs.File, bool) bool { return false }
