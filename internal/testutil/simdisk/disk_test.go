package simdisk_test

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/internal/atomicfile/pebblefs"
	"github.com/espresso-avs/espresso/internal/testutil/simdisk"
)

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// checkRestored restores an image, and compares the files in dir with want.
func checkRestored(t *testing.T, d *simdisk.Disk, image simdisk.Image, dir string, want map[string]string) {
	t.Helper()
	got := map[string]string{}
	must(t, d.Restore(image), fs.WalkDir(os.DirFS(dir), ".", func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		content, err := os.ReadFile(filepath.Join(dir, path))
		got[path] = string(content)
		return err
	}))
	if !maps.Equal(got, want) {
		t.Errorf("got the files %q, want %q", got, want)
	}
}

func TestDiskKeepsOnlySyncedNamesAndContent(t *testing.T) {
	dir := t.TempDir()
	at := func(name string) string { return filepath.Join(dir, name) }
	must(t, os.WriteFile(at("removed"), []byte("old"), 0o600), os.WriteFile(at("changed"), []byte("old"), 0o600))
	d, err := simdisk.Attach(dir)
	must(t, err,
		os.WriteFile(at("empty"), []byte("unsynced"), 0o600),
		atomicfile.MkdirAll(at("a/b"), 0o700),
		atomicfile.Write(at("a/b/renamed"), []byte("first"), 0o600),
		atomicfile.Write(at("a/b/renamed"), []byte("second"), 0o600),
		os.Rename(at("a/b/renamed"), at("a/b/new name")),
		os.Mkdir(at("unsynced"), 0o700),
		atomicfile.Write(at("unsynced/lost"), []byte("synced"), 0o600),
		os.Remove(at("removed")),
		os.WriteFile(at("changed"), []byte("new"), 0o600))
	checkRestored(t, d, d.Image("."), dir,
		map[string]string{"removed": "old", "changed": "old", "empty": "", "a/b/renamed": "second"})
}

func TestDiskImageIgnoresLaterWrites(t *testing.T) {
	dir := t.TempDir()
	d, err := simdisk.Attach(dir)
	must(t, err)
	f, err := pebblefs.Default.Create(filepath.Join(dir, "log"), vfs.WriteCategoryUnspecified)
	must(t, err, atomicfile.SyncDir(dir))
	write := func(text string) error { _, err := f.Write([]byte(text)); return err }
	must(t, write("one "), write("two"), f.SyncData(), write(" three"))
	before := d.Image(".")
	_, err = f.WriteAt([]byte("ONE"), 0)
	must(t, err, f.Sync(), write(" four"), f.Close())
	after := d.Image(".")
	checkRestored(t, d, before, dir, map[string]string{"log": "one two"})
	checkRestored(t, d, after, dir, map[string]string{"log": "ONE two three"})
}

func TestStallBlocksWritesAndSyncsUntilItEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		d, err := simdisk.Attach(dir)
		must(t, err, os.Mkdir(filepath.Join(dir, "spared"), 0o700))
		f, err := pebblefs.Default.Create(filepath.Join(dir, "log"), vfs.WriteCategoryUnspecified)
		must(t, err)
		began := time.Now()
		time.AfterFunc(time.Minute, d.Stall("spared"))
		var all sync.WaitGroup
		expect := func(name string, want time.Duration, operation func() error) {
			all.Go(func() {
				if err := operation(); err != nil || time.Since(began) != want {
					t.Errorf("%s returned %v after %v, want nil after %v", name, err, time.Since(began), want)
				}
			})
		}
		expect("Write", time.Minute, func() error { _, err := f.Write([]byte{1}); return err })
		expect("Sync", time.Minute, f.Sync)
		expect("SyncDir", time.Minute, func() error { return atomicfile.SyncDir(dir) })
		spared := filepath.Join(dir, "spared/a")
		expect("a spared write", 0, func() error { return atomicfile.Write(spared, nil, 0o600) })
		all.Wait()
		must(t, f.Close())
	})
}
