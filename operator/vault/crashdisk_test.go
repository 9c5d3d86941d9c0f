package vault

import (
	"errors"
	"io"
	"io/fs"
	"maps"
	"math/rand/v2"
)

// errPower is returned by every operation after the power has failed.
var errPower = errors.New("power is off")

// errFull is returned by a full disk.
var errFull = errors.New("no space left on device")

// crashDisk is a disk that can lose power at any operation. Writes become durable at Sync. Only a part of the unsynced
// data survives a power failure.
type crashDisk struct {
	files   map[string]*inode // The directory as programs see it.
	durable map[string]*inode // The directory as it is on disk.
	ops     int               // The number of operations so far.
	failAt  int               // The operation at which the power fails, or 0 for never.
	full    int               // The operation from which the disk is full, or 0 for never.
	keep    func(pending int) int
	random  *rand.Rand // If nil, a torn write keeps a prefix. Otherwise it can also keep arbitrary sectors.
	off     bool
	fault   func(op int, what string) error // Injects errors other than a power failure. It may be nil.
}

type inode struct {
	seen    []byte // The content as programs see it.
	platter []byte
	pending []write
}

type write struct {
	at int64
	b  []byte
}

type handle struct {
	d *crashDisk
	n *inode
}

func newCrashDisk() *crashDisk {
	return &crashDisk{files: map[string]*inode{}, durable: map[string]*inode{}, keep: func(int) int { return 0 }}
}

// step counts an operation, and cuts the power at the chosen one.
func (d *crashDisk) step(what string) error {
	if d.off {
		return errPower
	}
	d.ops++
	if d.fault != nil {
		if err := d.fault(d.ops, what); err != nil {
			return err
		}
	}
	if d.ops == d.failAt {
		d.off = true
		return errPower
	}
	return nil
}

// restart returns the disk after a power failure. It holds the durable data and a part of the pending writes.
func (d *crashDisk) restart() *crashDisk {
	next := newCrashDisk()
	done := map[*inode]*inode{}
	for name, n := range d.durable {
		if done[n] == nil {
			b := append([]byte(nil), n.platter...)
			for _, w := range n.pending {
				b = d.tear(b, w)
			}
			done[n] = &inode{seen: append([]byte(nil), b...), platter: b}
		}
		next.files[name] = done[n]
	}
	next.durable = maps.Clone(next.files)
	return next
}

// unfinished reports whether any surviving file has pending writes that could be torn.
func (d *crashDisk) unfinished() bool {
	for _, n := range d.durable {
		if len(n.pending) > 0 {
			return true
		}
	}
	return false
}

func (d *crashDisk) tear(b []byte, w write) []byte {
	if d.random == nil {
		return put(b, w.at, w.b[:min(len(w.b), d.keep(len(w.b)))])
	}
	const sector = 64 // Smaller than a real sector, so that a small record can tear in more ways.
	for from := 0; from < len(w.b); from += sector {
		if d.random.IntN(2) == 0 {
			b = put(b, w.at+int64(from), w.b[from:min(from+sector, len(w.b))])
		}
	}
	return b
}

func put(b []byte, at int64, data []byte) []byte {
	if grow := int(at) + len(data) - len(b); grow > 0 && len(data) > 0 {
		b = append(b, make([]byte, grow)...)
	}
	copy(b[min(int(at), len(b)):], data)
	return b
}

func (d *crashDisk) Open(name string) (file, error) {
	if err := d.step("open"); err != nil {
		return nil, err
	}
	n, ok := d.files[name]
	if !ok {
		return nil, fs.ErrNotExist
	}
	return handle{d, n}, nil
}

func (d *crashDisk) Create(name string) (file, error) {
	if err := d.step("create"); err != nil {
		return nil, err
	}
	if d.full > 0 && d.ops >= d.full {
		return nil, errFull
	}
	n := &inode{}
	d.files[name] = n
	return handle{d, n}, nil
}

func (d *crashDisk) Rename(from, to string) error {
	if err := d.step("rename"); err != nil {
		// The rename may or may not have become durable.
		if d.random != nil && d.random.IntN(2) == 0 && d.files[from] != nil {
			d.durable[to] = d.files[from]
		}
		return err
	}
	d.files[to] = d.files[from]
	delete(d.files, from)
	return nil
}

func (d *crashDisk) SyncDir() error {
	if err := d.step("syncdir"); err != nil {
		return err
	}
	d.durable = maps.Clone(d.files)
	return nil
}

func (h handle) ReadAt(b []byte, at int64) (int, error) {
	if err := h.d.step("read"); err != nil {
		return 0, err
	}
	if at >= int64(len(h.n.seen)) {
		return 0, io.EOF
	}
	n := copy(b, h.n.seen[at:])
	if n < len(b) {
		return n, io.EOF
	}
	return n, nil
}

func (h handle) WriteAt(b []byte, at int64) (int, error) {
	w := write{at, append([]byte(nil), b...)}
	if h.d.off {
		return 0, errPower
	}
	if h.d.full > 0 && h.d.ops >= h.d.full && int(at)+len(b) > len(h.n.seen) {
		return 0, errFull
	}
	// Recorded before step, because the write during which the power fails may be torn.
	h.n.pending = append(h.n.pending, w)
	if err := h.d.step("write"); err != nil {
		if !h.d.off { // An error during a write leaves half of it behind.
			h.n.seen = put(h.n.seen, at, b[:len(b)/2])
			h.n.pending[len(h.n.pending)-1].b = w.b[:len(b)/2]
		}
		return 0, err
	}
	h.n.seen = put(h.n.seen, at, b)
	return len(b), nil
}

func (h handle) Sync() error {
	if err := h.d.step("sync"); err != nil {
		if !h.d.off {
			h.n.pending = nil // Like Linux, mark the pages as clean without ever writing them.
		}
		return err
	}
	for _, w := range h.n.pending {
		h.n.platter = put(h.n.platter, w.at, w.b)
	}
	h.n.pending = nil
	return nil
}

func (h handle) Close() error { return nil }
