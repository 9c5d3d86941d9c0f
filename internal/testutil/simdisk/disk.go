// Package simdisk records which data in a directory has been synced, so that a test can simulate a power failure.
// It can also slow down or stall the disk.
//
// The program still uses real files. The model only has what POSIX guarantees: a file's content is durable up to its
// last sync, and a name is durable once its directory has been synced.
package simdisk

import (
	"errors"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
)

// Disk is a directory whose syncs are recorded. It is safe for concurrent use.
type Disk struct {
	dir   string
	stall atomic.Pointer[stall] // The latest stall, or nil.

	mu     sync.Mutex // Guards the fields below, and those of all inodes.
	root   *inode
	inodes map[uint64]*inode
}

// inode is the durable state of a file or a directory.
type inode struct {
	number uint64
	mode   fs.FileMode
	file   *os.File // An open file keeps the system from giving its number to another file.

	entries  map[string]*inode // For a directory. A sync replaces the whole map.
	data     []byte
	shared   bool  // If set, an Image refers to data.
	from, to int64 // The range that Pebble's file system has written since the last sync.
}

// SyncAll makes the whole directory durable, as the sync command does.
func (d *Disk) SyncAll() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, n := range d.inodes {
		_ = n.file.Close() // It was only read.
	}
	d.inodes = map[uint64]*inode{}
	return filepath.WalkDir(d.dir, func(path string, _ fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		n, err := d.inodeAt(path)
		if err != nil {
			return err
		}
		if path == d.dir {
			d.root = n
		}
		return d.sync(n, path)
	})
}

func numberOf(info fs.FileInfo) uint64 { return info.Sys().(*syscall.Stat_t).Ino }

// inodeAt returns the inode that a path names now. A new one has no durable content.
func (d *Disk) inodeAt(path string) (*inode, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if n := d.inodes[numberOf(info)]; n != nil {
		return n, nil
	}
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	if info, err = file.Stat(); err != nil || d.inodes[numberOf(info)] != nil { // A rename has replaced the file.
		return nil, errors.Join(fs.ErrNotExist, err, file.Close())
	}
	n := &inode{number: numberOf(info), mode: info.Mode(), file: file}
	d.inodes[n.number] = n
	return n, nil
}

// sync makes a directory's entries durable, or a file's new end and the range that is marked as written.
func (d *Disk) sync(n *inode, path string) error {
	if d.inodes[n.number] != n {
		return nil // The file has been removed.
	}
	if n.mode.IsDir() {
		return d.syncEntries(n, path)
	}
	info, err := n.file.Stat()
	if err != nil {
		return err
	}
	size, kept := info.Size(), min(info.Size(), int64(len(n.data)))
	from, to := min(n.from, kept), min(n.to, kept)
	if n.shared && (from < to || kept < int64(len(n.data))) {
		n.data, n.shared = slices.Clone(n.data), false
	}
	n.data, n.mode, n.from, n.to = append(n.data[:kept], make([]byte, size-kept)...), info.Mode(), 0, 0
	for _, part := range [][2]int64{{from, to}, {kept, size}} {
		if _, err := n.file.ReadAt(n.data[part[0]:part[1]], part[0]); err != nil && !errors.Is(err, io.EOF) {
			return err
		}
	}
	return nil
}

// syncEntries lists a directory until two listings agree, because a listing can miss a file that is being renamed.
func (d *Disk) syncEntries(dir *inode, path string) error {
	var previous map[string]*inode
	for {
		entries, err := d.list(path)
		if err != nil {
			return err
		}
		if entries == nil || previous == nil || !maps.Equal(entries, previous) {
			previous = entries
			continue
		}
		for name, old := range dir.entries {
			if entries[name] != old {
				d.releaseIfRemoved(old)
			}
		}
		dir.entries = entries
		return nil
	}
}

// list returns the current entries of a directory, or nil if one of them was removed in the meantime.
func (d *Disk) list(path string) (map[string]*inode, error) {
	names, err := os.ReadDir(path)
	if err != nil {
		return nil, err
	}
	entries := make(map[string]*inode, len(names))
	for _, name := range names {
		if entries[name.Name()], err = d.inodeAt(filepath.Join(path, name.Name())); errors.Is(err, fs.ErrNotExist) {
			return nil, nil
		} else if err != nil {
			return nil, err
		}
	}
	return entries, nil
}

// releaseIfRemoved closes a file that has no name left. Other directories may still have a durable entry for it.
func (d *Disk) releaseIfRemoved(n *inode) {
	if info, err := n.file.Stat(); err == nil && info.Sys().(*syscall.Stat_t).Nlink == 0 {
		delete(d.inodes, n.number)
		_ = n.file.Close() // It was only read.
	}
}

func (n *inode) markWritten(from, to int64) {
	if n.from == n.to {
		n.from, n.to = from, to
	}
	n.from, n.to = min(n.from, from), max(n.to, to)
}
