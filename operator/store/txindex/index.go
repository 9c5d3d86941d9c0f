package txindex

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/espresso-avs/espresso/core/types"
)

// These constants set the sizes of segments, the immutable sorted files that make up the index.
const (
	recentLimit  = 1 << 17 // The number of entries in memory at which a segment is written.
	fanOut       = 8       // The number of segments of one size that are merged.
	segmentLimit = 1 << 23 // The entries at which merging stops, so that old segments can be pruned whole.
)

// tag is the first 8 bytes of a transaction hash.
type tag uint64

func tagOf(tx *types.Hash) tag { return tag(binary.BigEndian.Uint64(tx[:])) }

// entry maps a transaction's tag to the height of its block.
type entry struct {
	tag    tag
	height types.Height
}

// Index maps transactions to the blocks that may contain them. Create one with Open.
type Index struct {
	files  segmentFiles
	limit  int        // Equals recentLimit, except in tests.
	change sync.Mutex // Serializes Add, Prune and Reset.

	mu       sync.RWMutex // Guards the fields below.
	recent   recent
	segments []*segment // Ordered from oldest to newest.
}

// Open loads the segments in a directory. If one is unreadable, it removes all of them and returns an empty index.
func Open(fs vfs.FS, dir string) (*Index, error) {
	x := &Index{files: segmentFiles{fs: fs, dir: dir}, limit: recentLimit, recent: newRecent()}
	segments, err := x.files.open()
	if err != nil {
		return nil, fmt.Errorf("open transaction index: %w", err)
	}
	x.segments = segments
	return x, nil
}

// Close closes the segment files. The entries in memory are dropped, so the caller must add them again after reopening.
func (in *Index) Close() error {
	in.mu.Lock()
	defer in.mu.Unlock()
	var errs []error
	for _, s := range in.segments {
		errs = append(errs, s.file.Close())
	}
	in.segments = nil
	return errors.Join(errs...)
}

// Covered returns the highest height in the index's files, and whether there is any file. Blocks up to that height do
// not need to be added again, provided that they were added in order.
func (in *Index) Covered() (h types.Height, any bool) {
	in.mu.RLock()
	defer in.mu.RUnlock()
	for _, s := range in.segments {
		h = max(h, s.to)
	}
	return h, len(in.segments) > 0
}

// Flushed reports whether all entries are in files.
func (in *Index) Flushed() bool {
	in.mu.RLock()
	defer in.mu.RUnlock()
	return len(in.recent.entries) == 0
}

// Add indexes the transactions of a block. If they are sorted, duplicates take no space. Adding a block twice is
// harmless.
func (in *Index) Add(h types.Height, txs []types.Hash) error {
	in.change.Lock()
	defer in.change.Unlock()
	in.mu.Lock()
	for some := range slices.Chunk(txs, prefetched) {
		in.recent.add(h, some)
	}
	full := len(in.recent.entries) >= in.limit
	in.mu.Unlock()
	if !full {
		return nil
	}
	return in.flush()
}

// Candidates returns the positions in txs of the transactions for which Heights may have a result. It does not read
// from disk.
func (in *Index) Candidates(txs []types.Hash) (places []int) {
	in.mu.RLock()
	defer in.mu.RUnlock()
	filters := append(make([]filter, 0, 3*fanOut), in.recent.filter)
	for _, s := range in.segments {
		filters = append(filters, s.filter)
	}
	step := max(prefetched/len(filters), 1)
	for i := range txs {
		if i%step == 0 {
			prefetch(txs[i:min(i+step, len(txs))], filters...)
		}
		if t := tagOf(&txs[i]); slices.ContainsFunc(filters, func(f filter) bool { return f.has(t) }) {
			places = append(places, i)
		}
	}
	return places
}

// Heights returns the heights of the blocks that may contain a transaction, in ascending order.
func (in *Index) Heights(tx types.Hash) (out []types.Height, err error) {
	t := tagOf(&tx)
	in.mu.RLock()
	defer in.mu.RUnlock()
	for _, s := range in.segments {
		if s.filter.has(t) {
			if out, err = s.find(out, t); err != nil {
				return nil, err
			}
		}
	}
	out = in.recent.find(out, t)
	if len(out) > 1 {
		slices.Sort(out)
		out = slices.Compact(out)
	}
	return out, nil
}

// Prune removes the segments that only cover heights below keep.
func (in *Index) Prune(keep types.Height) error {
	in.change.Lock()
	defer in.change.Unlock()
	in.mu.Lock()
	var old []*segment
	in.segments = slices.DeleteFunc(in.segments, func(s *segment) bool {
		if s.to < keep {
			old = append(old, s)
		}
		return s.to < keep
	})
	in.mu.Unlock()
	return in.files.remove(old...)
}

// flush writes the entries in memory to a new segment, and then merges segments if necessary. The caller must hold
// change.
func (in *Index) flush() error {
	entries := in.recent.sorted() // No read lock is needed, because all writers hold in.change.
	made, err := in.files.write(len(entries), func(add func(entry) error) error {
		for _, e := range entries {
			if err := add(e); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("write transaction index segment: %w", err)
	}
	in.mu.Lock()
	in.segments = append(in.segments, made)
	in.recent.clear()
	in.mu.Unlock()
	return in.merge()
}

// merge merges the newest segments for as long as fanOut of them have the same size.
func (in *Index) merge() error {
	for {
		n := len(in.segments) - fanOut
		if n < 0 || !mergeable(in.segments[n:], in.limit) {
			return nil
		}
		old := slices.Clone(in.segments[n:])
		made, err := in.files.merge(old)
		if err != nil {
			return fmt.Errorf("merge transaction index segments: %w", err)
		}
		in.mu.Lock()
		in.segments = append(in.segments[:n], made)
		in.mu.Unlock()
		if err := in.files.remove(old...); err != nil {
			return err
		}
	}
}

// mergeable reports whether the segments are in the same size class, and small enough in total.
func mergeable(list []*segment, limit int) bool {
	sum := 0
	for _, s := range list {
		if sizeClass(s.count, limit) != sizeClass(list[0].count, limit) {
			return false
		}
		sum += s.count
	}
	return sum <= segmentLimit+segmentLimit/4
}

// sizeClass returns how many merges it takes to produce a segment with count entries.
func sizeClass(count, limit int) (class int) {
	for ; count >= fanOut/2*limit; count /= fanOut {
		class++
	}
	return class
}
