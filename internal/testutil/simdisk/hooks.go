package simdisk

import (
	"errors"
	"math"
	"os"
	"path/filepath"
	"sync"
	"syscall"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/espresso-avs/espresso/internal/atomicfile/fsync"
	"github.com/espresso-avs/espresso/internal/atomicfile/pebblefs"
)

var (
	install sync.Once
	disks   sync.Map // The *Disk of each directory.
)

// SkipSyncs turns off the real syncs of the whole process. No other goroutine may use files during the first call.
func SkipSyncs() {
	install.Do(func() { fsync.File, fsync.Data, pebblefs.Default = syncFile, syncFile, fileSystem{vfs.Default} })
}

// Attach calls SkipSyncs, and starts to record the syncs in dir, whose current content counts as durable.
func Attach(dir string) (*Disk, error) {
	SkipSyncs()
	d := &Disk{dir: filepath.Clean(dir)}
	disks.Store(d.dir, d)
	return d, d.SyncAll()
}

// diskOf returns the disk that contains a path, or nil.
func diskOf(path string) (found *Disk) {
	disks.Range(func(dir, d any) bool {
		if isWithin(path, dir.(string)) {
			found = d.(*Disk)
		}
		return found == nil
	})
	return found
}

// syncFile reads the whole file again, because the writes to an os.File cannot be observed.
func syncFile(f *os.File) error {
	d := diskOf(f.Name())
	meterSync(f.Name())
	d.await(f.Name())
	info, err := f.Stat()
	if d == nil || err != nil || info.Sys().(*syscall.Stat_t).Nlink == 0 { // A file without a name cannot survive.
		return err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	n := d.inodes[numberOf(info)] // The file may have been renamed since it was opened.
	if n == nil {
		if n, err = d.inodeAt(f.Name()); err != nil {
			return err
		}
	}
	n.markWritten(0, math.MaxInt64)
	return d.sync(n, f.Name())
}

// fileSystem observes the writes and syncs of the stores that use Pebble's interface.
type fileSystem struct{ vfs.FS }

// Create implements vfs.FS.
func (s fileSystem) Create(path string, c vfs.DiskWriteCategory) (vfs.File, error) {
	return observe(path)(s.FS.Create(path, c))
}

// OpenReadWrite implements vfs.FS.
func (s fileSystem) OpenReadWrite(path string, c vfs.DiskWriteCategory, o ...vfs.OpenOption) (vfs.File, error) {
	return observe(path)(s.FS.OpenReadWrite(path, c, o...))
}

// OpenDir implements vfs.FS.
func (s fileSystem) OpenDir(path string) (vfs.File, error) { return observe(path)(s.FS.OpenDir(path)) }

// ReuseForWrite implements vfs.FS.
func (s fileSystem) ReuseForWrite(old, path string, c vfs.DiskWriteCategory) (vfs.File, error) {
	return observe(path)(s.FS.ReuseForWrite(old, path, c))
}

func observe(path string) func(vfs.File, error) (vfs.File, error) {
	return func(opened vfs.File, err error) (vfs.File, error) {
		if err != nil {
			return nil, err
		}
		f := &file{File: opened, path: path, disk: diskOf(path)}
		if err := f.withDisk(func() (err error) { f.inode, err = f.disk.inodeAt(path); return err }); err != nil {
			return nil, errors.Join(err, opened.Close())
		}
		return f, nil
	}
}

// file is an open file or directory. Write must not be combined with Read, which also moves the offset.
type file struct {
	vfs.File
	path   string
	disk   *Disk // Nil if the file is on no attached disk.
	inode  *inode
	offset int64
}

func (f *file) withDisk(change func() error) error {
	if f.disk == nil {
		return nil
	}
	f.disk.mu.Lock()
	defer f.disk.mu.Unlock()
	return change()
}

// Write implements vfs.File.
func (f *file) Write(b []byte) (int, error) {
	n, err := f.WriteAt(b, f.offset)
	f.offset += int64(n)
	return n, err
}

// WriteAt implements vfs.File. It holds the disk's mutex, so that a concurrent sync sees all of the write or none.
func (f *file) WriteAt(b []byte, at int64) (int, error) {
	if f.disk != nil {
		f.disk.await(f.path)
		f.disk.mu.Lock()
		defer f.disk.mu.Unlock()
		f.inode.markWritten(at, at+int64(len(b)))
	}
	return f.File.WriteAt(b, at)
}

// Sync implements vfs.File.
func (f *file) Sync() error {
	meterSync(f.path)
	f.disk.await(f.path)
	return f.withDisk(func() error { return f.disk.sync(f.inode, f.path) })
}

// SyncData implements vfs.File.
func (f *file) SyncData() error { return f.Sync() }

// SyncTo implements vfs.File. As on Linux, it makes nothing durable.
func (*file) SyncTo(int64) (bool, error) { return false, nil }

// Preallocate implements vfs.File. It reserves no space.
func (*file) Preallocate(_, _ int64) error { return nil }

// Fd implements vfs.File. It hides the descriptor, through which a store could bypass this type.
func (*file) Fd() uintptr { return vfs.InvalidFd }
