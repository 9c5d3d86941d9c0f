// Package cache is the size-limited, content-addressed file store of a Cocoa relay (docs/internals/tiramisu.md,
// "Cocoa").
//
// Every item has an owner. When the cache is full, it picks the owner that uses the most space relative to its weight,
// and evicts that owner's least recently used item. One owner therefore cannot push out the others' data. This state
// survives a restart, because the owner is in the file name and the last use is the file's modification time.
//
// The cache never calls fsync, because no signature depends on its content. A file is renamed into place once it is
// complete, and has a checksum that is verified on its first use after a restart. A damaged file is deleted, and
// readers get the data elsewhere.
//
// A Cache is safe for concurrent use and starts no goroutines. Its mutex guards the index, and is not held during file
// I/O.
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
	// maxItems limits the size of the index, regardless of the file sizes.
	maxItems = 1 << 18
	// overhead is the disk space that is charged for each file in addition to its size.
	overhead = 4096
	// touchEvery is the minimum interval between updates of a file's modification time.
	touchEvery = time.Minute
)

// ErrNotFound means that the item was never stored, or has been evicted.
var ErrNotFound = errors.New("not in the cache")

// ErrTooLarge means that the item would not fit even into an empty cache.
var ErrTooLarge = errors.New("larger than the cache")

// entry is the index entry of one file. The cache's mutex guards it.
type entry struct {
	key     types.Hash
	owner   types.Address
	cost    int64
	used    time.Time
	touched time.Time // the file's modification time
	checked bool      // the checksum was verified, or this process wrote the file
}

// Cache is a directory of items with a size limit. Create one with Open.
type Cache struct {
	dir   string
	limit int64
	now   func() time.Time

	failure atomic.Pointer[writeFailure] // the most recent one

	mu     sync.Mutex                    // guards the fields below
	items  map[types.Hash]*list.Element  // of *entry
	owners map[types.Address]*ownerItems // only owners that have items
	bytes  int64
}

// ownerItems lists the items of one owner.
type ownerItems struct {
	order *list.List // of *entry, most recently used first
	bytes int64
}

// Weigher returns an owner's relative share of the cache. Items of owners with weight 0 are evicted first.
type Weigher func(owner types.Address) uint64

func equalWeights(types.Address) uint64 { return 1 }

// Open indexes the directory dir, creating it if necessary, and evicts items until they fit into limit bytes. No other
// program may use the directory.
func Open(dir string, limit int64, now func() time.Time) (*Cache, error) {
	if limit <= overhead {
		return nil, fmt.Errorf("cache size of %d bytes is too small", limit)
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("create cache: %w", err)
	}
	if err := checkVersion(dir); err != nil {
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

// scan lists the existing items, least recently used first, and deletes incomplete files.
func (ca *Cache) scan() ([]*entry, error) {
	files, err := os.ReadDir(ca.dir)
	if err != nil {
		return nil, err
	}
	var found []*entry
	for _, f := range files {
		key, owner, ok := parse(f.Name())
		if !ok && (strings.HasSuffix(f.Name(), tempSuffix) || strings.HasSuffix(f.Name(), suffix)) { // incomplete
			if err := os.Remove(filepath.Join(ca.dir, f.Name())); err != nil {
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

// parse is the inverse of nameOf.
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

func (ca *Cache) path(key types.Hash, owner types.Address) string {
	return filepath.Join(ca.dir, nameOf(key, owner))
}

// Put stores the concatenated parts as one item of owner, and evicts other items to make space. It does nothing if the
// key exists, because the key identifies the content. The error wraps ErrTooLarge if the item can never fit.
func (ca *Cache) Put(key types.Hash, owner types.Address, weigh Weigher, parts ...[]byte) error {
	size := int64(headBytes)
	for _, p := range parts {
		size += int64(len(p))
	}
	if size+overhead > ca.limit {
		return fmt.Errorf("%w: %d bytes", ErrTooLarge, size)
	}
	if ca.Has(key) {
		return nil
	}
	if err := ca.evict(size+overhead, weigh); err != nil {
		return err
	}
	if err := ca.write(ca.path(key, owner), parts); err != nil {
		ca.failure.Store(&writeFailure{err, ca.now()})
		return fmt.Errorf("store %s: %w", key.Short(), err)
	}
	now := ca.now()
	e := &entry{key: key, owner: owner, cost: size + overhead, used: now, touched: now, checked: true}
	ca.mu.Lock()
	fresh := ca.add(e)
	twice := !fresh && ca.items[key].Value.(*entry).owner != owner // two owners stored it concurrently
	ca.mu.Unlock()
	if twice {
		return ca.remove(e)
	}
	return ca.evict(0, weigh) // evict again, because concurrent calls may have counted on the same free space
}

// add inserts an entry into the index, and returns false if its key exists. The caller must hold mu.
func (ca *Cache) add(e *entry) bool {
	if ca.items[e.key] != nil {
		return false
	}
	p := ca.owners[e.owner]
	if p == nil {
		p = &ownerItems{order: list.New()}
		ca.owners[e.owner] = p
	}
	ca.items[e.key] = p.order.PushFront(e)
	p.bytes += e.cost
	ca.bytes += e.cost
	return true
}

// Has reports whether an item is in the index.
func (ca *Cache) Has(key types.Hash) bool {
	ca.mu.Lock()
	defer ca.mu.Unlock()
	return ca.items[key] != nil
}

// Get opens an item and marks it as recently used. The caller must close it. The error is ErrNotFound if the item is
// missing or damaged.
func (ca *Cache) Get(key types.Hash) (*Item, error) {
	e, touch := ca.touch(key)
	if e == nil {
		return nil, ErrNotFound
	}
	path := ca.path(key, e.owner)
	item, err := open(path, e.checked)
	switch {
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, errDamaged):
		return nil, errors.Join(ErrNotFound, ca.Drop(key))
	case err != nil:
		return nil, fmt.Errorf("open %s: %w", key.Short(), err)
	}
	ca.markChecked(key)
	if touch {
		if err := os.Chtimes(path, e.used, e.used); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, errors.Join(fmt.Errorf("touch %s: %w", key.Short(), err), item.Close())
		}
	}
	return item, nil
}

// touch marks an item as recently used, and returns a copy of its entry, or nil if it is missing. The second result
// reports whether the file's modification time should be updated.
func (ca *Cache) touch(key types.Hash) (_ *entry, touch bool) {
	ca.mu.Lock()
	defer ca.mu.Unlock()
	at := ca.items[key]
	if at == nil {
		return nil, false
	}
	e := at.Value.(*entry)
	e.used = ca.now()
	if touch = e.used.Sub(e.touched) >= touchEvery; touch {
		e.touched = e.used
	}
	ca.owners[e.owner].order.MoveToFront(at)
	found := *e
	return &found, touch
}

func (ca *Cache) markChecked(key types.Hash) {
	ca.mu.Lock()
	defer ca.mu.Unlock()
	if at := ca.items[key]; at != nil {
		at.Value.(*entry).checked = true
	}
}

// Drop deletes an item if it exists.
func (ca *Cache) Drop(key types.Hash) error {
	ca.mu.Lock()
	at := ca.items[key]
	if at == nil {
		ca.mu.Unlock()
		return nil
	}
	e := ca.removeEntry(at)
	ca.mu.Unlock()
	return ca.remove(e)
}

// removeEntry removes an entry from the index. The caller must hold mu.
func (ca *Cache) removeEntry(at *list.Element) *entry {
	e := at.Value.(*entry)
	p := ca.owners[e.owner]
	p.order.Remove(at)
	p.bytes -= e.cost
	if p.order.Len() == 0 {
		delete(ca.owners, e.owner)
	}
	delete(ca.items, e.key)
	ca.bytes -= e.cost
	return e
}

// evict deletes items until room more bytes fit into the cache.
func (ca *Cache) evict(room int64, weigh Weigher) error {
	ca.mu.Lock()
	var gone []*entry
	for len(ca.items) > 0 && (ca.bytes+room > ca.limit || len(ca.items) > maxItems) {
		gone = append(gone, ca.removeEntry(ca.overweightOwner(weigh).order.Back()))
	}
	ca.mu.Unlock()
	var errs []error
	for _, e := range gone {
		errs = append(errs, ca.remove(e))
	}
	return errors.Join(errs...)
}

// overweightOwner returns the owner that uses the most space relative to its weight. Each owner's most recently used
// item is not counted, so that every owner can have one. In a tie, the owner with the least recently used item is
// chosen. The caller must hold mu.
func (ca *Cache) overweightOwner(weigh Weigher) (worst *ownerItems) {
	most := 0.0
	for owner, p := range ca.owners {
		load := float64(p.bytes-p.order.Front().Value.(*entry).cost) / max(float64(weigh(owner)), 1e-9)
		if worst == nil || load > most || load == most && p.oldest().Before(worst.oldest()) {
			worst, most = p, load
		}
	}
	return worst
}

func (o *ownerItems) oldest() time.Time { return o.order.Back().Value.(*entry).used }

func (ca *Cache) remove(e *entry) error {
	if err := os.Remove(ca.path(e.key, e.owner)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("evict %s: %w", e.key.Short(), err)
	}
	return nil
}

// Size returns the number of items and the disk space that is charged for them.
func (ca *Cache) Size() (items int, bytes int64) {
	ca.mu.Lock()
	defer ca.mu.Unlock()
	return len(ca.items), ca.bytes
}
