package node

import (
	"context"
	"errors"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/node/archive"
)

// This file prevents a node from serving the archive of a different chain. An archive may lack block 0, so it also
// stores the genesis stake table, as the table of epoch 0.

// ErrOtherChain means that the archive was written for a different network than the configured one.
var ErrOtherChain = errors.New("the stored blocks belong to a different chain: use an empty data_dir or database, " +
	"or restore the previous configuration")

// checkArchive returns ErrOtherChain if the archive contradicts the node's trust anchor.
func (f *follower) checkArchive(ctx context.Context) error {
	tip, err := f.archive.Tip(ctx)
	if err != nil || tip == nil {
		return err
	}
	same, err := f.hasGenesis(ctx, tip.Height)
	switch {
	case errors.Is(err, archive.ErrUnavailable):
		return err
	case err == nil && !same:
		return ErrOtherChain
	default: // A missing or damaged record proves nothing.
		return nil
	}
}

// hasGenesis reports whether the archive matches the trusted genesis, according to the best record that it has.
func (f *follower) hasGenesis(ctx context.Context, tip types.Height) (bool, error) {
	trust := f.view.tables.trust
	isGenesis := func(table, seed types.Hash) bool {
		want := trust.Table.Seed() // A stake table from a file need not have a seed.
		return table == trust.Table.Commitment() && (seed == want || seed.IsZero() || want.IsZero())
	}
	isNetwork := func(t *storedEpoch) bool { return t.Domain() == f.domain && t.Blocks == f.params.EpochBlocks }
	stored, err := readEpoch(ctx, f.archive, 0)
	if !errors.Is(err, archive.ErrNotFound) {
		return err == nil && isNetwork(stored) && isGenesis(stored.Commitment, stored.Seed), err
	}
	// Releases up to 0.3.0 did not store the genesis table.
	b, err := f.archive.Block(ctx, tip)
	if err != nil {
		return false, err
	}
	if stored, err = readEpoch(ctx, f.archive, b.Slot.Epoch); err == nil && !isNetwork(stored) {
		return false, nil
	}
	if b, err = f.archive.Block(ctx, 0); err == nil || trust.Checkpoint == nil {
		return err == nil && isGenesis(b.Header.NextTable, b.Header.CoinSeed), err
	}
	b, err = f.archive.Block(ctx, trust.Checkpoint.Height)
	return err == nil && b.Hash() == trust.Checkpoint.Block, err
}

// labelArchive stores the genesis table, unless this process already has. Call it only after appending a verified
// block, which proves that the archive belongs to this chain.
func (f *follower) labelArchive(ctx context.Context) error {
	if f.labeled {
		return nil
	}
	genesis := schema.NewStakeTable(f.domain, f.params, f.view.tables.trust.Table)
	err := writeEpoch(ctx, f.archive, 0, &storedEpoch{StakeTable: genesis})
	f.labeled = err == nil
	return err
}
