package node_test

import (
	"errors"
	"path/filepath"
	"testing"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/released"
	"github.com/espresso-avs/espresso/node/archive"
	"github.com/espresso-avs/espresso/node/postgres"
	"github.com/espresso-avs/espresso/node/postgres/pgtest"
)

// The full nodes of this recording started from a checkpoint, and were configured to prune blocks.
func TestArchiveOpensPartialDataOfARelease(t *testing.T) {
	dir := released.Storage.Unpack(t, ".")
	t.Run("on disk", func(t *testing.T) {
		a, err := archive.OpenDisk(filepath.Join(dir, "node-disk/chain"), zerolog.Nop(),
			func(err error) { t.Error(err) })
		if err != nil {
			t.Fatal(err)
		}
		defer a.Close()
		checkReleasedRange(t, a, 73, 167)
	})
	t.Run("in PostgreSQL", func(t *testing.T) {
		url := pgtest.Start(t).New(t)
		restoreDump(t, url, filepath.Join(dir, "database.sql"))
		a, err := postgres.Open(t.Context(), url)
		if err != nil {
			t.Fatal(err)
		}
		defer a.Close()
		checkReleasedRange(t, a, 73, 167)
	})
}

// checkReleasedRange verifies the proofs of all blocks, and reads the payloads of the last 20.
func checkReleasedRange(t *testing.T, a archive.Partial, first, tip types.Height) {
	t.Helper()
	got, firstErr := a.First(t.Context())
	top, err := a.Block(t.Context(), tip)
	if err := errors.Join(err, firstErr); err != nil || got != first {
		t.Fatalf("the first height is %d, want %d: %v", got, first, err)
	}
	transactions := 0
	for h := first; h < tip; h++ {
		b, err := a.Block(t.Context(), h)
		path, pathErr := a.Path(t.Context(), h, tip)
		if err := errors.Join(err, pathErr); err != nil ||
			!types.VerifyTree(top.Header.TreeRoot, uint64(tip), uint64(h), b.Hash(), path) {
			t.Fatalf("block %d is not proven: %v", h, err)
		}
		if h > tip-20 && b.Header.PayloadSize > 0 {
			transactions += checkReleasedPayload(t, a, b)
		}
	}
	if transactions == 0 {
		t.Error("the last blocks have no transactions")
	}
}
