// Package cache is a bounded, content-addressed store of files: what a relay keeps (docs/tiramisu.md, "Cocoa").
//
// It holds at most so many bytes. Every item has an owner; when there is no room, whoever has the most for its weight
// loses what was read the longest ago, so nobody pushes out what others keep here. It survives restarts: the owner
// stands in a file's name, the order is that of the files' times. It survives crashes without a single fsync: a file
// appears under its name only when it was written whole, carries a checksum, and one found at start is checked before
// it is served for the first time. A torn one is gone, which costs its readers a detour and nothing else; nobody signs
// for what stands here.
//
// A Cache is safe for concurrent use. Its mutex guards the index; files are read and written outside of it. It starts
// no goroutine.
package cache

import (
	"container/list"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/espresso-avs/espresso/core/types"
)

const (
	suffix     = ".cocoa"
	tempSuffix = ".tmp"
	// maxItems bounds the index, whatever the size of the files.
	maxItems = 1 << 18
	// overhead is what a file costs beside its bytes.
	overhead = 4096
	// touchEvery is how stale a file's time may be against its last reading.
	touchEvery = time.Minute
)

// ErrNotFound: it is not here, or no longer.
var ErrNotFound = errors.New("not in the cache")

// ErrTooLarge: it would not fit the cache even alone.
var ErrTooLarge = errors.New("larger than the cache")

// entry is one file. The cache's mutex guards it.
type entry struct {
	key     types.Hash
	owner   types.Address
	cost    int64
	used    time.Time
	touched time.Time // the file's time
	checked bool      // its checksum was right, or this process wrote it
}

// Cache is the store. Make it with Open.
type Cache struct {
	dir   string
	limit int64
	now   func() time.Time

	failure atomic.Pointer[writeFailure] // the last one

	mu     sync.Mutex                    // guards what follows
	items  map[types.Hash]*list.Element  // of *entry
	owners map[types.Address]*ownerItems // none is empty
	bytes  int64
}

// ownerItems is what one owner has.
type ownerItems struct {
	order *list.List // of *entry, used last in front
	bytes int64
}

// Weigher says how much of a cache an owner may have beside others; 0: what has no room first.
type Weigher func(owner types.Address) uint64

func equalWeights(types.Address) uint64 { return 1 }

// Open reads the index of a directory, which is made if need be and belongs to this cache alone, and evicts what is
// above limit bytes.
func Open(dir string, limit int64, now func() time.Time) (*Cache, error) {
	if limit <= overhead {
		return nil, fmt.Errorf("cache of %d bytes: give it more", limit)
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("create cache: %w", err)
	}
	if err := refuseNewer(dir); err != nil {
		return nil, err
	}
	s := &Cache{dir: dir, limit: limit, now: now, items: map[types.Hash]*list.Element{},
		owners: map[types.Address]*ownerItems{}}
	found, err := s.scan()
	if err != nil {
		return nil, fmt.Errorf("read cache %s: %w", dir, err)
	}
	for _, e := range found {
		if !s.add(e) {
			err = errors.Join(err, s.remove(e))
		}
	}
	return s, errors.Join(err, s.evict(0, equalWeights))
}

// scan lists what a former process left, the longest unused first, and removes what it did not finish.
func (s *Cache) scan() ([]*entry, error) {
	files, err := os.ReadDir(s.dir)
	if err != nil {
		return nil, err
	}
	var found []*entry
	for _, f := range files {
		key, owner, ok := parse(f.Name())
		if !ok && (strings.HasSuffix(f.Name(), tempSuffix) || strings.HasSuffix(f.Name(), suffix)) { // not finished
			if err := os.Remove(filepath.Join(s.dir, f.Name())); err != nil {
				return nil, err
			}
		}
		if !ok {
			continue
		}
		info, err := f.Info()
		if err != nil {
			return nil, err
		}
		found = append(found, &entry{key: key, owner: owner, cost: info.Size() + overhead,
			used: info.ModTime(), touched: info.ModTime()})
	}
	slices.SortFunc(found, func(a, b *entry) int {
		if c := a.used.Compare(b.used); c != 0 {
			return c
		}
		return a.key.Compare(b.key)
	})
	return found, nil
}

// parse reads what nameOf wrote.
func parse(name string) (key types.Hash, owner types.Address, ok bool) {
	first, second, both := strings.Cut(strings.TrimSuffix(name, suffix), "-")
	k, kerr := hex.DecodeString(first)
	o, oerr := hex.DecodeString(second)
	copy(key[:], k)
	copy(owner[:], o)
	return key, owner, both && kerr == nil && oerr == nil && name == nameOf(key, owner)
}

func nameOf(key types.Hash, owner types.Address) string {
	return hex.EncodeToString(key[:]) + "-" + hex.EncodeToString(owner[:]) + suffix
}

func (s *Cache) path(key types.Hash, owner types.Address) string {
	return filepath.Join(s.dir, nameOf(key, owner))
}

// Put stores the parts as one item of an owner and evicts what has no room beside it. Storing it again does nothing:
// the key names the content.
func (s *Cache) Put(key types.Hash, owner types.Address, weigh Weigher, parts ...[]byte) error {
	size := int64(headBytes)
	for _, p := range parts {
		size += int64(len(p))
	}
	if size+overhead > s.limit {
		return fmt.Errorf("%w: %d bytes", ErrTooLarge, size)
	}
	if s.Has(key) {
		return nil
	}
	if err := s.evict(size+overhead, weigh); err != nil {
		return err
	}
	if err := s.write(s.path(key, owner), parts); err != nil {
		s.failure.Store(&writeFailure{err, s.now()})
		return fmt.Errorf("shelve %s: %w", key.Short(), err)
	}
	now := s.now()
	e := &entry{key: key, owner: owner, cost: size + overhead, used: now, touched: now, checked: true}
	s.mu.Lock()
	fresh := s.add(e)
	twice := !fresh && s.items[key].Value.(*entry).owner != owner // two owners put it at once
	s.mu.Unlock()
	if twice {
		return s.remove(e)
	}
	return s.evict(0, weigh) // several may have made the same room theirs
}

// add takes an entry into the index, unless there is one of this key; mu is held.
func (s *Cache) add(e *entry) bool {
	if s.items[e.key] != nil {
		return false
	}
	p := s.owners[e.owner]
	if p == nil {
		p = &ownerItems{order: list.New()}
		s.owners[e.owner] = p
	}
	s.items[e.key] = p.order.PushFront(e)
	p.bytes += e.cost
	s.bytes += e.cost
	return true
}

// Has reports whether an item is in the index.
func (s *Cache) Has(key types.Hash) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.items[key] != nil
}

// Get opens an item and counts it as used. The caller closes it. ErrNotFound when it is not here or was damaged.
func (s *Cache) Get(key types.Hash) (*Item, error) {
	e, touch := s.touch(key)
	if e == nil {
		return nil, ErrNotFound
	}
	path := s.path(key, e.owner)
	item, err := open(path, e.checked)
	switch {
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, errDamaged):
		return nil, errors.Join(ErrNotFound, s.Drop(key))
	case err != nil:
		return nil, fmt.Errorf("open %s: %w", key.Short(), err)
	}
	s.markChecked(key)
	if touch {
		if err := os.Chtimes(path, e.used, e.used); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, errors.Join(fmt.Errorf("touch %s: %w", key.Short(), err), item.Close())
		}
	}
	return item, nil
}

// touch moves an item to the front of its owner's and gives a copy of its entry; nil: it is not here. touch: its file's
// time is too old.
func (s *Cache) touch(key types.Hash) (_ *entry, touch bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	at := s.items[key]
	if at == nil {
		return nil, false
	}
	e := at.Value.(*entry)
	e.used = s.now()
	if touch = e.used.Sub(e.touched) >= touchEvery; touch {
		e.touched = e.used
	}
	s.owners[e.owner].order.MoveToFront(at)
	found := *e
	return &found, touch
}

func (s *Cache) markChecked(key types.Hash) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if at := s.items[key]; at != nil {
		at.Value.(*entry).checked = true
	}
}

// Drop forgets an item.
func (s *Cache) Drop(key types.Hash) error {
	s.mu.Lock()
	at := s.items[key]
	if at == nil {
		s.mu.Unlock()
		return nil
	}
	e := s.removeEntry(at)
	s.mu.Unlock()
	return s.remove(e)
}

// removeEntry takes an entry out of the index; mu is held.
func (s *Cache) removeEntry(at *list.Element) *entry {
	e := at.Value.(*entry)
	p := s.owners[e.owner]
	p.order.Remove(at)
	p.bytes -= e.cost
	if p.order.Len() == 0 {
		delete(s.owners, e.owner)
	}
	delete(s.items, e.key)
	s.bytes -= e.cost
	return e
}

// evict makes room for so many more bytes.
func (s *Cache) evict(room int64, weigh Weigher) error {
	s.mu.Lock()
	var gone []*entry
	for len(s.items) > 0 && (s.bytes+room > s.limit || len(s.items) > maxItems) {
		gone = append(gone, s.removeEntry(s.overweightOwner(weigh).order.Back()))
	}
	s.mu.Unlock()
	var errs []error
	for _, e := range gone {
		errs = append(errs, s.remove(e))
	}
	return errors.Join(errs...)
}

// overweightOwner is who has the most for its weight, not counting what it used last: everybody may have one item. Of
// several alike it is whose oldest item was used the longest ago. mu is held.
func (s *Cache) overweightOwner(weigh Weigher) (worst *ownerItems) {
	most := 0.0
	for owner, p := range s.owners {
		load := float64(p.bytes-p.order.Front().Value.(*entry).cost) / max(float64(weigh(owner)), 1e-9)
		if worst == nil || load > most || load == most && p.oldest().Before(worst.oldest()) {
			worst, most = p, load
		}
	}
	return worst
}

func (p *ownerItems) oldest() time.Time { return p.order.Back().Value.(*entry).used }

func (s *Cache) remove(e *entry) error {
	if err := os.Remove(s.path(e.key, e.owner)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("evict %s: %w", e.key.Short(), err)
	}
	return nil
}

// Size is how many items there are and what they cost on disk.
func (s *Cache) Size() (items int, bytes int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.items), s.bytes
}
