package operator

import (
	"context"
	"errors"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/explorer"
	"github.com/espresso-avs/espresso/operator/store"
)

// This file manages the old end of the stored chain (docs/operators/syncing.md).

const (
	historyPoll = 250 * time.Millisecond
	// Old data is pruned after pruneHeights blocks or after pruneInterval, whichever comes first.
	pruneHeights  = 1024
	pruneInterval = time.Minute
)

// runIndexer indexes the newest blocks, fills the gaps in older ones and prunes the oldest, until ctx ends.
func (n *Node) runIndexer(ctx context.Context) error {
	headers := n.epochs.NewBackfill(n.blocks.Ancestors)
	first, err := n.indexer.FetchWindow(ctx, headers, n.deps.Now, n.currentWithin())
	if err != nil {
		return err
	}
	if first > 0 && n.cfg.Storage.Archive && n.indexer.Gaps().Last(first) == 0 {
		n.deps.Log.Warn().Uint64("first_height", uint64(first)).Msg("storage.archive is set, but the store lacks " +
			"the blocks before first_height; to download them, remove the directory store in data_dir and restart")
	}
	fillGaps := func(ctx context.Context) error { return n.indexer.FillGaps(ctx, headers) }
	group, ctx := errgroup.WithContext(ctx)
	for _, run := range []func(context.Context) error{n.indexer.Run, fillGaps, n.watchAbsence, n.pruneData,
		n.archive.run} {
		group.Go(func() error { return run(ctx) })
	}
	return group.Wait()
}

// pruneData removes the data that is past the retention period, at startup and then periodically until ctx ends.
func (n *Node) pruneData(ctx context.Context) error {
	for ctx.Err() == nil {
		if _, err := n.disk.Retain(ctx, n.retain); err != nil {
			return err
		}
		wait, cancel := context.WithTimeout(ctx, pruneInterval)
		_ = n.progress.AwaitIndexed(wait, (n.progress.IndexedHeight()/pruneHeights+1)*pruneHeights)
		cancel()
	}
	return ctx.Err()
}

// pruneBlocks deletes old blocks once per epoch until ctx ends, if the configuration asks for that.
func (n *Node) pruneBlocks(ctx context.Context) error {
	source, ok := n.deps.L1.(checkpointSource)
	if !ok || !n.cfg.Storage.PruneBlocks {
		return nil
	}
	params := &n.deps.Start.Params
	for {
		indexed := n.progress.IndexedHeight()
		horizon, err := n.disk.Horizon(n.retain)
		if err != nil {
			return err
		}
		// Aggregators and new nodes need the epoch of the latest checkpoint, however old it is. Keeping one more epoch
		// serves the peers whose retention period starts slightly earlier. Blocks in a gap stay, because the gap filler
		// may be using them.
		if anchor, err := source.LatestAnchor(ctx); err != nil {
			if ctx.Err() == nil {
				n.deps.Log.Warn().Err(err).Msg("failed to read the latest checkpoint from Ethereum, so old blocks " +
					"are not deleted until the next epoch; check l1_rpc")
			}
		} else if epoch := params.EpochOf(min(horizon, indexed, anchor.Height)); epoch > 2 &&
			n.indexer.Gaps().Last(params.First(epoch-1)) == 0 {
			if err := n.disk.PruneBlocks(ctx, params.First(epoch-1)); err != nil {
				return err
			}
		}
		if err := n.progress.AwaitIndexed(ctx, params.First(params.EpochOf(indexed)+1)); err != nil {
			return err
		}
		if err := clock.Sleep(ctx, historyPoll); err != nil {
			return err
		}
	}
}

var _ explorer.PartialHistory = (*apiView)(nil)

// FirstHeight implements explorer.PartialHistory.
func (v *apiView) FirstHeight() types.Height {
	first, _ := v.disk.First() // The store reports its damage through the health check.
	return first
}

// explainMissing returns an api.BeforeFirstError in place of err if the block at height h is missing because the stored
// chain starts later.
func (v *apiView) explainMissing(h types.Height, err error) error {
	if errors.Is(err, store.ErrNotFound) {
		if first := v.FirstHeight(); h < first {
			return &api.BeforeFirstError{Height: h, First: first}
		}
	}
	return apiError(err)
}
