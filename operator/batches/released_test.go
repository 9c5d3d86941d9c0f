package batches

import (
	"bytes"
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/released"
)

// This release reads every batch that earlier releases signed for, and encodes it to the same bytes.
func TestDiskReadsBatchesOfEveryRelease(t *testing.T) {
	for _, r := range released.All {
		dir := filepath.Join(r.Unpack(t, "operator-0/data"), "batches")
		d, list, err := openDisk(vfs.Default, dir)
		if err != nil {
			t.Fatalf("%s: %v", r.Release, err)
		}
		if len(list) == 0 {
			t.Errorf("%s: no batches", r.Release)
		}
		for _, k := range list {
			b, err := vfs.Default.Open(d.path(d.positions[k.digest][batchRecord].file))
			must(t, err)
			at := d.positions[k.digest][batchRecord]
			stored := make([]byte, at.size)
			_, err = b.ReadAt(stored, at.at)
			must(t, errors.Join(err, b.Close()))
			again := record{batchRecord, k.digest, k.batch.Encode()}
			if !bytes.Equal(append(again.head(), again.bytes...), stored) {
				t.Errorf("%s: batch %s is written otherwise", r.Release, k.digest.Short())
			}
			if k.cert != nil && k.cert.Payload != k.digest {
				t.Errorf("%s: certificate of another batch", r.Release)
			}
		}
		must(t, d.close())
	}
}

// A record from a newer release must not be treated as the end of the file, because later records were signed for too.
func TestDiskRejectsNewerRecordWithoutChanges(t *testing.T) {
	digest, encoded := sample(t, 1, 100)
	other := bytes.Clone(encoded)
	other[0] = 99
	for name, r := range map[string]record{
		"kind":            {certificateRecord + 1, digest, []byte("new")},
		"larger batch":    {batchRecord, digest, make([]byte, batch.MaxEncoded+1)},
		"batch's version": {batchRecord, digest, other},
		"certificate's own": {certificateRecord, digest,
			append([]byte{99}, batch.EncodeCertificate(&types.AvailabilityCert{})[1:]...)},
	} {
		f := vfs.NewMem()
		must(t, f.MkdirAll("batches", 0o700))
		file, err := f.Create("batches/0000000000000001.batches", vfs.WriteCategoryUnspecified)
		must(t, err)
		first := record{batchRecord, digest, encoded}
		for _, r := range []record{first, r, first} {
			_, err = file.Write(append(r.head(), r.bytes...))
			must(t, err)
		}
		must(t, file.Close())
		before := read(t, f, "batches/0000000000000001.batches")
		if _, _, err := openDisk(f, "batches"); !errors.Is(err, errNewer) || !strings.Contains(err.Error(),
			"0000000000000001.batches") {
			t.Errorf("%s: %v", name, err)
		}
		names, err := f.List("batches")
		if must(t, err); len(names) != 1 || !bytes.Equal(before, read(t, f, "batches/0000000000000001.batches")) {
			t.Errorf("%s: the files were touched: %v", name, names)
		}
	}
}
