package node_test

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/released"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/node/archive"
	"github.com/espresso-avs/espresso/node/postgres"
	"github.com/espresso-avs/espresso/node/postgres/pgtest"
)

func openReleasedDisk(t *testing.T, dir string) *archive.Disk {
	t.Helper()
	a, err := archive.OpenDisk(dir, zerolog.Nop(), func(err error) { t.Error(err) })
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { a.Close() })
	return a
}

// openReleasedDump restores a dump into a new database, and returns its archive and its connection string.
func openReleasedDump(t *testing.T, server *pgtest.Server, dir string) (*postgres.Archive, string) {
	t.Helper()
	url := server.New(t)
	restoreDump(t, url, filepath.Join(dir, "database.sql"))
	a, err := postgres.Open(t.Context(), url)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { a.Close() })
	return a, url
}

func TestArchiveOpensBlobsOfARelease(t *testing.T) {
	t.Run("0.4.0", func(t *testing.T) { checkReleasedBlobs(t, released.Blobs040, 4, 74) })
	t.Run("0.5.0", func(t *testing.T) { checkReleasedBlobs(t, released.Blobs050, 7, 129) })
}

func checkReleasedBlobs(t *testing.T, scenario released.Scenario, epoch types.Epoch, next types.Height) {
	dir := scenario.Unpack(t, ".")
	id := blob.ID{Epoch: epoch,
		Commitment: types.Hash(common.HexToHash("0xc587e2b0c6f53cfd658a0073d117b465950465e764a663a53f2287b5b6e85916"))}
	check := func(t *testing.T, a archive.Blobs) {
		if opening, err := a.Blob(t.Context(), id); err != nil || string(opening) != "\x00\x00\x00\x00\x06a blob" {
			t.Errorf("the blob is %q: %v", opening, err)
		}
		if cursor, err := a.BlobCursor(t.Context()); err != nil || cursor != next {
			t.Errorf("the cursor is %d, want %d: %v", cursor, next, err)
		}
	}
	t.Run("on disk", func(t *testing.T) { check(t, openReleasedDisk(t, filepath.Join(dir, "node-disk/chain"))) })
	t.Run("in PostgreSQL", func(t *testing.T) {
		testsize.Slow(t)
		a, _ := openReleasedDump(t, pgtest.Start(t), dir)
		check(t, a)
	})
}

func TestArchiveOpensBlobQueueOfARelease(t *testing.T) {
	t.Run("0.4.0", func(t *testing.T) { checkReleasedBlobQueue(t, released.Rare040) })
	t.Run("0.5.0", func(t *testing.T) { checkReleasedBlobQueue(t, released.Rare050) })
}

func checkReleasedBlobQueue(t *testing.T, scenario released.Scenario) {
	a := openReleasedDisk(t, scenario.Unpack(t, "chain"))
	var got []archive.QueuedBlob
	err := a.EachQueuedBlob(t.Context(), func(b archive.QueuedBlob) { got = append(got, b) })
	receipt := blob.Receipt{Epoch: 1, From: 20, Namespace: 42, Commitment: types.Hash{7}, Size: 10, Count: 1}
	if want := []archive.QueuedBlob{{Receipt: receipt, Height: 22, Index: 3}}; err != nil || !slices.Equal(got, want) {
		t.Errorf("the queue is %+v, want %+v: %v", got, want, err)
	}
}

func TestDatabaseOfAReleaseHasTheSameInventoryAsTheDisk(t *testing.T) {
	testsize.Slow(t)
	dir := released.Blobs050.Unpack(t, ".")
	database, _ := openReleasedDump(t, pgtest.Start(t), dir)
	got, err := database.Inventory(t.Context())
	want, diskErr := openReleasedDisk(t, filepath.Join(dir, "node-disk/chain")).Inventory(t.Context())
	if err != nil || diskErr != nil || len(got) == 0 || !slices.Equal(got, want) {
		t.Errorf("got %s (%v), want %s (%v)", got, err, want, diskErr)
	}
}
