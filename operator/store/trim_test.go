package store

import (
	"bytes"
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/released"
)

// trimFixture is a chain whose payloads are stored in the database, in bulk files and in linked files in turn.
type trimFixture struct {
	t     *testing.T
	chain []Decided
}

const trimHeights = 6

func payloadAt(h types.Height) []byte {
	return bytes.Repeat([]byte{byte(h)}, []int{100, inline + 1, 2 * inline}[h%3])
}

func shareAt(h types.Height) []byte {
	return bytes.Repeat([]byte{0x80 | byte(h)}, []int{10, inline + 1}[h%2])
}

func newTrimFixture(t *testing.T, s *Store, disk vfs.FS) *trimFixture {
	f := &trimFixture{t, chain(trimHeights + 1)}
	s.bulk.full = 1
	for i, d := range f.chain[:trimHeights+1] {
		h, commitment := d.Block.Height, d.Block.Header.Payload
		if data, name := payloadAt(h), fmt.Sprint("other/", h); h%3 == 2 {
			otherFile(t, disk, name, bytes.Clone(data)) // with the race detector, the disk overwrites its argument
			must(t, Unsynced{s}.PutLinkedPayload(0, commitment, data[:1], data[1:], []Part{{name, 1, len(data) - 1}}),
				disk.Remove(name))
		} else if h > 0 {
			must(t, s.PutPayload(0, commitment, data))
		}
		must(t, s.Decide([]Decided{d}, f.chain[i+1].Block, types.QC{}))
	}
	must(t, s.Sync(), s.flush())
	return f
}

// policy keeps the payload of height 5, and stores the shares of all others without syncing them.
func (f *trimFixture) policy(s *Store, until types.Height) TrimPolicy {
	return TrimPolicy{Height: trimHeights, TimestampMs: f.chain[until].Block.Header.TimestampMs,
		Reduce: func(_ context.Context, e types.Epoch, commitment types.Hash) (Keep, error) {
			if h := types.Height(commitment[1]); h != 5 {
				return KeepShare, Unsynced{s}.PutShare(e, commitment, shareAt(h))
			}
			return KeepPayload, nil
		}}
}

// has reports whether the payload and the share of a height are stored and correct.
func (f *trimFixture) has(s *Store, h types.Height) (payload, share bool) {
	f.t.Helper()
	p, err1 := s.Payload(0, f.chain[h].Block.Header.Payload)
	sh, err2 := s.Share(0, f.chain[h].Block.Header.Payload)
	must(f.t, err1, err2)
	return bytes.Equal(p, payloadAt(h)), bytes.Equal(sh, shareAt(h))
}

func (f *trimFixture) wantTrimmed(s *Store, until types.Height) {
	f.t.Helper()
	for h := types.Height(1); h <= trimHeights; h++ {
		whole := h == 5 || h > until
		if payload, share := f.has(s, h); payload != whole || !whole && !share {
			f.t.Errorf("height %d, trimmed up to %d: has the payload: %t, has the share: %t", h, until, payload, share)
		}
	}
}

func TestTrimKeepsSharesAndRemovesFiles(t *testing.T) {
	disk := vfs.NewMem()
	s := openOn(t, disk)
	defer closeStore(t, s)
	f := newTrimFixture(t, s, disk)
	for _, until := range []types.Height{2, trimHeights} {
		must(t, s.Trim(t.Context(), f.policy(s, until)))
		f.wantTrimmed(s, until)
	}
	written, err1 := s.bulk.files()
	linked, err2 := s.links.files()
	if must(t, err1, err2); len(written)+len(linked) > 0 {
		t.Errorf("files %x and %x were not removed", written, linked)
	}
	_, err := s.Prune(t.Context(), trimHeights+2)
	if kept, err2 := s.kept.files(); err != nil || err2 != nil || len(kept) > 0 {
		t.Errorf("pruning left the files %x: %v, %v", kept, err, err2)
	}
}

func TestTrimKeepsPayloadWithoutIntactShare(t *testing.T) {
	disk := vfs.NewMem()
	s := openOn(t, disk)
	defer closeStore(t, s)
	f := newTrimFixture(t, s, disk)
	must(t, s.PutShare(0, f.chain[1].Block.Header.Payload, shareAt(1)), disk.Remove(s.bulk.path(s.bulk.last)))
	p := f.policy(s, trimHeights)
	p.Reduce = func(context.Context, types.Epoch, types.Hash) (Keep, error) { return KeepShare, nil }
	must(t, s.Trim(t.Context(), p))
	f.wantTrimmed(s, 0)
	if queued, err := s.NeedsRepair(0, f.chain[1].Block.Header.Payload); err != nil || !queued {
		t.Errorf("the lost share is not queued for repair: %v", err)
	}
}

// A payload that no block decides is deleted too, and one that arrives early stays until its own block is old.
func TestTrimHandlesUndecidedAndEarlyPayloads(t *testing.T) {
	s, c, orphan := testStore(t), chain(4), types.Hash{9}
	early := c[3].Block.Header.Payload
	must(t, s.Decide(c[:1], c[1].Block, types.QC{}), s.PutPayload(0, orphan, []byte{1}),
		s.PutPayload(0, early, []byte{2}), s.Decide(c[1:4], c[4].Block, types.QC{}))
	for h := types.Height(2); h <= 3; h++ {
		must(t, s.Trim(t.Context(), TrimPolicy{Height: h, TimestampMs: 1 << 60,
			Reduce: func(context.Context, types.Epoch, types.Hash) (Keep, error) { return KeepNothing, nil }}))
		undecided, err1 := s.Payload(0, orphan)
		decided, err2 := s.Payload(0, early)
		if must(t, err1, err2); undecided != nil || (decided != nil) != (h < 3) {
			t.Errorf("trimmed up to height %d: undecided payload %v, payload of height 3 %v", h, undecided, decided)
		}
	}
}

// Enabling the mode converts the store of an earlier release. Its rows keep a format that the release can read.
func TestTrimConvertsStoresOfEveryRelease(t *testing.T) {
	for _, r := range released.All {
		t.Run(r.Release, func(t *testing.T) {
			s, err := Open(filepath.Join(r.Unpack(t, "operator-3/data"), "store"), SmallOptions())
			must(t, err)
			defer closeStore(t, s)
			before, _ := storedTransactions(t, s)
			must(t, s.Trim(t.Context(), TrimPolicy{Height: s.Tip().Height, TimestampMs: math.MaxUint64,
				Reduce: func(context.Context, types.Epoch, types.Hash) (Keep, error) { return KeepPayload, nil }}))
			if after, _ := storedTransactions(t, s); !slices.Equal(before, after) {
				t.Errorf("%d transactions before, and %d after", len(before), len(after))
			}
			must(t, s.scan([]byte{kindPayload}, after([]byte{kindPayload}), func(key, row []byte) (bool, error) {
				r := types.NewReader(key[1:])
				undecided, err := s.usedFrom(types.Epoch(r.U64()), r.Hash(), s.Tip().Height+1)
				at, notBulk := decodePosition(row)
				if !undecided && (isLinked(row) || notBulk == nil && at.file < keptFile) {
					t.Errorf("payload %x was not moved", key[1:])
				}
				return true, err
			}))
			must(t, s.scan(nil, nil, func(key, value []byte) (bool, error) { return true, sameBytes(s, key, value) }))
		})
	}
}

// The power fails before each write, sync and removal of Trim in turn.
func TestTrimSurvivesPowerFailure(t *testing.T) {
	disk := vfs.NewCrashableMem()
	var mu sync.Mutex // guards crashes and random
	var crashes []*vfs.MemFS
	var armed atomic.Bool
	random := rand.New(rand.NewPCG(1, 2))
	s := openOn(t, errorfs.Wrap(disk, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if armed.Load() && op.Kind.ReadOrWrite() == errorfs.OpIsWrite {
			mu.Lock()
			defer mu.Unlock()
			crashes = append(crashes, disk.CrashClone(vfs.CrashCloneCfg{}),
				disk.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 50, RNG: random}))
		}
		return nil
	})))
	f := newTrimFixture(t, s, disk)
	armed.Store(true)
	must(t, s.Trim(t.Context(), f.policy(s, trimHeights)))
	armed.Store(false)
	closeStore(t, s)
	if len(crashes) < 20 {
		t.Fatalf("only %d power failures were simulated", len(crashes))
	}
	for i, crashed := range crashes {
		s := openOn(t, crashed)
		for h := types.Height(1); h <= trimHeights; h++ {
			if payload, share := f.has(s, h); !payload && (!share || h == 5) {
				t.Errorf("power failure %d lost the data of height %d", i, h)
			}
		}
		must(t, s.Trim(t.Context(), f.policy(s, trimHeights)))
		f.wantTrimmed(s, trimHeights)
		closeStore(t, s)
	}
}
