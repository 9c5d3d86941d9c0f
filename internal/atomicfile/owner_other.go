//go:build !unix

package atomicfile

import "io/fs"

// Owner returns the user and the group that own a file. ok is false if the system has no such IDs.
func Owner(fs.FileInfo) (uid, gid int, ok bool) { return 0, 0, false }
