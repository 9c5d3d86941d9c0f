package cache

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/internal/testutil/released"
)

func TestCacheOpensDataOfEveryRelease(t *testing.T) {
	for _, r := range released.All {
		dir := filepath.Join(r.Unpack(t, "cocoa/data"), "shelf")
		s, err := Open(dir, 1<<30, time.Now)
		if err != nil {
			t.Fatal(err)
		}
		files, err := os.ReadDir(dir)
		if err != nil || len(files) == 0 {
			t.Fatalf("%s: %d files, %v", r.Release, len(files), err)
		}
		for _, f := range files {
			key, _, _ := parse(f.Name())
			item, err := s.Get(key)
			if err != nil {
				t.Errorf("%s: %s: %v", r.Release, f.Name(), err)
				continue
			}
			if body, err := io.ReadAll(item); err != nil || len(body) == 0 {
				t.Errorf("%s: %s has %d bytes, %v", r.Release, f.Name(), len(body), err)
			}
			if err := item.Close(); err != nil {
				t.Error(err)
			}
		}
	}
}

func TestOpenRejectsNewerVersionWithoutChanges(t *testing.T) {
	dir := t.TempDir()
	for name, content := range map[string]string{versionFile: "2\n", "another-name.cocoa": "of version 2"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := Open(dir, 1<<20, time.Now); err == nil || !strings.Contains(err.Error(), "remove the directory") {
		t.Errorf("opened: %v", err)
	}
	if files, err := os.ReadDir(dir); err != nil || len(files) != 2 {
		t.Errorf("%d files are left, %v", len(files), err)
	}
}
