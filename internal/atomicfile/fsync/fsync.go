// Package fsync flushes files to the disk. Services sync through this package, so that a simulation can tell which data
// would survive a power failure. Only tests may replace its variables.
package fsync

import "os"

var (
	// File flushes a file, or the entries of a directory.
	File = (*os.File).Sync
	// Data flushes a file's data and size. It calls fdatasync if the operating system has it, and fsync otherwise.
	Data = datasync
)
