package store

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// A bulk file must be removed once all of its values are pruned, and no earlier.
func TestPruneRemovesBulkFileWithItsLastPayload(t *testing.T) {
	s := testStore(t)
	s.bulk.full = 4 * inline // Two payloads fit into each file.
	c := chain(30)
	large := func(d Decided) []byte { return bytes.Repeat([]byte{byte(d.Block.Height)}, 2*inline) }
	for i, d := range c[:21] {
		if i > 0 {
			if err := s.PutPayload(0, d.Block.Header.Payload, large(d)); err != nil {
				t.Fatal(err)
			}
		}
		if err := s.Decide([]Decided{d}, c[i+1].Block, types.QC{}); err != nil {
			t.Fatal(err)
		}
	}
	if files, err := s.bulk.files(); err != nil || len(files) != 10 {
		t.Fatalf("%d files, %v", len(files), err)
	}
	if _, err := s.Prune(t.Context(), 12); err != nil {
		t.Fatal(err)
	}
	if files, err := s.bulk.files(); err != nil || len(files) != 5 {
		t.Errorf("%d files are left, %v", len(files), err)
	}
	for _, d := range c[1:21] {
		got, err := s.Payload(0, d.Block.Header.Payload)
		if stays := d.Block.Height >= 12; err != nil || stays != (got != nil) || stays && !bytes.Equal(got, large(d)) {
			t.Errorf("height %d: %d bytes, %v", d.Block.Height, len(got), err)
		}
	}
}

// A value whose file is damaged or lost counts as missing, is queued for repair, and can be stored again.
func TestDamagedBulkValueCountsAsMissing(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "store")
	s, err := Open(dir, SmallOptions())
	if err != nil {
		t.Fatal(err)
	}
	s.bulk.full = 1
	for i := range byte(3) {
		if err := s.PutShare(0, types.Hash{i}, make([]byte, 2*inline)); err != nil {
			t.Fatal(err)
		}
	}
	closeStore(t, s)
	first, second := s.bulk.path(1), s.bulk.path(2)
	raw, err := os.ReadFile(first)
	if err != nil {
		t.Fatal(err)
	}
	raw[77] ^= 1
	if err := errors.Join(os.WriteFile(first, raw, 0o600), os.Remove(second)); err != nil {
		t.Fatal(err)
	}
	if s, err = Open(dir, SmallOptions()); err != nil {
		t.Fatal(err)
	}
	defer closeStore(t, s)
	for i := range byte(3) {
		b, err := s.Share(0, types.Hash{i})
		queued, queueErr := s.NeedsRepair(0, types.Hash{i})
		if damaged := i < 2; err != nil || queueErr != nil || (b == nil) != damaged || queued != damaged {
			t.Errorf("share %d: %d bytes, queued %t, %v, %v", i, len(b), queued, err, queueErr)
		}
		if err := s.PutShare(0, types.Hash{i}, make([]byte, 2*inline)); err != nil {
			t.Fatal(err)
		}
		if b, err := s.Share(0, types.Hash{i}); err != nil || len(b) != 2*inline {
			t.Errorf("share %d after storing it again: %d bytes, %v", i, len(b), err)
		}
	}
}
