package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/espresso-avs/espresso/internal/atomicfile"
)

// ownerAdvice returns the remedy if the user self was denied access to a file because another user owns it or its
// directory. It returns "" otherwise.
func ownerAdvice(err error, self int) string {
	var denied *fs.PathError
	if !errors.As(err, &denied) {
		return ""
	}
	path := absolutePath(denied.Path)
	owner, ok := ownerOf(path)
	for !ok && path != filepath.Dir(path) {
		path = filepath.Dir(path)
		owner, ok = ownerOf(path)
	}
	if !ok || owner == self {
		return ""
	}
	// A change of the owner is only right for files that have ended up inside one of this user's directories.
	if above, _ := ownerOf(filepath.Dir(path)); above != self {
		return fmt.Sprintf("\n%s belongs to user %d. Run the command as that user, or choose a different path.", path,
			owner)
	}
	return fmt.Sprintf("\n%s belongs to user %d, probably because a command ran with sudo. To get it back, run: sudo "+
		"chown -R %d %q", path, owner, self, path)
}

func ownerOf(path string) (uid int, ok bool) {
	info, err := os.Stat(path)
	if err != nil {
		return -1, false
	}
	uid, _, ok = atomicfile.Owner(info)
	return uid, ok
}
