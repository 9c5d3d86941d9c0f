package blobs

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
)

// TestRecordScan writes the files that only a long scan for missing shares produces. Their writers are not exported, so
// copy this file into operator/internal/blobs in a checkout of the release, and build it with `go test -c`.
func TestRecordScan(t *testing.T) {
	dir := os.Getenv("RECORD_DIR")
	receipt := blob.Receipt{Epoch: 1, From: 20, Namespace: 42, Commitment: types.Hash{7}, Size: 10, Count: 1}
	blocks, ordered := segment{22: {receipt}}, newOrderedList(filepath.Join(dir, orderedDir))
	err := errors.Join(newMissingList(filepath.Join(dir, missingDir)).add(receipt),
		NewStore(dir, Limits{}).saveScrubPosition(1025))
	for h := types.Height(1); h <= segmentBlocks; h++ {
		err = errors.Join(err, ordered.add(h, blocks[h]))
	}
	if err != nil {
		t.Fatal(err)
	}
}
