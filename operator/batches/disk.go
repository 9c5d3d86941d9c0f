package batches

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/store"
)

const (
	fileSuffix = ".batches"
	fullFile   = 16 << 20 // bytes from which a file takes nothing more
	spareFiles = 4        // of dead bytes that may lie about whatever lives
)

// disk keeps waiting batches and their certificates in files that many of them share, one record behind the other. What
// comes while others are on their way to the platter goes together with the next fsync. Only the newest file is
// written, never after a failure nor by a later process, so what is cut off is its end. A file goes when no batch in it
// waits any longer; the few that keep many files from going are moved together.
type disk struct {
	fs   vfs.FS
	dir  string
	full int64 // fullFile, less in tests

	writing sync.Mutex // held by who writes for all that wait; guards out, and changes of newest
	file    vfs.File   // nil: the next record begins one
	out     appender

	mu        sync.Mutex // guards what follows
	queue     []*pendingWrite
	newest    uint64
	files     map[uint64]*fileUse
	positions map[types.Hash]*positions
}

// pendingWrite is a record that waits to be written. Who holds disk.writing may look at done and err.
type pendingWrite struct {
	record
	durable bool
	known   bool // of a batch that has its place already, or is over by now
	done    bool
	err     error
}

// fileUse is a file's size, and how much of that is of batches that wait.
type fileUse struct{ size, live int64 }

// position is where a record stands; size 0: nowhere.
type position struct {
	file     uint64
	at, size int64
}

// positions are those of a batch and its certificate.
type positions [certificateRecord + 1]position

// storedBatch is a batch found at start.
type storedBatch struct {
	digest types.Hash
	batch  *batch.Batch
	cert   *types.AvailabilityCert
}

// openDisk reads what a former process left. What that one had written and not synced is durable afterwards: this node
// will sign for it without writing it again.
func openDisk(f vfs.FS, dir string) (*disk, []storedBatch, error) {
	d := &disk{fs: f, dir: dir, full: fullFile, files: map[uint64]*fileUse{}, positions: map[types.Hash]*positions{}}
	if err := errors.Join(f.MkdirAll(dir, 0o700), d.sync(f.PathDir(dir))); err != nil {
		return nil, nil, fmt.Errorf("create directory of batches: %w", err)
	}
	names, err := f.List(dir)
	if err != nil {
		return nil, nil, fmt.Errorf("read directory of batches: %w", err)
	}
	slices.Sort(names)
	found, order := map[types.Hash]*storedBatch{}, []types.Hash(nil)
	for _, name := range names {
		raw, ours := strings.CutSuffix(filepath.Base(name), fileSuffix)
		number, err := strconv.ParseUint(raw, 16, 64)
		if !ours || err != nil {
			continue
		}
		d.newest = max(d.newest, number)
		if err := d.read(number, func(r record) error {
			if found[r.digest] == nil {
				found[r.digest], order = &storedBatch{digest: r.digest}, append(order, r.digest)
			}
			return found[r.digest].take(r)
		}); err != nil {
			return nil, nil, fmt.Errorf("read waiting batches %s: %w", d.path(number), err)
		}
	}
	var out []storedBatch
	for _, digest := range order {
		if k := found[digest]; k.batch != nil {
			out = append(out, *k)
		} else if err := d.drop(digest); err != nil { // a certificate that outlived its batch
			return nil, nil, err
		}
	}
	return d, out, d.sweep()
}

// take decodes a record whose checksums are right: what cannot be read was written by another release.
func (k *storedBatch) take(r record) (err error) {
	switch r.content {
	case batchRecord:
		k.batch, err = batch.Decode(r.bytes)
	case certificateRecord:
		if k.cert, err = batch.DecodeCertificate(r.bytes); err == nil && k.cert.Payload != k.digest {
			k.cert = nil
		}
	}
	if err != nil {
		return fmt.Errorf("%w: %w", err, errNewer)
	}
	return nil
}

// read makes a file durable, and then gives what is in it.
func (d *disk) read(number uint64, found func(record) error) error {
	if err := d.sync(d.path(number)); err != nil {
		return err
	}
	f, err := d.fs.Open(d.path(number), vfs.SequentialReadsOption)
	if err != nil {
		return err
	}
	info, err := f.Stat()
	if err == nil {
		d.files[number] = &fileUse{size: info.Size()}
		err = readRecords(f, func(at int64, r record) error {
			d.setPosition(&r, position{number, at, r.size()})
			return found(r)
		})
	}
	return errors.Join(err, f.Close())
}

func (d *disk) path(number uint64) string {
	return d.fs.PathJoin(d.dir, fmt.Sprintf("%016x%s", number, fileSuffix))
}

// sync makes a file or the directory durable.
func (d *disk) sync(path string) error {
	f, err := d.fs.OpenDir(path)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}

// put makes a batch durable.
func (d *disk) put(digest types.Hash, encoded []byte) error {
	if err := d.write(&pendingWrite{record: record{batchRecord, digest, encoded}, durable: true}); err != nil {
		return fmt.Errorf("store batch %s: %w", digest.Short(), err)
	}
	return nil
}

// putCert keeps a certificate. It need not be durable: it can be made again.
func (d *disk) putCert(c *types.AvailabilityCert) error {
	r := record{certificateRecord, c.Payload, batch.EncodeCertificate(c)}
	if err := d.write(&pendingWrite{record: r, known: true}); err != nil {
		return fmt.Errorf("store certificate of batch %s: %w", c.Payload.Short(), err)
	}
	return nil
}

// write returns when the record is written: by this caller together with all that wait, or by the one before.
func (d *disk) write(e *pendingWrite) error {
	d.mu.Lock()
	d.queue = append(d.queue, e)
	d.mu.Unlock()
	d.writing.Lock()
	defer d.writing.Unlock()
	if e.done {
		return e.err
	}
	d.mu.Lock()
	list := d.queue
	d.queue = nil
	d.mu.Unlock()
	err := d.begin()
	if err == nil {
		err = d.append(list)
	}
	for _, e := range list {
		e.done, e.err = true, err
	}
	return err
}

// begin sees to it that there is a file to write to.
func (d *disk) begin() error {
	d.mu.Lock()
	newest, full := d.newest, d.file != nil && d.files[d.newest].size >= d.full
	d.mu.Unlock()
	if full {
		if err := d.end(); err != nil {
			return err
		}
	}
	if d.file != nil {
		return nil
	}
	f, err := d.fs.Create(d.path(newest+1), vfs.WriteCategoryUnspecified)
	if err != nil {
		return fmt.Errorf("begin a file: %w", err)
	}
	d.mu.Lock()
	d.newest++
	d.files[d.newest] = &fileUse{}
	d.mu.Unlock()
	d.file = f
	if err := d.sync(d.dir); err != nil {
		return errors.Join(err, d.end())
	}
	if err := d.sweep(); err != nil {
		return err
	}
	return d.compact()
}

func (d *disk) end() error {
	f := d.file
	d.file = nil
	return f.Close()
}

// close ends the newest file. What is written later begins another one.
func (d *disk) close() error {
	d.writing.Lock()
	defer d.writing.Unlock()
	if d.file == nil {
		return d.out.close()
	}
	return errors.Join(d.end(), d.out.close())
}

// append writes records behind each other, with one fsync if any of them asks for it. After a failure nobody knows what
// the file's end holds: it is written no more.
func (d *disk) append(list []*pendingWrite) error {
	d.mu.Lock()
	number, at := d.newest, d.files[d.newest].size
	d.mu.Unlock()
	d.out.begin(d.file, at)
	durable, end := false, at
	for _, e := range list {
		d.out.add(e.head())
		d.out.add(e.bytes)
		durable, end = durable || e.durable, end+e.size()
	}
	err := d.out.flush()
	if err == nil && durable {
		if err = d.file.SyncData(); err == nil {
			letGo(d.file, at, end)
		}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.files[number].size = end
	if err != nil {
		return errors.Join(err, d.end())
	}
	for _, e := range list {
		if !e.known || d.positions[e.digest] != nil {
			d.setPosition(&e.record, position{number, at, e.size()})
		}
		at += e.size()
	}
	return nil
}

// setPosition notes where a record stands, and no longer elsewhere. The caller holds mu.
func (d *disk) setPosition(r *record, at position) {
	p := d.positions[r.digest]
	if p == nil {
		p = &positions{}
		d.positions[r.digest] = p
	}
	d.release(p[r.content])
	p[r.content] = at
	d.files[at.file].live += at.size
}

func (d *disk) release(p position) {
	if p.size > 0 {
		d.files[p.file].live -= p.size
	}
}

// transactions is where a batch's transactions stand, which take so many bytes: they end its record. Files that others
// name stay for them when this node removes them.
func (d *disk) transactions(digest types.Hash, size int) (store.Part, bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	p := d.positions[digest]
	if p == nil || p[batchRecord].size < int64(size) {
		return store.Part{}, false
	}
	at := p[batchRecord]
	return store.Part{File: d.path(at.file), At: at.at + at.size - int64(size), Size: size}, true
}

// drop forgets a batch that nobody waits for. After a restart it may be there again, until its file goes.
func (d *disk) drop(digest types.Hash) error {
	d.mu.Lock()
	p := d.positions[digest]
	empty := false
	if p != nil {
		for _, at := range p {
			d.release(at)
			empty = empty || at.size > 0 && at.file != d.newest && d.files[at.file].live == 0
		}
		delete(d.positions, digest)
	}
	d.mu.Unlock()
	if !empty {
		return nil
	}
	return d.sweep()
}

// sweep removes the files in which nothing waits, but for the newest.
func (d *disk) sweep() error {
	var gone []uint64
	d.mu.Lock()
	for number, e := range d.files {
		if e.live == 0 && number != d.newest {
			gone = append(gone, number)
			delete(d.files, number)
		}
	}
	d.mu.Unlock()
	for _, number := range gone {
		if err := d.fs.Remove(d.path(number)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("remove batches that are over: %w", err)
		}
	}
	return nil
}
