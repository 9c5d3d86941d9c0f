package store

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

const migrated = 2500 // The number of rows, which fill more than two batches.

// testSteps modify every row in place, which reveals a repeated conversion, and then index the new rows.
var testSteps = []migration{
	{"longer values", metaKey("user/"), func(b *pebble.Batch, key, value []byte) error {
		return b.Set(key, append(bytes.Clone(value), '!'), nil)
	}},
	{"an index of values", metaKey("user/"), func(b *pebble.Batch, key, value []byte) error {
		return b.Set(append([]byte{'i'}, value...), key, nil)
	}},
}

func openWith(fs vfs.FS, steps []migration) (*Store, error) {
	o := SmallOptions()
	o.fs, o.steps = fs, steps
	return Open("store", o)
}

func oldStore(t *testing.T, fs vfs.FS) {
	t.Helper()
	s := openOn(t, fs)
	for i := range migrated {
		if err := s.PutMetaUnsynced(fmt.Sprintf("%04d", i), fmt.Appendf(nil, "value %d", i)); err != nil {
			t.Fatal(err)
		}
	}
	closeStore(t, s)
}

// rows counts the rows with the given key prefix and value suffix.
func rows(t *testing.T, s *Store, prefix []byte, suffix string) (n int) {
	t.Helper()
	err := s.scan(prefix, after(prefix), func(_, value []byte) (bool, error) {
		if bytes.HasSuffix(value, []byte(suffix)) && !bytes.HasSuffix(value, []byte("!!")) {
			n++
		}
		return true, nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// After a power failure at any write, the next start must convert every row exactly once. The previous release must
// either reject the store or find it unchanged.
func TestMigrationSurvivesPowerLossAtEveryWrite(t *testing.T) {
	if testsize.Raced {
		testsize.Slow(t)
	}
	disk := vfs.NewCrashableMem()
	oldStore(t, disk)
	rng := rand.New(rand.NewPCG(1, 2)) // The crash simulation requires a random source, but it has no effect here.
	var mu sync.Mutex                  // Pebble writes from several goroutines.
	var after []*vfs.MemFS
	s, err := openWith(errorfs.Wrap(disk, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind.ReadOrWrite() == errorfs.OpIsWrite {
			mu.Lock()
			defer mu.Unlock()
			after = append(after, disk.CrashClone(vfs.CrashCloneCfg{}),
				disk.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 100, RNG: rng}))
		}
		return nil
	})), testSteps)
	if err != nil {
		t.Fatal(err)
	}
	closeStore(t, s)
	if len(after) < 10 {
		t.Fatalf("%d writes", len(after))
	}
	half := 0
	for at, fs := range after {
		old, err := openWith(fs, []migration{})
		switch {
		case errors.Is(err, ErrSchema):
			half++
		case err != nil:
			t.Fatalf("write %d, the release before: %v", at, err)
		default:
			if n := rows(t, old, metaKey("user/"), ""); n != migrated {
				t.Fatalf("write %d: the release before finds %d rows", at, n)
			}
			if n := rows(t, old, metaKey("user/"), "!"); n != 0 {
				t.Fatalf("write %d: the release before reads %d rows of the next one", at, n)
			}
			closeStore(t, old)
		}
		again, err := openWith(fs, testSteps)
		if err != nil {
			t.Fatalf("write %d: %v", at, err)
		}
		if once, indexed := rows(t, again, metaKey("user/"), "!"), rows(t, again, []byte{'i'}, ""); once != migrated ||
			indexed != migrated {
			t.Fatalf("write %d: %d rows migrated once, %d indexed, want %d", at, once, indexed, migrated)
		}
		closeStore(t, again)
	}
	t.Logf("%d writes, %d in the middle", len(after), half)
	if half == 0 || half == len(after) {
		t.Errorf("the release before refused %d of %d", half, len(after))
	}
}

// A failed migration must return an error with instructions, and must resume at the next start.
func TestMigrationResumesAfterError(t *testing.T) {
	disk := vfs.NewMem()
	oldStore(t, disk)
	broken, seen := errors.New("a row of an unknown kind"), 0
	steps := []migration{{"longer values", metaKey("user/"), func(b *pebble.Batch, key, value []byte) error {
		if seen++; seen == migrationRows+1 {
			return broken
		}
		return testSteps[0].row(b, key, value)
	}}}
	if _, err := openWith(disk, steps); !errors.Is(err, broken) || !strings.Contains(err.Error(), "restart the") {
		t.Fatal(err)
	}
	s, err := openWith(disk, steps)
	if err != nil {
		t.Fatal(err)
	}
	defer closeStore(t, s)
	if n := rows(t, s, metaKey("user/"), "!"); n != migrated || seen != migrated+1 {
		t.Errorf("%d rows, %d looked at", n, seen)
	}
}

// Progress is only logged after one second.
func TestMigrationLogsProgress(t *testing.T) {
	disk := vfs.NewMem()
	oldStore(t, disk)
	for name, c := range map[string]struct {
		takes time.Duration
		lines int
	}{"quick": {time.Millisecond, 0}, "slow": {time.Second, 4}} {
		now, out := time.Unix(0, 0), &bytes.Buffer{}
		o := SmallOptions()
		o.fs, o.steps, o.Log = vfs.NewMem(), testSteps[:1], zerolog.New(out)
		o.now = func() time.Time {
			now = now.Add(c.takes)
			return now
		}
		if _, err := vfs.Clone(disk, o.fs, "store", "store"); err != nil {
			t.Fatal(err)
		}
		s, err := Open("store", o)
		if err != nil {
			t.Fatal(err)
		}
		closeStore(t, s)
		if n := strings.Count(out.String(), "longer values"); n != c.lines {
			t.Errorf("%s: %d lines\n%s", name, n, out)
		}
	}
}
