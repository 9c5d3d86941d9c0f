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

// Sizes in transactions.
const (
	recentLimit  = 1 << 17 // in memory, before they go into a segment
	fanOut       = 8       // segments of one size that are merged
	segmentLimit = 1 << 23 // merged no further, so that old ones go whole
)

// tag is what is kept of a hash.
type tag uint64

func tagOf(tx *types.Hash) tag { return tag(binary.BigEndian.Uint64(tx[:])) }

// entry is a transaction of a block.
type entry struct {
	tag    tag
	height types.Height
}

// Index finds blocks by transaction. Open makes it.
type Index struct {
	files  segmentFiles
	limit  int        // recentLimit, less in tests
	change sync.Mutex // one Add or Prune after the other

	mu       sync.RWMutex // guards what follows
	recent   recent
	segments []*segment // the oldest first
}

// Open reads the segments of a directory. When one cannot be read all are removed, and the index begins anew.
func Open(fs vfs.FS, dir string) (*Index, error) {
	x := &Index{files: segmentFiles{fs: fs, dir: dir}, limit: recentLimit, recent: newRecent()}
	segments, err := x.files.open()
	if err != nil {
		return nil, fmt.Errorf("open the index of transactions: %w", err)
	}
	x.segments = segments
	return x, nil
}

// Close lets go of the files. What is not in a segment is added again after the next start.
func (x *Index) Close() error {
	x.mu.Lock()
	defer x.mu.Unlock()
	var errs []error
	for _, s := range x.segments {
		errs = append(errs, s.file.Close())
	}
	x.segments = nil
	return errors.Join(errs...)
}

// Covered is the height up to which nothing needs to be added again.
func (x *Index) Covered() (h types.Height, any bool) {
	x.mu.RLock()
	defer x.mu.RUnlock()
	for _, s := range x.segments {
		h = max(h, s.to)
	}
	return h, len(x.segments) > 0
}

// Add takes the transactions of a block, best sorted: then repetitions cost nothing. The same block may come again.
func (x *Index) Add(h types.Height, txs []types.Hash) error {
	x.change.Lock()
	defer x.change.Unlock()
	x.mu.Lock()
	for some := range slices.Chunk(txs, prefetched) {
		x.recent.add(h, some)
	}
	full := len(x.recent.entries) >= x.limit
	x.mu.Unlock()
	if !full {
		return nil
	}
	return x.flush()
}

// Candidates are the places of those transactions for which Heights may have an answer. It reads no file.
func (x *Index) Candidates(txs []types.Hash) (places []int) {
	x.mu.RLock()
	defer x.mu.RUnlock()
	filters := append(make([]filter, 0, 3*fanOut), x.recent.filter)
	for _, s := range x.segments {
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

// Heights are the blocks that may have a transaction, ascending.
func (x *Index) Heights(tx types.Hash) (out []types.Height, err error) {
	t := tagOf(&tx)
	x.mu.RLock()
	defer x.mu.RUnlock()
	for _, s := range x.segments {
		if s.filter.has(t) {
			if out, err = s.find(out, t); err != nil {
				return nil, err
			}
		}
	}
	out = x.recent.find(out, t)
	if len(out) > 1 {
		slices.Sort(out)
		out = slices.Compact(out)
	}
	return out, nil
}

// Prune forgets blocks below keep, as far as no segment has them beside others.
func (x *Index) Prune(keep types.Height) error {
	x.change.Lock()
	defer x.change.Unlock()
	x.mu.Lock()
	var old []*segment
	x.segments = slices.DeleteFunc(x.segments, func(s *segment) bool {
		if s.to < keep {
			old = append(old, s)
		}
		return s.to < keep
	})
	x.mu.Unlock()
	return x.files.remove(old...)
}

// flush writes what is in memory to a segment, and merges those that are enough of one size. The caller holds change.
func (x *Index) flush() error {
	entries := x.recent.sorted() // only who holds change writes to it
	made, err := x.files.write(len(entries), func(add func(entry) error) error {
		for _, e := range entries {
			if err := add(e); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("write a segment of the index of transactions: %w", err)
	}
	x.mu.Lock()
	x.segments = append(x.segments, made)
	x.recent.clear()
	x.mu.Unlock()
	return x.merge()
}

// merge makes one of the newest segments, as long as there are enough of a size.
func (x *Index) merge() error {
	for {
		n := len(x.segments) - fanOut
		if n < 0 || !mergeable(x.segments[n:], x.limit) {
			return nil
		}
		old := slices.Clone(x.segments[n:])
		made, err := x.files.merge(old)
		if err != nil {
			return fmt.Errorf("merge segments of the index of transactions: %w", err)
		}
		x.mu.Lock()
		x.segments = append(x.segments[:n], made)
		x.mu.Unlock()
		if err := x.files.remove(old...); err != nil {
			return err
		}
	}
}

// mergeable reports whether segments are of one size, and small enough together.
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

// sizeClass is how often a segment of such a size was merged.
func sizeClass(count, limit int) (class int) {
	for ; count >= fanOut/2*limit; count /= fanOut {
		class++
	}
	return class
}
