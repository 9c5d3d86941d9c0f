package store

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/damagetest"
)

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func openDir(t *testing.T, dir string) *Store {
	t.Helper()
	s, err := Open(dir, SmallOptions())
	must(t, err)
	return s
}

func filesOf(t *testing.T, dir, pattern string) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, pattern))
	if err != nil || len(files) == 0 {
		t.Fatalf("no %s in %s: %v", pattern, dir, err)
	}
	return files
}

// writeSegments indexes three blocks that each fill one file (segment) of the transaction index, and returns a sample
// of their transactions.
func writeSegments(t *testing.T, s *Store) (sample []types.Hash) {
	random := rand.NewChaCha8([32]byte{})
	for h := range types.Height(3) {
		txs := make([]Tx, 1<<17)
		for i := range txs {
			_, _ = random.Read(txs[i].Hash[:])
			if i%32 == 0 { // several for each page of the segment
				sample = append(sample, txs[i].Hash)
			}
		}
		must(t, s.PutTransactions(10*h+1, txs))
	}
	return sample
}

func TestIndexIsRebuiltAfterASegmentIsLostOrDamaged(t *testing.T) {
	dir := t.TempDir()
	s := openDir(t, dir)
	defer func() { closeStore(t, s) }()
	sample := writeSegments(t, s)
	check := func(what string, rebuilds int64) {
		t.Helper()
		found, err := s.Indexed(sample)
		if got := s.repairs.total.Load(); err != nil || len(found) != len(sample) || got != rebuilds {
			t.Fatalf("%s: found %d of %d transactions after %d rebuilds, %v", what, len(found), len(sample), got, err)
		}
	}
	for i, what := range []string{"the oldest segment is lost", "a segment in the middle is lost"} {
		must(t, s.Close(), os.Remove(filesOf(t, dir, "*.txs")[i]))
		s = openDir(t, dir)
		check(what, 1)
	}
	_, err := s.Prune(t.Context(), 1)
	must(t, err, s.Close())
	s = openDir(t, dir)
	check("nothing is lost", 0)
	must(t, damagetest.Corrupt(filesOf(t, dir, "*.txs")[0]))
	check("an open segment is corrupted", 1)
	must(t, damagetest.Truncate(filesOf(t, dir, "*.txs")[1]), s.verifyIndex(t.Context()))
	if got := s.repairs.total.Load(); got != 2 {
		t.Errorf("the verifier did not find a truncated segment: %d rebuilds", got)
	}
	check("an open segment is truncated", 2)
}

// The file that is being written is deleted. The repair must not go into the deleted file, and must survive a restart.
func TestVerifyQueuesLostPayloadsUntilTheyAreRepaired(t *testing.T) {
	dir, c, record := t.TempDir(), chain(3), make([]byte, 2*inline)
	s := openDir(t, dir)
	commitment := c[1].Block.Header.Payload
	must(t, s.PutPayload(0, commitment, record), s.PutShare(0, types.Hash{9}, record))
	decideAll(t, s, c)
	must(t, os.Remove(filesOf(t, dir, "*.bulk")[0]), s.Verify(t.Context()), s.PutPayload(0, commitment, record))
	if got, err := s.Payload(0, commitment); err != nil || !bytes.Equal(got, record) {
		t.Fatalf("the payload was not stored again: %d bytes, %v", len(got), err)
	}
	closeStore(t, s)
	if report, err := Check(t.Context(), dir); err != nil || report.Damaged != 2 || !report.Complete {
		t.Errorf("Check: %+v, %v", report, err)
	}
	s = openDir(t, dir)
	defer closeStore(t, s)
	if problem := s.Problem(); !strings.Contains(problem, "2 left") {
		t.Errorf("after a restart, the problem is %q", problem)
	}
	undecided, err := s.NextRepair(nil)
	must(t, err)
	decided, err := s.NextRepair(undecided)
	if err != nil || undecided.Block != nil || decided.Block.Height != 1 {
		t.Fatalf("repairs %+v and %+v, %v", undecided, decided, err)
	}
	must(t, s.FinishRepair(undecided), s.FinishRepair(decided), s.FinishRepair(decided))
	if problem := s.Problem(); problem != "" {
		t.Errorf("after the repair, the problem is %q", problem)
	}
}

// truncateManifest returns a store of three blocks, two of them in a table each, whose manifest lists only the given
// number of tables.
func truncateManifest(t *testing.T, tables int) (dir string) {
	dir, c := t.TempDir(), chain(4)
	s := openDir(t, dir)
	manifest, size := filesOf(t, dir, "MANIFEST-*")[0], int64(0)
	for i := range 3 {
		info, err := os.Stat(manifest)
		if must(t, err); i == tables {
			size = info.Size()
		}
		if must(t, s.Decide(c[i:i+1], c[i+1].Block, types.QC{})); i < 2 {
			must(t, s.db.Flush())
		}
	}
	must(t, s.Close(), os.Truncate(manifest, size))
	return dir
}

// Pebble opens a database whose manifest has lost its end, and silently lacks the tables that were listed there.
func TestOpenRejectsATruncatedManifest(t *testing.T) {
	for tables := range 2 {
		dir := truncateManifest(t, tables)
		logs := filesOf(t, dir, "*.log")
		for _, flushed := range logs[:len(logs)-1] { // Pebble discards these in the background, at no fixed time.
			must(t, os.Remove(flushed))
		}
		if _, err := Open(dir, SmallOptions()); !errors.Is(err, ErrCorrupt) {
			t.Errorf("with %d of 2 tables: %v", tables, err)
		}
	}
}

// If the write-ahead log of a lost table still exists, Pebble restores the table's records from it.
func TestOpenAcceptsATruncatedManifestOnlyIfNoBlockIsLost(t *testing.T) {
	s, err := Open(truncateManifest(t, 1), SmallOptions())
	if errors.Is(err, ErrCorrupt) {
		return
	}
	must(t, err)
	defer closeStore(t, s)
	if heights, err := s.keys([]byte{kindHeight}, after([]byte{kindHeight}), 10); err != nil || len(heights) != 3 {
		t.Errorf("the store opened with %d of 3 blocks: %v", len(heights), err)
	}
}

func TestDatabaseDamageIsReportedUntilAPassFindsNone(t *testing.T) {
	dir := t.TempDir()
	s, c := openDir(t, dir), chain(3)
	decideAll(t, s, c)
	must(t, s.PutShare(0, types.Hash{1}, make([]byte, 10_000)), s.db.Flush(), s.Close())
	blob := filesOf(t, dir, "*.blob")[0]
	must(t, damagetest.Corrupt(blob))
	before := content(t, dir)
	var damage *DamageError
	if _, err := Check(t.Context(), dir); !errors.As(err, &damage) || strings.Contains(err.Error(), "\n") ||
		!strings.Contains(damage.Remedy(), dir) || !reflect.DeepEqual(before, content(t, dir)) {
		t.Fatalf("Check must report the damage on one line and change nothing: %v", err)
	}
	s = openDir(t, dir)
	if err := s.Verify(t.Context()); !errors.Is(err, ErrCorrupt) {
		t.Errorf("Verify: %v", err)
	}
	if _, err := Check(t.Context(), dir); !errors.Is(err, ErrCorrupt) {
		t.Errorf("Check while the store is open: %v", err)
	}
	// Corrupting the file a second time restores its bytes, as if the read error had been temporary.
	must(t, s.Close(), damagetest.Corrupt(blob))
	s = openDir(t, dir)
	defer closeStore(t, s)
	if !strings.Contains(s.Problem(), dir) {
		t.Errorf("after a restart, the problem is %q", s.Problem())
	}
	if must(t, s.Verify(t.Context())); s.Problem() != "" {
		t.Errorf("after a clean pass, the problem is %q", s.Problem())
	}
}

func TestLostBlobFileIsAnErrorInsteadOfAPanic(t *testing.T) {
	for _, damage := range []func(string) error{os.Remove, damagetest.Truncate} {
		dir := t.TempDir()
		s := openDir(t, dir)
		must(t, s.PutShare(0, types.Hash{1}, make([]byte, 5000)), s.db.Flush(), s.Close())
		s = openDir(t, dir)
		must(t, damage(filesOf(t, dir, "*.blob")[0]))
		if _, err := s.Share(0, types.Hash{1}); !errors.Is(err, ErrCorrupt) {
			t.Errorf("while the store is open: %v", err)
		}
		closeStore(t, s)
		if _, err := Open(dir, SmallOptions()); !errors.Is(err, ErrCorrupt) {
			t.Errorf("at the start: %v", err)
		}
	}
}
