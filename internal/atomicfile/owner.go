package atomicfile

import (
	"os"
	"path/filepath"
	"strconv"
)

// InheritOwner gives a file that root has just created to the owner of its directory. Otherwise, one command with sudo
// would leave files that the user or the service cannot open. It does nothing for other users, or in a directory that
// everyone can write to. It ignores errors, because some file systems and containers do not allow the change.
func InheritOwner(path string) { inheritOwner(path, func(int) bool { return true }) }

// ReturnToSudoUser is like InheritOwner, but only if the directory belongs to the user who ran sudo. It is for secrets,
// which root may have meant to keep from the directory's owner.
func ReturnToSudoUser(path string) {
	inheritOwner(path, func(uid int) bool { return strconv.Itoa(uid) == os.Getenv("SUDO_UID") })
}

func inheritOwner(path string, allowed func(uid int) bool) {
	if os.Geteuid() != 0 {
		return
	}
	// The directory's owner can rename things in it, so both steps use one handle, and links are not followed.
	dir, err := os.OpenRoot(filepath.Dir(path))
	if err != nil {
		return
	}
	defer func() { _ = dir.Close() }()
	info, err := dir.Stat(".")
	if err != nil || info.Mode().Perm()&0o002 != 0 {
		return
	}
	if uid, gid, ok := Owner(info); ok && uid != 0 && allowed(uid) {
		_ = dir.Lchown(filepath.Base(path), uid, gid)
	}
}
