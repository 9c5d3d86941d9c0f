package batches

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

// sample is a batch of one transaction.
func sample(t testing.TB, seq uint64, size int) (digest types.Hash, encoded []byte) {
	t.Helper()
	b, err := batch.Make(batch.Author{Operator: 1}, seq,
		[]payload.Transaction{{Namespace: 1, Data: fmt.Appendf(make([]byte, size), "%d", seq)}})
	must(t, err)
	encoded = b.Encode()
	return b.Digest(), encoded
}

func reopen(t testing.TB, f vfs.FS) (*disk, map[types.Hash]storedBatch) {
	t.Helper()
	d, list, err := openDisk(f, "batches")
	must(t, err)
	found := map[types.Hash]storedBatch{}
	for _, k := range list {
		if got := k.batch.Digest(); got != k.digest {
			t.Errorf("batch %s is kept as %s", got.Short(), k.digest.Short())
		}
		found[k.digest] = k
	}
	return d, found
}

// This node's signature promises that a batch is on disk. Every batch for which put returned must therefore survive a
// power failure, even with concurrent writers.
func TestDiskSurvivesPowerLoss(t *testing.T) {
	for seed := range uint64(20) {
		rng := rand.New(rand.NewPCG(seed, 1))
		f := vfs.NewCrashableMem()
		d, _ := reopen(t, f)
		d.full = 2000
		var mu sync.Mutex
		var signed []types.Hash
		var writers sync.WaitGroup
		for w := range uint64(4) {
			writers.Go(func() {
				for i := range uint64(8) {
					digest, encoded := sample(t, 100*w+i, int(100*w))
					if err := d.put(digest, encoded); err != nil {
						t.Error(err)
					}
					mu.Lock()
					signed = append(signed, digest)
					mu.Unlock()
				}
			})
		}
		for range 5 {
			mu.Lock()
			want := bytes.Clone(joinHashes(signed))
			after := f.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: rng.IntN(101), RNG: rng})
			mu.Unlock()
			again, found := reopen(t, after)
			for at := 0; at < len(want); at += 32 {
				if _, ok := found[types.Hash(want[at:at+32])]; !ok {
					t.Fatalf("seed %d: batch %d of %d is lost", seed, at/32, len(want)/32)
				}
			}
			digest, encoded := sample(t, 9999, 10)
			must(t, again.put(digest, encoded)) // writing works, whatever the crash left behind
			if _, found := reopen(t, after); found[digest].batch == nil {
				t.Fatalf("seed %d: what was written after the crash is lost", seed)
			}
		}
		writers.Wait()
	}
}

func joinHashes(list []types.Hash) (out []byte) {
	for _, h := range list {
		out = append(out, h[:]...)
	}
	return out
}

// Truncation loses only the records after it, and a flipped bit in a batch loses only that batch. Corrupted data is
// never returned.
func TestDiskLimitsLossFromDamagedFile(t *testing.T) {
	f := vfs.NewMem()
	d, _ := reopen(t, f)
	var digests []types.Hash
	var ends []int64
	for seq := range uint64(3) {
		digest, encoded := sample(t, seq, 0)
		must(t, d.put(digest, encoded))
		digests, ends = append(digests, digest), append(ends, d.files[1].size)
	}
	whole := read(t, f, d.path(1))
	for at := range whole {
		cut := 0
		for int(ends[cut]) <= at {
			cut++
		}
		if found := readBack(t, whole[:at]); len(found) != cut {
			t.Fatalf("cut at %d: %d batches, want %d", at, len(found), cut)
		}
		bent := bytes.Clone(whole)
		bent[at] ^= 1
		begin := 0
		if cut > 0 {
			begin = int(ends[cut-1])
		}
		found := readBack(t, bent)
		for i, digest := range digests {
			if _, ok := found[digest]; ok != (i < cut || i > cut && at >= begin+recordHead) {
				t.Fatalf("byte %d is wrong: batch %d is there: %t", at, i, ok)
			}
		}
	}
}

func read(t testing.TB, f vfs.FS, path string) []byte {
	t.Helper()
	file, err := f.Open(path)
	must(t, err)
	info, err := file.Stat()
	must(t, err)
	out := make([]byte, info.Size())
	_, err = file.ReadAt(out, 0)
	must(t, errors.Join(err, file.Close()))
	return out
}

// readBack opens a disk whose only file has this content.
func readBack(t testing.TB, content []byte) map[types.Hash]storedBatch {
	t.Helper()
	f := vfs.NewMem()
	must(t, f.MkdirAll("batches", 0o700))
	file, err := f.Create("batches/0000000000000001.batches", vfs.WriteCategoryUnspecified)
	must(t, err)
	_, err = file.Write(bytes.Clone(content))
	must(t, errors.Join(err, file.Close()))
	_, found := reopen(t, f)
	return found
}

// A put fails if the disk is full or cannot sync. Once the disk works again, the node continues and still has every
// batch that it signed for.
func TestDiskLosesNoSignedBatchOnWriteErrors(t *testing.T) {
	for name, kind := range map[string]errorfs.OpKind{"full": errorfs.OpFileWrite,
		"does not sync": errorfs.OpFileSyncData, "no new file": errorfs.OpCreate} {
		t.Run(name, func(t *testing.T) {
			mem, broken := vfs.NewMem(), false
			d, _ := reopen(t, errorfs.Wrap(mem, errorfs.InjectorFunc(func(op errorfs.Op) error {
				if broken && op.Kind == kind {
					return syscall.ENOSPC
				}
				return nil
			})))
			d.full = 300
			var signed []types.Hash
			for seq := range uint64(12) {
				broken = seq%4 > 1
				digest, encoded := sample(t, seq, 200)
				err := d.put(digest, encoded)
				if err == nil {
					signed = append(signed, digest)
				} else if !broken || !errors.Is(err, syscall.ENOSPC) {
					t.Fatal(err)
				}
			}
			if len(signed) < 6 || len(signed) == 12 {
				t.Errorf("%d of 12 were written", len(signed))
			}
			_, found := reopen(t, mem)
			for i, digest := range signed {
				if _, ok := found[digest]; !ok {
					t.Errorf("batch %d is lost", i)
				}
			}
		})
	}
}

// Batches that arrive during an fsync share the next one.
func TestDiskGroupsFsyncs(t *testing.T) {
	syncs, hold := 0, make(chan struct{})
	d, _ := reopen(t, errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind == errorfs.OpFileSyncData {
			syncs++
			<-hold
		}
		return nil
	})))
	var writers sync.WaitGroup
	put := func(seq uint64) {
		digest, encoded := sample(t, seq, 0)
		writers.Go(func() {
			if err := d.put(digest, encoded); err != nil {
				t.Error(err)
			}
		})
	}
	queued := func(n int) func() bool {
		return func() bool {
			d.mu.Lock()
			defer d.mu.Unlock()
			return len(d.queue) == n && d.newest == 1
		}
	}
	put(0)
	until(t, "the first is being synced", queued(0))
	for seq := range uint64(9) {
		put(seq + 1)
	}
	until(t, "the others wait", queued(9))
	close(hold)
	writers.Wait()
	if syncs != 2 {
		t.Errorf("%d fsyncs for ten batches, want 2", syncs)
	}
}

// Files are deleted with their batches. A batch that stays pending must not pin a whole file, or an author could fill
// the disk with one such batch per file.
func TestDiskCompactsFiles(t *testing.T) {
	f := vfs.NewMem()
	d, _ := reopen(t, f)
	d.full = 2000
	var stay []types.Hash
	for seq := range uint64(300) {
		digest, encoded := sample(t, seq, 200)
		must(t, d.put(digest, encoded))
		must(t, d.putCert(&types.AvailabilityCert{Payload: digest}))
		if seq%20 == 0 {
			stay = append(stay, digest)
		} else {
			must(t, d.drop(digest))
		}
		live, total := int64(0), int64(0)
		for number, e := range d.files {
			if size := int64(len(read(t, f, d.path(number)))); size != e.size {
				t.Fatalf("file %d has %d bytes, not %d", number, size, e.size)
			}
			live, total = live+e.live, total+e.size
		}
		if total > 2*live+(spareFiles+2)*d.full {
			t.Fatalf("%d bytes for %d that wait", total, live)
		}
	}
	again, found := reopen(t, f)
	for i, digest := range stay {
		if k := found[digest]; k.batch == nil || k.cert == nil {
			t.Errorf("batch %d, which waits for ever, is lost: %+v", i, k)
		}
	}
	for digest := range found {
		must(t, again.drop(digest))
	}
	names, err := f.List("batches")
	if must(t, err); len(names) > 1 {
		t.Errorf("%d files for nothing", len(names))
	}
}

func FuzzRecords(f *testing.F) {
	digest, encoded := sample(f, 1, 3)
	r := record{batchRecord, digest, encoded}
	one := append(r.head(), r.bytes...)
	f.Add(one)
	f.Add(append(bytes.Clone(one), one[:50]...))
	f.Fuzz(func(t *testing.T, b []byte) {
		if err := readRecords(bytes.NewReader(b), func(at int64, r record) error {
			if !bytes.Equal(append(r.head(), r.bytes...), b[at:at+r.size()]) {
				t.Error("record does not round-trip")
			}
			return nil
		}); err != nil && !errors.Is(err, errNewer) {
			t.Error(err)
		}
	})
}

// BenchmarkPut measures storing a batch with several concurrent writers.
func BenchmarkPut(b *testing.B) {
	for _, size := range []int{400, 20_000, 200_000, 1_000_000} {
		b.Run(fmt.Sprint(size), func(b *testing.B) {
			d, _, err := openDisk(vfs.Default, b.TempDir())
			must(b, err)
			_, encoded := sample(b, 1, size)
			var seq atomic.Uint64
			var before, after syscall.Rusage
			must(b, syscall.Getrusage(syscall.RUSAGE_SELF, &before))
			b.SetParallelism(4)
			b.RunParallel(func(pb *testing.PB) {
				for pb.Next() {
					n := seq.Add(1)
					digest := types.Hash{byte(n), byte(n >> 8), byte(n >> 16)}
					if err := errors.Join(d.put(digest, encoded), d.drop(digest)); err != nil {
						b.Error(err)
					}
				}
			})
			must(b, syscall.Getrusage(syscall.RUSAGE_SELF, &after))
			used := after.Utime.Nano() + after.Stime.Nano() - before.Utime.Nano() - before.Stime.Nano()
			b.ReportMetric(float64(used)/1000/float64(b.N), "cpu-us/op")
			must(b, d.close())
		})
	}
}
