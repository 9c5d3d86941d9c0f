package doccheck_test

import (
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"sync"
	"testing"
)

var repository = os.DirFS("../../..")

// allFiles lists the repository's files, without installed packages and build output.
var allFiles = sync.OnceValues(func() (files []string, err error) {
	ignored := []string{".git", "node_modules", "bin", "dist", "contracts/out", "contracts/cache"}
	err = fs.WalkDir(repository, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && (slices.Contains(ignored, name) || slices.Contains(ignored[:4], path.Base(name))):
			return fs.SkipDir
		case entry.Type().IsRegular():
			files = append(files, name)
		}
		return nil
	})
	return files, err
})

// filesWith returns the paths that end in one of the suffixes, or all paths if there is no suffix.
func filesWith(t *testing.T, suffixes ...string) []string {
	t.Helper()
	files, err := allFiles()
	if err != nil || len(files) == 0 {
		t.Fatalf("found %d files: %v", len(files), err)
	}
	return slices.DeleteFunc(slices.Clone(files), func(name string) bool {
		matches := func(suffix string) bool { return strings.HasSuffix(name, suffix) }
		return len(suffixes) > 0 && !slices.ContainsFunc(suffixes, matches)
	})
}

func read(t *testing.T, name string) string {
	t.Helper()
	content, err := fs.ReadFile(repository, name)
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}
