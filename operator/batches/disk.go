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
	"github.com/espresso-avs/espresso/internal/atomicfile/disklock"
	"github.com/espresso-avs/espresso/operator/store"
)

const (
	fileSuffix = ".batches"
	fullFile   = 16 << 20 // size at which a new file is started
	spareFiles = 4        // this many files' worth of obsolete records never triggers compaction
)

// disk stores pending batches and their certificates as records in shared append-only files. Records that arrive during
// an fsync are written together, with the next one (group commit). Only the newest file is written, and never after a
// write error or a restart, so a torn write can only be at the end of a file. A file is deleted when it has no pending
// batch, and mostly dead files are compacted.
type disk struct {
	fs   vfs.FS
	dir  string
	full int64 // the size at which a new file is started: fullFile, or less in tests

	// writing is held by the caller that writes the queued records. It guards out and changes to newest.
	writing disklock.Mutex
	file    vfs.File // nil if the next record starts a new file
	out     appender

	mu        sync.Mutex // guards the fields below
	queue     []*pendingWrite
	newest    uint64
	files     map[uint64]*fileUse
	positions map[types.Hash]*positions
}

// pendingWrite is a queued record. Hold disk.writing to access done and err.
type pendingWrite struct {
	record
	durable bool
	known   bool // if set, the record is only indexed if its batch has not been dropped meanwhile
	done    bool
	err     error
}

// fileUse is a file's size, and the number of its bytes that belong to pending batches.
type fileUse struct{ size, live int64 }

// position is the location of a record. A size of 0 means that there is no record.
type position struct {
	file     uint64
	at, size int64
}

// positions holds the locations of a batch and its certificate, indexed by content.
type positions [certificateRecord + 1]position

// storedBatch is a batch that was loaded at startup.
type storedBatch struct {
	digest types.Hash
	batch  *batch.Batch
	cert   *types.AvailabilityCert
}

// openDisk loads the batches of the previous run. It syncs their files, because this node will sign for those batches
// without writing them again.
func openDisk(f vfs.FS, dir string) (*disk, []storedBatch, error) {
	d := &disk{fs: f, dir: dir, full: fullFile, files: map[uint64]*fileUse{}, positions: map[types.Hash]*positions{}}
	if err := errors.Join(f.MkdirAll(dir, 0o700), d.sync(f.PathDir(dir))); err != nil {
		return nil, nil, fmt.Errorf("create the batch directory: %w", err)
	}
	names, err := f.List(dir)
	if err != nil {
		return nil, nil, fmt.Errorf("read the batch directory: %w", err)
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
			return found[r.digest].decode(r)
		}); err != nil {
			return nil, nil, fmt.Errorf("read pending batches from %s: %w", d.path(number), err)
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

// decode parses a record whose checksums are valid. If that fails, the record must be from a newer release.
func (s *storedBatch) decode(r record) (err error) {
	switch r.content {
	case batchRecord:
		s.batch, err = batch.Decode(r.bytes)
	case certificateRecord:
		if s.cert, err = batch.DecodeCertificate(r.bytes); err == nil && s.cert.Payload != s.digest {
			s.cert = nil
		}
	}
	if err != nil {
		return fmt.Errorf("%w: %w", err, errNewer)
	}
	return nil
}

// read syncs a file, and then calls found for each of its records.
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

// put writes a batch and syncs it.
func (d *disk) put(digest types.Hash, encoded []byte) error {
	if err := d.write(&pendingWrite{record: record{batchRecord, digest, encoded}, durable: true}); err != nil {
		return fmt.Errorf("store batch %s: %w", digest.Short(), err)
	}
	return nil
}

// putCert writes a certificate without syncing it, because a lost certificate can be formed again.
func (d *disk) putCert(c *types.AvailabilityCert) error {
	r := record{certificateRecord, c.Payload, batch.EncodeCertificate(c)}
	if err := d.write(&pendingWrite{record: r, known: true}); err != nil {
		return fmt.Errorf("store certificate of batch %s: %w", c.Payload.Short(), err)
	}
	return nil
}

// write queues a record and returns once it is written. The first caller to get the lock writes all queued records.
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

// begin makes sure that there is an open file with space. When it starts a new file, it also deletes and compacts old
// ones.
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
		return fmt.Errorf("create a batch file: %w", err)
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

// close closes the newest file. A later write starts a new one.
func (d *disk) close() error {
	d.writing.Lock()
	defer d.writing.Unlock()
	if d.file == nil {
		return d.out.close()
	}
	return errors.Join(d.end(), d.out.close())
}

// append writes records, with one fsync if any of them must be durable. After an error, it closes the file, because the
// content of its end is unknown.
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
			dropPageCache(d.file, at, end)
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

// setPosition records the new location of a record, and releases its previous one. The caller holds mu.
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

// transactions returns the file range of a batch's transactions, which are the last size bytes of its record. The
// node's block store can hard-link that file, and the data then outlives this package's deletion of it.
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

// drop forgets a batch that is no longer pending. It can reappear after a restart, until its file is deleted.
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

// sweep deletes all files without pending batches, except for the newest.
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
			return fmt.Errorf("remove a finished batch file: %w", err)
		}
	}
	return nil
}
