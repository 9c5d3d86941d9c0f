package store

import (
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"unsafe"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/espresso-avs/espresso/core/types"
)

const (
	bulkSuffix = ".bulk"
	bulkFile   = 64 << 20
	// sector is what values begin at a multiple of: what is written past the system's cache must lie like this in
	// memory and on disk.
	sector = 4096
)

// bulk keeps large values in files that only grow, one behind the other: each is written once, while a database would
// write it to its log, to a table, and again whenever it sorts tables. Rows of the database say where values stand
// (place); a file goes when no row speaks of it any more (sweep). Only the newest file may hold what is not durable. mu
// guards the fields below it and is held during writes and syncs.
type bulk struct {
	fs   vfs.FS
	dir  string
	full uint64 // size from which a file takes nothing more

	mu    sync.Mutex
	file  vfs.File // nil: the next value begins one
	last  uint64   // its number, or that of the last one before
	size  uint64
	dirty bool   // not synced
	buf   []byte // whole sectors on their way
}

// position is where a value stands.
type position struct {
	file, at uint64
	size     uint32
	sum      uint32 // CRC-32C
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// openBulk finds the numbers of the files that are there, ascending. All of them are durable then.
func openBulk(f vfs.FS, dir string) (*bulk, []uint64, error) {
	k := &bulk{fs: f, dir: dir, full: bulkFile, buf: aligned(1 << 20)}
	files, err := k.files()
	if err == nil && len(files) > 0 {
		k.last = files[len(files)-1]
		err = k.syncPath(k.path(k.last))
	}
	return k, files, err
}

// syncPath makes a file or directory durable that this process did not write.
func (k *bulk) syncPath(path string) error {
	f, err := k.fs.OpenDir(path)
	if err != nil {
		return fmt.Errorf("open %s: %w", path, err)
	}
	return errors.Join(f.Sync(), f.Close())
}

func (k *bulk) path(file uint64) string {
	return k.fs.PathJoin(k.dir, fmt.Sprintf("%016x%s", file, bulkSuffix))
}

func (k *bulk) files() (out []uint64, err error) {
	names, err := k.fs.List(k.dir)
	if err != nil {
		return nil, fmt.Errorf("list %s: %w", k.dir, err)
	}
	for _, name := range names {
		if raw, ours := strings.CutSuffix(filepath.Base(name), bulkSuffix); ours {
			if n, err := strconv.ParseUint(raw, 16, 64); err == nil {
				out = append(out, n)
			}
		}
	}
	slices.Sort(out)
	return out, nil
}

// put writes a value that is given in parts. It is durable after the next sync.
func (k *bulk) put(parts [][]byte) (p position, err error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.file == nil || k.size >= k.full {
		if err := k.rotate(); err != nil {
			return p, err
		}
	}
	p, k.dirty = position{file: k.last, at: k.size}, true
	waiting := 0
	for _, part := range parts {
		p.size, p.sum = p.size+uint32(len(part)), crc32.Update(p.sum, castagnoli, part)
		for len(part) > 0 {
			n := copy(k.buf[waiting:], part)
			if part, waiting = part[n:], waiting+n; waiting == len(k.buf) {
				err, waiting = errors.Join(err, k.write(k.buf)), 0
			}
		}
	}
	if rest := (waiting + sector - 1) / sector * sector; rest > 0 {
		clear(k.buf[waiting:rest])
		err = errors.Join(err, k.write(k.buf[:rest]))
	}
	if err != nil {
		return p, errors.Join(fmt.Errorf("write %d bytes: %w", p.size, err), k.end())
	}
	return p, nil
}

// write appends whole sectors.
func (k *bulk) write(sectors []byte) error {
	_, err := k.file.WriteAt(sectors, int64(k.size))
	if errors.Is(err, syscall.EINVAL) && uncached(k.file, false) { // this disk wants it otherwise
		_, err = k.file.WriteAt(sectors, int64(k.size))
	}
	k.size += uint64(len(sectors))
	return err
}

// aligned is memory that begins at a sector.
func aligned(size int) []byte {
	b := make([]byte, size+sector)
	skip := sector - int(uintptr(unsafe.Pointer(&b[0]))%sector)
	return b[skip : skip+size : skip+size]
}

// rotate ends the file and begins the next one, whose name is durable.
func (k *bulk) rotate() error {
	if err := k.end(); err != nil {
		return err
	}
	f, err := k.fs.OpenReadWrite(k.path(k.last+1), vfs.WriteCategoryUnspecified)
	if err != nil {
		return fmt.Errorf("begin a file: %w", err)
	}
	uncached(f, true)
	k.file, k.size, k.last = f, 0, k.last+1
	return k.syncPath(k.dir)
}

// end makes the newest file durable and writes to it no more.
func (k *bulk) end() error {
	if k.file == nil {
		return nil
	}
	err := errors.Join(k.file.SyncData(), k.file.Close())
	k.file, k.dirty = nil, false
	if err != nil {
		return fmt.Errorf("end file %d: %w", k.last, err)
	}
	return nil
}

// sync makes everything durable that was put before. With nothing to do it costs nothing.
func (k *bulk) sync() error {
	k.mu.Lock()
	defer k.mu.Unlock()
	if !k.dirty {
		return nil
	}
	if err := k.file.SyncData(); err != nil {
		return fmt.Errorf("sync file %d: %w", k.last, err)
	}
	k.dirty = false
	return nil
}

func (k *bulk) close() error {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.end()
}

// retire stops writing to a file if it is the newest one. The file may have been deleted or truncated, and new values
// would be lost in it.
func (k *bulk) retire(file uint64) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	if file != k.last {
		return nil
	}
	return k.end()
}

// newest is the number of the file that is written.
func (k *bulk) newest() uint64 {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.last
}

var errDamaged = errors.New("the file does not contain what was written")

// get reads a value; errDamaged or fs.ErrNotExist when it is not there as it was written.
func (k *bulk) get(p position) ([]byte, error) {
	f, err := k.fs.Open(k.path(p.file))
	if err != nil {
		return nil, err
	}
	info, err := f.Stat()
	if err != nil || uint64(info.Size()) < p.at+uint64(p.size) {
		return nil, errors.Join(errDamaged, err, f.Close())
	}
	out := make([]byte, p.size)
	if _, err := f.ReadAt(out, int64(p.at)); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	if crc32.Checksum(out, castagnoli) != p.sum {
		return nil, errors.Join(errDamaged, f.Close())
	}
	return out, f.Close()
}

func (k *bulk) remove(file uint64) error { return removeFile(k.fs, k.path(file)) }

func removeFile(disk vfs.FS, path string) error {
	if err := disk.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("remove %s: %w", path, err)
	}
	return nil
}

func (p position) encode() []byte {
	w := types.Writer{}
	w.U8(positionVersion)
	w.U64(p.file)
	w.U64(p.at)
	w.U32(p.size)
	w.U32(p.sum)
	return w.Bytes()
}

// decodePosition reads what encode wrote and nothing else.
func decodePosition(b []byte) (position, error) {
	r := types.NewReader(b)
	if v := r.U8(); v != positionVersion {
		r.Fail("place of version %d", v)
	}
	p := position{file: r.U64(), at: r.U64(), size: r.U32(), sum: r.U32()}
	if p.size > maxData || p.at > 1<<40 {
		r.Fail("%d bytes at %d", p.size, p.at)
	}
	return p, r.Finish()
}
