package atomicfile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

func TestRenameNewNeverReplacesAFile(t *testing.T) {
	for name, link := range map[string]func(string, string) error{
		"with hard links":    os.Link,
		"without hard links": func(string, string) error { return syscall.EPERM },
	} {
		dir := t.TempDir()
		from, to := filepath.Join(dir, "from"), filepath.Join(dir, "to")
		if err := errors.Join(Write(from, []byte("first"), 0o600), renameNew(from, to, link)); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if _, err := os.Stat(from); err == nil {
			t.Errorf("%s: the old name remains", name)
		}
		err := errors.Join(Write(from, []byte("second"), 0o600), renameNew(from, to, link))
		if got, _ := os.ReadFile(to); !errors.Is(err, fs.ErrExist) || string(got) != "first" {
			t.Errorf("%s: got %v, and the content %q", name, err, got)
		}
	}
}
