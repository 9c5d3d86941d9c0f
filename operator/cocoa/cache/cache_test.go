package cache

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
)

// clock returns a clock that advances by one second on each call.
func clock() func() time.Time {
	at := time.Unix(1_700_000_000, 0)
	var mu sync.Mutex
	return func() time.Time {
		mu.Lock()
		defer mu.Unlock()
		at = at.Add(2 * touchEvery)
		return at
	}
}

func item(i byte) []byte { return bytes.Repeat([]byte{i}, 1000) }

// room returns a size limit that fits n items.
func room(n int) int64 { return int64(n) * int64(headBytes+1000+overhead) }

func open3(t *testing.T, dir string, n int, now func() time.Time) *Cache {
	t.Helper()
	s, err := Open(dir, room(n), now)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func put(t *testing.T, s *Cache, i byte) {
	t.Helper()
	putOf(t, s, i, 0)
}

func putOf(t *testing.T, s *Cache, i, owner byte) {
	t.Helper()
	if err := s.Put(types.Hash{i}, types.Address{owner}, equalWeights, item(i)[:300], item(i)[300:]); err != nil {
		t.Fatal(err)
	}
}

func holds(t *testing.T, s *Cache, i byte) bool {
	t.Helper()
	it, err := s.Get(types.Hash{i})
	if errors.Is(err, ErrNotFound) {
		return false
	}
	if err != nil {
		t.Fatal(err)
	}
	got, err := io.ReadAll(it)
	if err != nil || !bytes.Equal(got, item(i)) {
		t.Fatalf("item %d: %x %v", i, got, err)
	}
	if err := it.Close(); err != nil {
		t.Fatal(err)
	}
	return true
}

func TestCacheEvictsLeastRecentlyUsedAcrossRestarts(t *testing.T) {
	dir, now := t.TempDir(), clock()
	s := open3(t, dir, 3, now)
	for i := byte(1); i <= 3; i++ {
		put(t, s, i)
	}
	if !holds(t, s, 1) {
		t.Fatal("item 1 went too early")
	}
	s = open3(t, dir, 3, now) // the order is restored from the file times
	put(t, s, 4)
	if holds(t, s, 2) || !holds(t, s, 1) || !holds(t, s, 3) || !holds(t, s, 4) {
		t.Error("item 2 was used the longest ago, and only it may go")
	}
	if n, b := s.Size(); n != 3 || b != room(3) {
		t.Errorf("%d items, %d bytes", n, b)
	}
	s = open3(t, dir, 2, now) // a smaller cache
	if n, b := s.Size(); n != 2 || b != room(2) {
		t.Errorf("%d items, %d bytes", n, b)
	}
	if files, err := os.ReadDir(dir); err != nil || len(files) != 2 {
		t.Errorf("%d files, %v", len(files), err)
	}
}

func TestCacheNeverServesDamagedFiles(t *testing.T) {
	dir, now := t.TempDir(), clock()
	s := open3(t, dir, 9, now)
	damage := map[byte]func(b []byte) []byte{
		1: func(b []byte) []byte { return b[:len(b)-1] },
		2: func(b []byte) []byte { return nil },
		3: func(b []byte) []byte { b[500] ^= 1; return b },
		4: func(b []byte) []byte { return append(b, 0) },
		5: func(b []byte) []byte { b[4] = 9; return b },
		6: func(b []byte) []byte { clear(b); return b }, // an unsynced file after a power failure
	}
	for i := byte(1); i <= 7; i++ {
		put(t, s, i)
	}
	for i, f := range damage {
		path := s.path(types.Hash{i}, types.Address{})
		b, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, f(b), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range []string{"123" + tempSuffix, "a former version's" + suffix, "not ours"} {
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	s = open3(t, dir, 9, now)
	for i := byte(1); i <= 7; i++ {
		if got, want := holds(t, s, i), damage[i] == nil; got != want {
			t.Errorf("item %d is served: %t, want %t", i, got, want)
		}
	}
	if n, b := s.Size(); n != 1 || b != room(1) {
		t.Errorf("%d items, %d bytes after the damaged ones are gone", n, b)
	}
	put(t, s, 3) // it can be stored again
	if !holds(t, s, 3) {
		t.Error("a damaged item cannot be stored again")
	}
	if files, err := os.ReadDir(dir); err != nil || len(files) != 3 {
		t.Errorf("%d files, %v: want two items and what is not ours", len(files), err)
	}
}

func TestCacheKeepsOpenItemReadableAfterEviction(t *testing.T) {
	s := open3(t, t.TempDir(), 1, clock())
	put(t, s, 1)
	it, err := s.Get(types.Hash{1})
	if err != nil {
		t.Fatal(err)
	}
	put(t, s, 2)
	if got, err := io.ReadAll(it); err != nil || !bytes.Equal(got, item(1)) {
		t.Errorf("%x, %v", got, err)
	}
	if err := it.Close(); err != nil {
		t.Error(err)
	}
	if err := s.Put(types.Hash{3}, types.Address{}, equalWeights, make([]byte, 1<<20)); !errors.Is(err, ErrTooLarge) ||
		!s.Has(types.Hash{2}) {
		t.Errorf("an item larger than the cache: %v; it must not empty it", err)
	}
}

func TestCacheRespectsLimitWithConcurrentWriters(t *testing.T) {
	dir := t.TempDir()
	s := open3(t, dir, 4, clock())
	var wg sync.WaitGroup
	for i := byte(1); i <= 16; i++ {
		wg.Go(func() {
			if err := s.Put(types.Hash{i % 8}, types.Address{i % 3}, equalWeights, item(i%8)); err != nil {
				t.Error(err)
			}
			if it, err := s.Get(types.Hash{i % 8}); err == nil {
				_ = it.Close()
			}
		})
	}
	wg.Wait()
	n, b := s.Size()
	files, err := os.ReadDir(dir)
	if err != nil || n > 4 || b > room(4) || len(files) < n {
		t.Errorf("%d items, %d bytes, %d files, %v", n, b, len(files), err)
	}
}

// An owner that fills the cache only evicts its own items, even after a restart.
func TestCacheEvictsItemsOfOverweightOwner(t *testing.T) {
	dir, now := t.TempDir(), clock()
	s := open3(t, dir, 5, now)
	putOf(t, s, 1, 1)
	putOf(t, s, 2, 1)
	for i := byte(10); i < 20; i++ {
		putOf(t, s, i, 2)
	}
	s = open3(t, dir, 5, now)
	for i := byte(20); i < 30; i++ {
		putOf(t, s, i, 2)
	}
	if !holds(t, s, 1) || !holds(t, s, 2) || !holds(t, s, 29) || holds(t, s, 26) {
		t.Error("an owner pushed out what another keeps")
	}
	putOf(t, s, 30, 3)
	if !holds(t, s, 1) || !holds(t, s, 2) || !holds(t, s, 30) || holds(t, s, 27) {
		t.Error("a newcomer's room is not that of who has the most")
	}
}
