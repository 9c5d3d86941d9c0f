// Package damagetest damages the files of a directory, one at a time, for tests of storage repair.
package damagetest

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

// Kinds are the ways in which a file is damaged, by name.
var Kinds = map[string]func(path string) error{"delete": os.Remove, "truncate": Truncate, "corrupt": Corrupt}

// Truncate removes the second half of a file.
func Truncate(path string) error {
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	return os.Truncate(path, info.Size()/2)
}

// Corrupt inverts up to 4,096 bytes, starting one third into the file. An empty file gets some bytes instead.
func Corrupt(path string) error {
	content, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	at := len(content) / 3
	page := content[at:min(at+4096, len(content))]
	if len(page) == 0 {
		page = make([]byte, 16)
	}
	for i := range page {
		page[i] ^= 0xFF
	}
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = f.WriteAt(page, int64(at))
	return errors.Join(err, f.Close())
}

// Each runs check as a subtest for every file in dir and every kind of damage. Each subtest starts from the directory's
// original content. Each fails unless the directory has a file with each of the given extensions.
func Each(t *testing.T, dir string, extensions []string, check func(t *testing.T, file string)) {
	t.Helper()
	original := t.TempDir()
	must(t, os.CopyFS(original, os.DirFS(dir)))
	files, err := os.ReadDir(original)
	must(t, err)
	for _, ext := range extensions {
		if !slices.ContainsFunc(files, func(f os.DirEntry) bool { return filepath.Ext(f.Name()) == ext }) {
			t.Fatalf("%s has no %s file: %v", dir, ext, files)
		}
	}
	for _, file := range files {
		for _, kind := range slices.Sorted(maps.Keys(Kinds)) {
			t.Run(kind+" "+file.Name(), func(t *testing.T) {
				must(t, os.RemoveAll(dir))
				must(t, os.CopyFS(dir, os.DirFS(original)))
				must(t, Kinds[kind](filepath.Join(dir, file.Name())))
				check(t, file.Name())
			})
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
