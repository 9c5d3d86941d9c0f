// Package pebblefs is the counterpart of package fsync for the stores that use Pebble's file system interface. It is
// separate so that clients do not depend on Pebble.
package pebblefs

import "github.com/cockroachdb/pebble/v2/vfs"

// Default is the file system of those stores. Only tests may replace it.
var Default = vfs.Default
