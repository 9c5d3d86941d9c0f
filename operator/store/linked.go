package store

import (
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/espresso-avs/espresso/core/types"
)

// linkedVersion begins the row of a payload that stands in files of others. Version 0.1.0 takes such a row for
// a damaged one, so it is written only on chains whose rules they do not know.
const linkedVersion = 3

// maxParts keeps a row small: a payload in more pieces is written in full.
const maxParts = 2048

// Part is a piece of a file that is durable and will never change.
type Part struct {
	File string
	At   int64
	Size int
}

// linkedSuffix names what others wrote; linkedFile is set in these files' numbers, to keep them apart from bulk's.
const (
	linkedSuffix = ".linked"
	linkedFile   = 1 << 63
	knownLinks   = 16 // names of others that are remembered
)

// links gives other parts' files a second name in this directory. The first one may go: the bytes stay until no row
// speaks of them (sweep).
type links struct {
	fs  vfs.FS
	dir string

	mu    sync.Mutex // guards what follows
	last  uint64
	known []link // the newest last
}

type link struct {
	path string
	file uint64
}

func openLinks(fs vfs.FS, dir string) (*links, error) {
	k := &links{fs: fs, dir: dir, last: linkedFile}
	files, err := k.files()
	if err == nil && len(files) > 0 {
		k.last = files[len(files)-1]
	}
	return k, err
}

func (k *links) path(file uint64) string {
	return k.fs.PathJoin(k.dir, fmt.Sprintf("%016x%s", file&^linkedFile, linkedSuffix))
}

func (k *links) files() (out []uint64, err error) {
	names, err := k.fs.List(k.dir)
	if err != nil {
		return nil, fmt.Errorf("list %s: %w", k.dir, err)
	}
	for _, name := range names {
		if raw, ours := strings.CutSuffix(filepath.Base(name), linkedSuffix); ours {
			if n, err := strconv.ParseUint(raw, 16, 63); err == nil {
				out = append(out, n|linkedFile)
			}
		}
	}
	slices.Sort(out)
	return out, nil
}

// add gives a file its durable second name. An error says that this disk cannot, or that the file is gone.
func (k *links) add(path string) (uint64, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, l := range k.known {
		if l.path == path {
			return l.file, nil
		}
	}
	file := k.last + 1
	if err := k.fs.Link(path, k.path(file)); err != nil {
		return 0, err
	}
	k.last = file
	dir, err := k.fs.OpenDir(k.dir)
	if err != nil {
		return 0, err
	}
	if err := errors.Join(dir.Sync(), dir.Close()); err != nil {
		return 0, err
	}
	k.known = append(k.known[max(0, len(k.known)-knownLinks+1):], link{path, file})
	return file, nil
}

// forget makes add create new links, because an existing one may have been deleted.
func (k *links) forget() {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.known = nil
}

func (k *links) remove(file uint64) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.known = slices.DeleteFunc(k.known, func(l link) bool { return l.file == file })
	return removeFile(k.fs, k.path(file))
}

// linkedRow is a payload record: its head, and where the bytes behind that stand.
type linkedRow struct {
	head  []byte
	sum   uint32 // CRC-32C of the bytes
	parts []linkedPart
}

type linkedPart struct {
	file, at uint64
	size     uint32
}

func (r *linkedRow) encode() []byte {
	w := types.Writer{}
	w.U8(linkedVersion)
	w.Var(r.head)
	w.U32(r.sum)
	w.U32(uint32(len(r.parts)))
	for _, p := range r.parts {
		w.U64(p.file)
		w.U64(p.at)
		w.U32(p.size)
	}
	return w.Bytes()
}

// decodeLinked reads what encode wrote and nothing else.
func decodeLinked(b []byte) (*linkedRow, error) {
	r := types.NewReader(b)
	if v := r.U8(); v != linkedVersion {
		r.Fail("linked payload of version %d", v)
	}
	row := &linkedRow{head: r.Var(maxData), sum: r.U32()}
	size := uint64(len(row.head))
	for range r.Count(maxParts, 8+8+4) {
		p := linkedPart{file: r.U64(), at: r.U64(), size: r.U32()}
		if size += uint64(p.size); size > maxData || p.at > 1<<40 || p.file < linkedFile {
			r.Fail("part of %d bytes at %d of file %x", p.size, p.at, p.file)
		}
		row.parts = append(row.parts, p)
	}
	return row, r.Finish()
}

// putLinked keeps a payload whose bytes stand in others' files. false: this cannot be done here, write it in full.
func (s *Store) putLinked(e types.Epoch, commitment types.Hash, head, data []byte, parts []Part) (bool, error) {
	if len(parts) == 0 || len(parts) > maxParts {
		return false, nil
	}
	s.use.RLock() // no file goes before its row is there
	defer s.use.RUnlock()
	key := dataKey(kindPayload, e, commitment)
	row, b := linkedRow{head: head, sum: crc32.Checksum(data, castagnoli)}, s.db.NewBatch()
	for _, p := range parts {
		file, err := s.links.add(p.File)
		if err != nil {
			return false, b.Close() // on another disk, on one without such names, or gone by now
		}
		row.parts = append(row.parts, linkedPart{file, uint64(p.At), uint32(p.Size)})
		if err := b.Set(bulkKey(file, key), nil, nil); err != nil {
			return false, err
		}
	}
	err := errors.Join(b.Set(key, row.encode(), nil), setUser(b, s.nextHeight(), e, commitment))
	if err == nil {
		err = commit(b, pebble.NoSync)
	}
	if err != nil {
		return false, fmt.Errorf("store payload %s: %w", commitment, err)
	}
	return true, nil
}

// linkedValue puts a payload record together.
func (s *Store) linkedValue(b []byte) ([]byte, error) {
	row, err := decodeLinked(b)
	if err != nil {
		return nil, err
	}
	size := len(row.head)
	for _, p := range row.parts {
		size += int(p.size)
	}
	out, open := append(make([]byte, 0, size), row.head...), map[uint64]vfs.File{}
	defer func() {
		for _, f := range open {
			_ = f.Close() // it was only read
		}
	}()
	for _, p := range row.parts {
		f := open[p.file]
		if f == nil {
			if f, err = s.links.fs.Open(s.links.path(p.file)); err != nil {
				return nil, err
			}
			open[p.file] = f
		}
		at := len(out)
		out = out[:at+int(p.size)]
		if _, err := f.ReadAt(out[at:], int64(p.at)); errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			return nil, errDamaged
		} else if err != nil {
			return nil, err
		}
	}
	if crc32.Checksum(out[len(row.head):], castagnoli) != row.sum {
		return nil, errDamaged
	}
	return out, nil
}
