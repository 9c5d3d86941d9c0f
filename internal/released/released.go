// Package released has data that released versions of this program wrote. Tests open it with the code of today, for
// ever: what somebody's disk holds must not depend on how often they upgrade. README.md says how it was made.
package released

import (
	"archive/tar"
	"embed"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"
)

// Devnet is the data directory that `espresso devnet --data-dir` of one release left.
type Devnet struct {
	Release      string // the version
	Height       uint64 // of the last decided block, which operator-3 has
	Transactions int    // in all blocks
	Cases        int    // of slashing that each evidence store has

	// Linked is set if the operators' stores have payloads that refer to batch files, which protocol 2 introduced.
	Linked bool
	// FullNodes is set if the directory has the full nodes node-disk and node-postgres. Both have reached Height.
	FullNodes bool
	// Rollups is set if the directory has the rollup nodes rollup and partner.
	Rollups bool
}

// All are the releases, the oldest first. A new one is added when it is made, and none ever removed.
var All = []Devnet{
	{Release: "0.1.0", Height: 65, Transactions: 24, Cases: 1},
	{Release: "0.2.0", Height: 143, Transactions: 57, Cases: 1, Linked: true, FullNodes: true, Rollups: true},
}

//go:embed *.tar.zst
var archives embed.FS

// Unpack writes a part of the directory, such as "operator-0/data", to a new directory of the test, and names that.
// "." is the whole.
func (d Devnet) Unpack(t testing.TB, part string) string {
	t.Helper()
	packed, err := archives.Open(d.Release + ".tar.zst")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = packed.Close() }() // it was only read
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
