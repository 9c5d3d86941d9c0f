package simdisk

import (
	"path/filepath"
	"slices"
	"strings"
)

// stall is a period in which a disk does not respond.
type stall struct {
	spared []string
	ended  chan struct{}
}

// Stall blocks all syncs, and all writes through Pebble's interface, until the returned function is called. It spares
// the given subdirectories. In virtual time, the caller must spare those whose writers hold a sync.Mutex, because time
// stops while another goroutine waits for it. See package disklock.
func (d *Disk) Stall(spared ...string) (resume func()) {
	s := &stall{spared: spared, ended: make(chan struct{})}
	d.stall.Store(s)
	return func() { close(s.ended) }
}

// await returns when the disk responds to an operation on the given path. The disk may be nil.
func (d *Disk) await(path string) {
	if d == nil {
		return
	}
	if s := d.stall.Load(); s != nil && !slices.ContainsFunc(s.spared, func(name string) bool {
		return isWithin(path, filepath.Join(d.dir, name))
	}) {
		<-s.ended
	}
}

// isWithin reports whether path is the directory dir, or is below it.
func isWithin(path, dir string) bool {
	const separator = string(filepath.Separator)
	return strings.HasPrefix(path+separator, dir+separator)
}
