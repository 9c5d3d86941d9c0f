package node_test

import (
	"errors"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/released"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/node/archive"
	"github.com/espresso-avs/espresso/node/postgres/pgtest"
)

// The full nodes of these recordings started from a checkpoint, and were configured to prune blocks.
func TestArchiveOpensPartialDataOfARelease(t *testing.T) {
	recordings := map[released.Scenario]struct{ first, tip types.Height }{
		released.Storage:    {73, 167},
		released.Storage040: {70, 166},
		released.Storage050: {71, 212},
	}
	t.Run("on disk", func(t *testing.T) {
		for scenario, want := range recordings {
			checkReleasedRange(t, openReleasedDisk(t, scenario.Unpack(t, "node-disk/chain")), want.first, want.tip)
		}
	})
	t.Run("in PostgreSQL", func(t *testing.T) {
		testsize.Slow(t)
		server := pgtest.Start(t)
		for scenario, want := range recordings {
			a, _ := openReleasedDump(t, server, scenario.Unpack(t, "."))
			checkReleasedRange(t, a, want.first, want.tip)
		}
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
