// Package released holds data directories that released versions wrote. Tests open all of them with the current code,
// because users must be able to upgrade from any release. README.md explains how the data was recorded.
package released

import (
	"archive/tar"
	"embed"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"
)

// Devnet describes the data directory that `espresso devnet --data-dir` of one release wrote.
type Devnet struct {
	Release      string // The release's version.
	Height       uint64 // The height of the last decided block, which operator-3 has.
	Transactions int    // The number of transactions in all blocks.
	Cases        int    // The number of pieces of slashing evidence in each evidence store.

	// Linked is set if the operators' stored payloads refer to separate files of transaction batches, which protocol
	// version 2 introduced.
	Linked bool
	// FullNodes is set if the directory has the full nodes node-disk and node-postgres. Both have reached Height.
	FullNodes bool
	// Rollups is set if the directory has the data of two rollup nodes, named "rollup" and "partner".
	Rollups bool
}

// All lists the releases from oldest to newest. Add an entry for each release, and never remove one.
var All = []Devnet{
	{Release: "0.1.0", Height: 65, Transactions: 24, Cases: 1},
	{Release: "0.2.0", Height: 143, Transactions: 57, Cases: 1, Linked: true, FullNodes: true, Rollups: true},
	{Release: "0.3.0", Height: 102, Transactions: 58, Cases: 1, Linked: true, FullNodes: true, Rollups: true},
	{Release: "0.4.0", Height: 149, Transactions: 64, Cases: 1, Linked: true, FullNodes: true, Rollups: true},
	{Release: "0.5.0", Height: 126, Transactions: 41, Cases: 1, Linked: true, FullNodes: true, Rollups: true},
}

// Since returns the given release and all later ones. It fails the test if that release is unknown.
func Since(t testing.TB, release string) []Devnet {
	t.Helper()
	i := slices.IndexFunc(All, func(d Devnet) bool { return d.Release == release })
	if i < 0 {
		t.Fatalf("there is no data of release %s", release)
	}
	return All[i:]
}

//go:embed *.tar.zst
var archives embed.FS

// Unpack extracts a subdirectory, such as "operator-0/data", to a temporary directory and returns that directory's
// path. Pass "." to extract everything.
func (d Devnet) Unpack(t testing.TB, part string) string {
	t.Helper()
	packed, err := archives.Open(d.Release + ".tar.zst")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = packed.Close() }() // The archive was only read.
	raw, err := zstd.NewReader(packed)
	if err != nil {
		t.Fatal(err)
	}
	defer raw.Close()
	dir := t.TempDir()
	if err := unpack(tar.NewReader(raw), part, dir); err != nil {
		t.Fatalf("unpack %s of release %s: %v", part, d.Release, err)
	}
	return dir
}

func unpack(from *tar.Reader, part, dir string) error {
	found := false
	for {
		head, err := from.Next()
		if errors.Is(err, io.EOF) {
			if !found {
				return fs.ErrNotExist
			}
			return nil
		}
		if err != nil {
			return err
		}
		rel, err := filepath.Rel(filepath.Join("net", part), head.Name)
		if err != nil || rel == ".." || strings.HasPrefix(rel, "../") {
			continue
		}
		found = true
		if err := writeEntry(filepath.Join(dir, rel), head, from); err != nil {
			return err
		}
	}
}

func writeEntry(path string, head *tar.Header, content io.Reader) error {
	if head.Typeflag == tar.TypeDir {
		return os.MkdirAll(path, 0o700)
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, head.FileInfo().Mode().Perm())
	if err != nil {
		return err
	}
	_, err = io.Copy(f, content)
	return errors.Join(err, f.Close())
}
