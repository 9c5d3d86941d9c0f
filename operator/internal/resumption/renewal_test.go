package resumption

import (
	"context"
	"errors"
	"testing"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/renewal"
	"github.com/espresso-avs/espresso/operator/store"
)

// lightClientAt is an L1 whose light client has this height.
type lightClientAt types.Height

func (lightClientAt) Number(_ context.Context, number uint64) (types.L1Ref, error) {
	return types.L1Ref{Number: number}, nil
}

func (h lightClientAt) LatestAnchor(context.Context) (*registry.Anchor, error) {
	anchor := new(registry.Anchor)
	anchor.Height = types.Height(h)
	return anchor, nil
}

// The services would report the renewal of a recent table as a false table.
func TestRenewerWaitsUntilBothTablesAreOld(t *testing.T) {
	const window, readAt, now = 100_800, 20_000_000, 20_060_000
	r := &tableRenewer{file: renewal.File(t.TempDir()), window: window, l1: lightClientAt(3),
		params: types.Params{EpochBlocks: 16, RootLag: 72}}
	r.finalized = func() *types.L1Ref { return &types.L1Ref{Number: now} }
	s := types.Resume{Height: 1, Table: types.Hash{1}, NextTable: types.Hash{2}, L1: types.L1Ref{Number: readAt}}
	if err := renewal.NewApproval(window, now, s.Table, s.NextTable).Save(r.file); err != nil {
		t.Fatal(err)
	}
	for nextReadAt, want := range map[uint64]bool{readAt: true, now - 7200: true, now - 5000: false, now: false} {
		got, err := r.renew(t.Context(), s, nextReadAt)
		accepted := renewal.CanRenew(window, r.params.RootLag, nextReadAt, got.L1.Number)
		if err != nil || (got != s) != want || accepted != want {
			t.Errorf("next table from L1 block %d: named block %d (%v), which the services accept: %t", nextReadAt,
				got.L1.Number, err, accepted)
		}
	}
}

// Operators that have left may have posted a block whose last QC no remaining node has seen.
func TestRenewalNamesAPostedBlockThatTheNodeHasNotDecided(t *testing.T) {
	disk, err := store.Open(t.TempDir(), store.SmallOptions())
	if err != nil {
		t.Fatal(err)
	}
	defer disk.Close()
	genesis := types.Genesis(types.GenesisParams{})
	posted := *genesis
	posted.Height, posted.Parent, posted.Header.TreeRoot = 1, genesis.Hash(), types.Hash{7}
	decided := store.Decided{Block: genesis, Hash: genesis.Hash(), Tree: types.Tree{}.Append(genesis.Hash())}
	if err := errors.Join(disk.Decide([]store.Decided{decided}, nil, types.QC{}), disk.PutBlocks(&posted)); err != nil {
		t.Fatal(err)
	}
	r := New(Config{Disk: disk})
	got, err := r.withBlock(types.Resume{Height: 1, Block: posted.Hash()})
	if err != nil || got.Block != posted.Hash() || got.TreeRoot != posted.Header.TreeRoot {
		t.Errorf("got %+v (%v), want the posted block", got, err)
	}
	if b := r.PostedBlock(1); b == nil || b.Hash() != posted.Hash() || r.PostedBlock(2) != nil {
		t.Errorf("PostedBlock(1) = %v, want the posted block, and none at another height", b)
	}
	if got, err := r.withBlock(types.Resume{Height: 1}); err == nil {
		t.Errorf("got %+v for a block that is neither decided nor posted", got)
	}
}
