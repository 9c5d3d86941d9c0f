package blobs

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/internal/atomicfile/disklock"
)

// missingList holds the receipts of the ordered blobs whose shares this node lacks, in one directory per epoch and one
// file per blob. A failed repair can therefore be retried without reading a block again. It is safe for concurrent use.
type missingList struct {
	dir   string
	added chan struct{}  // Holds a token after an addition.
	files disklock.Mutex // Serializes the changes to the files.

	mu     sync.Mutex // Guards the fields below. It is never held during a disk access.
	counts map[types.Epoch]int
	total  int
	since  time.Time // When total was last 0.
	// proofSizes holds the file sizes for the listed blobs that are known to be badly encoded.
	proofSizes map[blob.ID]int64
}

func newMissingList(dir string) *missingList {
	return &missingList{dir: dir, added: make(chan struct{}, 1), counts: map[types.Epoch]int{},
		proofSizes: map[blob.ID]int64{}}
}

func (l *missingList) epochDir(e types.Epoch) string {
	return filepath.Join(l.dir, strconv.FormatUint(uint64(e), 10))
}

func (l *missingList) path(id blob.ID) string {
	return filepath.Join(l.epochDir(id.Epoch), id.Commitment.String())
}

// load counts the files of an earlier run.
func (l *missingList) load() error {
	dirs, err := os.ReadDir(l.dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, dir := range dirs {
		if e, invalid := strconv.ParseUint(dir.Name(), 10, 64); invalid == nil && err == nil {
			_, err = l.list(types.Epoch(e))
		}
	}
	return err
}

// list returns an epoch's blobs, and corrects their count.
func (l *missingList) list(e types.Epoch) (ids []blob.ID, _ error) {
	l.files.Lock()
	defer l.files.Unlock()
	files, err := os.ReadDir(l.epochDir(e))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for _, file := range files {
		if id := (blob.ID{Epoch: e}); id.Commitment.UnmarshalText([]byte(file.Name())) == nil {
			ids = append(ids, id)
		}
	}
	l.count(e, len(ids)-l.counts[e])
	return ids, nil
}

// count changes the number of an epoch's blobs. The caller must hold files, and may therefore read counts.
func (l *missingList) count(e types.Epoch, change int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.total == 0 {
		l.since = time.Now()
	}
	l.counts[e] += change
	l.total += change
}

// size returns the number of blobs, and the time since which there have been any.
func (l *missingList) size() (int, time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.total, l.since
}

// epochs returns the epochs that have a directory, in ascending order.
func (l *missingList) epochs() []types.Epoch {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Sorted(maps.Keys(l.counts))
}

// add returns nil once a blob is durably in the list.
func (l *missingList) add(r blob.Receipt) error {
	l.files.Lock()
	defer l.files.Unlock()
	_, absent := os.Stat(l.path(r.ID()))
	w := types.Writer{}
	r.Write(&w)
	if err := atomicfile.MkdirAll(l.epochDir(r.Epoch), 0o700); err != nil {
		return err
	}
	if err := atomicfile.Write(l.path(r.ID()), encodeRecord(w.Bytes()), 0o600); err != nil {
		return err
	}
	if absent != nil {
		l.count(r.Epoch, 1)
	}
	select {
	case l.added <- struct{}{}:
	default:
	}
	return nil
}

// receipt returns the receipt of a blob in the list.
func (l *missingList) receipt(id blob.ID) (blob.Receipt, error) {
	raw, err := os.ReadFile(l.path(id))
	if err != nil {
		return blob.Receipt{}, err
	}
	record := openRecord(raw)
	r := blob.ReadReceipt(record)
	if err := record.Finish(); err != nil {
		return r, fmt.Errorf("%s is damaged; remove the file %s to write it again: %w", l.path(id),
			filepath.Join(filepath.Dir(l.dir), positionFile), err)
	}
	return r, nil
}

func (l *missingList) noteProofSize(id blob.ID, size int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.proofSizes[id] = size
}

func (l *missingList) proofSize(id blob.ID) (size int64, known bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	size, known = l.proofSizes[id]
	return size, known
}

// remove needs no sync, because a blob that returns after a crash is removed again.
func (l *missingList) remove(id blob.ID) error {
	l.files.Lock()
	defer l.files.Unlock()
	err := os.Remove(l.path(id))
	if err == nil {
		l.count(id.Epoch, -1)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.proofSizes, id)
	return err
}

// forget removes the directory of an epoch if it has no blobs, so that later passes skip it.
func (l *missingList) forget(e types.Epoch) {
	l.files.Lock()
	defer l.files.Unlock()
	if l.counts[e] == 0 && os.RemoveAll(l.epochDir(e)) == nil { // After a failure, the next pass tries again.
		l.mu.Lock()
		defer l.mu.Unlock()
		delete(l.counts, e)
	}
}

// removeEpoch removes all blobs of an epoch.
func (l *missingList) removeEpoch(e types.Epoch) error {
	l.files.Lock()
	defer l.files.Unlock()
	if err := os.RemoveAll(l.epochDir(e)); err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	maps.DeleteFunc(l.proofSizes, func(id blob.ID, _ int64) bool { return id.Epoch == e })
	l.total -= l.counts[e]
	delete(l.counts, e)
	return nil
}
