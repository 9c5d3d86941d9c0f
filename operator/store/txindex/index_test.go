package txindex

import (
	"encoding/binary"
	"errors"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/espresso-avs/espresso/core/types"
)

// hashOf returns a uniformly distributed hash for k.
func hashOf(k uint64) (h types.Hash) {
	binary.BigEndian.PutUint64(h[:], k*0x9e3779b97f4a7c15)
	return h
}

func open(t *testing.T, fs vfs.FS) *Index {
	t.Helper()
	x, err := Open(fs, "")
	if err != nil {
		t.Fatal(err)
	}
	x.limit = 100
	return x
}

// fill adds ten transactions to each block, and repeats the first one of the previous block.
func fill(t *testing.T, x *Index, from, to types.Height) {
	t.Helper()
	for h := from; h < to; h++ {
		var txs []types.Hash
		for i := range uint64(10) {
			txs = append(txs, hashOf(10*uint64(h)+i))
		}
		if err := x.Add(h, append(txs, hashOf(10*uint64(h-1)))); err != nil {
			t.Fatal(err)
		}
	}
}

// check looks up all transactions of the given blocks, and as many that do not exist.
func check(t *testing.T, x *Index, from, to types.Height) {
	t.Helper()
	for h := from; h < to; h++ {
		for i := range uint64(10) {
			want := []types.Height{h}
			if i == 0 && h+1 < to {
				want = append(want, h+1)
			}
			if got, err := x.Heights(hashOf(10*uint64(h) + i)); err != nil || !slices.Equal(got, want) {
				t.Fatalf("transaction %d of height %d: heights %d, %v", i, h, got, err)
			}
			if got, err := x.Heights(hashOf(1<<40 + 10*uint64(h) + i)); err != nil || got != nil {
				t.Fatalf("a new transaction is said to stand at %d: %v", got, err)
			}
		}
	}
}

// The index must find a transaction's blocks after any number of merges. After a restart, it must find the blocks that
// its segment files cover.
func TestIndexFindsEveryBlock(t *testing.T) {
	fs := vfs.NewMem()
	x := open(t, fs)
	const blocks = 1000
	fill(t, x, 1, blocks)
	check(t, x, 1, blocks)
	if n := len(x.segments); n < 2 || n > 3*fanOut {
		t.Errorf("%d segments", n)
	}
	if err := x.Close(); err != nil {
		t.Fatal(err)
	}
	x = open(t, fs)
	covered, ok := x.Covered()
	if !ok || covered < blocks-20 {
		t.Fatalf("height %d is covered after a restart", covered)
	}
	fill(t, x, covered+1, blocks+50)
	check(t, x, 1, blocks+50)
}

func TestPruningRemovesOldSegments(t *testing.T) {
	fs := vfs.NewMem()
	x := open(t, fs)
	fill(t, x, 1, 1000)
	before := len(x.segments)
	if err := x.Prune(990); err != nil {
		t.Fatal(err)
	}
	names, err := fs.List("")
	if err != nil || len(x.segments) >= before || len(names) != len(x.segments) {
		t.Errorf("%d of %d segments and the files %q are left: %v", len(x.segments), before, names, err)
	}
	check(t, x, 990, 1000)
}

// An unreadable segment must force a rebuild, and never cause a wrong result.
func TestOpenDiscardsDamagedSegments(t *testing.T) {
	fs := vfs.NewMem()
	x := open(t, fs)
	fill(t, x, 1, 100)
	path := x.files.path(x.segments[0].number)
	if err := x.Close(); err != nil {
		t.Fatal(err)
	}
	damage(t, fs, path)
	x = open(t, fs)
	if h, ok := x.Covered(); ok {
		t.Fatalf("a damaged segment covers height %d", h)
	}
	fill(t, x, 1, 100)
	check(t, x, 1, 100)
}

// Merging a damaged segment must fail. Otherwise the merged segment's checksum would hide the damage, and a transaction
// would be lost permanently.
func TestMergeRejectsDamagedSegment(t *testing.T) {
	fs := vfs.NewMem()
	x := open(t, fs)
	fill(t, x, 1, 60)
	damage(t, fs, x.files.path(x.segments[1].number))
	if _, err := x.files.merge(x.segments); !errors.Is(err, ErrDamaged) {
		t.Fatalf("merging a damaged segment: %v", err)
	}
	if h, ok := open(t, fs).Covered(); ok {
		t.Fatalf("height %d is covered after a restart", h)
	}
}

func damage(t *testing.T, fs vfs.FS, path string) {
	t.Helper()
	f, err := fs.OpenReadWrite(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		t.Fatal(err)
	}
	_, err = f.WriteAt([]byte{1, 2, 3}, 100)
	if err := errors.Join(err, f.Close()); err != nil {
		t.Fatal(err)
	}
}

// A crash between writing a merged segment and removing its parts leaves both.
func TestOpenRemovesPartsOfMergedSegment(t *testing.T) {
	fs := vfs.NewMem()
	x := open(t, fs)
	fill(t, x, 1, 60)
	parts := len(x.segments)
	if _, err := x.files.merge(x.segments); err != nil {
		t.Fatal(err)
	}
	x = open(t, fs)
	if parts < 2 || len(x.segments) != 1 {
		t.Errorf("%d segments are left of %d and their merged one", len(x.segments), parts)
	}
	covered, _ := x.Covered()
	fill(t, x, covered+1, 60)
	check(t, x, 1, 60)
}

func BenchmarkIndex(b *testing.B) {
	x, err := Open(vfs.Default, b.TempDir())
	if err != nil {
		b.Fatal(err)
	}
	txs, k := make([]types.Hash, 2000), uint64(0)
	b.Run("add", func(b *testing.B) {
		for b.Loop() {
			for i := range txs {
				k++
				txs[i] = hashOf(k)
			}
			if err := x.Add(types.Height(k), txs); err != nil {
				b.Fatal(err)
			}
		}
		b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*len(txs)), "ns/tx")
	})
	b.Run("ask", func(b *testing.B) {
		for i := uint64(0); b.Loop(); i++ {
			if _, err := x.Heights(hashOf(1<<50 + i)); err != nil {
				b.Fatal(err)
			}
		}
		b.ReportMetric(float64(len(x.segments)), "segments")
	})
}

func TestCandidatesIncludeAllAddedAndFewOthers(t *testing.T) {
	const added = 60_000
	x, random := open(t, vfs.NewMem()), rand.NewChaCha8([32]byte{1})
	x.limit = 50_000 // This gives one segment, with the remaining entries in memory.
	txs := make([]types.Hash, 2*added)
	for i := range txs {
		_, _ = random.Read(txs[i][:])
	}
	for h := range added / 1000 {
		if err := x.Add(types.Height(h), txs[h*1000:][:1000]); err != nil {
			t.Fatal(err)
		}
	}
	if got := x.Candidates(txs); len(got) < added || got[added-1] != added-1 || len(got) > added+added/150 {
		t.Errorf("%d candidates where %d were added", len(got), added)
	}
}
