package batches

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

func TestDiskRotationRemovesOnlyOrderedBatches(t *testing.T) {
	f := vfs.NewMem()
	d, _ := reopen(t, f)
	ordered, encoded := sample(t, 1, 100)
	must(t, d.put(ordered, encoded))
	must(t, d.drop(ordered))
	must(t, d.rotate())
	pending, encoded := sample(t, 2, 100)
	must(t, d.put(pending, encoded))
	must(t, d.rotate())
	must(t, d.close())
	if _, found := reopen(t, f); len(found) != 1 || found[pending].batch == nil {
		t.Errorf("%d batches were restored, want only the pending one", len(found))
	}
}
