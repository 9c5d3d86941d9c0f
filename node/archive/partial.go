package archive

import (
	"context"

	"github.com/espresso-avs/espresso/core/types"
)

// Partial is an Archive that does not have to hold the chain from the genesis block on (docs/operators/syncing.md).
// Disk and postgres.Archive implement it.
type Partial interface {
	Archive
	// Begin is like Append for an empty archive, but the first entry can have any height. The argument before is the
	// frontier of the tree of all blocks before that entry.
	Begin(ctx context.Context, before types.Tree, entries []Entry, final *types.Checkpoint) error
	// First returns the height from which the archive has all blocks.
	First(ctx context.Context) (types.Height, error)
	// PruneBlocks is like Prune, but also deletes the blocks.
	PruneBlocks(ctx context.Context, keep types.Height) error
}

var _ Partial = (*Disk)(nil)

// TipBefore returns the tip that the first of entries extends, given the frontier of the block tree before it. The
// totals of transactions and bytes start at zero.
func TipBefore(before types.Tree, entries []Entry) *Tip {
	first := entries[0].Block
	return &Tip{Height: first.Height - 1, Hash: first.Parent, Tree: before}
}

// Begin implements Partial.
func (d *Disk) Begin(_ context.Context, before types.Tree, entries []Entry, final *types.Checkpoint) error {
	if len(entries) == 0 {
		return nil
	}
	decided, err := d.prepare(TipBefore(before, entries), entries, final)
	if err != nil {
		return err
	}
	return d.store.Begin(before, decided)
}

// First implements Partial.
func (d *Disk) First(context.Context) (types.Height, error) { return d.store.First() }

// PruneBlocks implements Partial.
func (d *Disk) PruneBlocks(ctx context.Context, keep types.Height) error {
	return d.store.PruneBlocks(ctx, keep)
}
