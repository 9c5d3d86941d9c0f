package batches

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// pickyFile fails every sector-aligned write that is large enough for direct I/O.
type pickyFile struct {
	vfs.File
	refusal error
}

func (f pickyFile) Write(b []byte) (int, error) {
	if len(b) >= minDirectBytes && len(b)%sector == 0 {
		return 0, f.refusal
	}
	return f.File.Write(b)
}

func createFile(t *testing.T) (file vfs.File, path string) {
	t.Helper()
	path = filepath.Join(t.TempDir(), "file")
	file, err := vfs.Default.Create(path, vfs.WriteCategoryUnspecified)
	must(t, err)
	t.Cleanup(func() { must(t, file.Close()) })
	return file, path
}

func TestAppenderWritesAtAnyAlignment(t *testing.T) {
	file, path := createFile(t)
	random := rand.NewChaCha8([32]byte{1})
	var a appender
	var want []byte
	for _, sizes := range [][]int{{minDirectBytes}, {appendBytes}, {1}, {45, 1_000_000}, {sector - 1}, {45, 100},
		{minDirectBytes + sector}, {1 << 20, 45, 1 << 20, 45, 3 << 20}, {7}} {
		a.begin(file, int64(len(want)))
		for _, size := range sizes {
			b := make([]byte, size)
			_, _ = random.Read(b)
			a.add(b)
			want = append(want, b...)
		}
		must(t, a.flush())
		if !bytes.Equal(read(t, vfs.Default, path), want) { // this also loads the file's end into the page cache
			t.Fatalf("other bytes after %v", sizes)
		}
	}
	must(t, a.close())
}

func TestAppenderFallsBackFromDirectIOAndReportsErrors(t *testing.T) {
	for refusal, want := range map[error]error{syscall.EINVAL: nil, syscall.ENOSPC: syscall.ENOSPC} {
		file, path := createFile(t)
		if setDirect(file, true) != nil {
			t.Skip("this file system writes nothing past its cache")
		}
		must(t, setDirect(file, false))
		var a appender
		data := bytes.Repeat([]byte("abc"), 100_000)
		a.begin(pickyFile{file, refusal}, 0)
		a.add(data)
		if err := a.flush(); !errors.Is(err, want) || err == nil && !bytes.Equal(read(t, vfs.Default, path), data) {
			t.Errorf("after %v: %v", refusal, err)
		}
		must(t, a.close())
	}
}
