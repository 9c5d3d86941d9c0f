package operator

import (
	"context"
	"errors"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/explorer"
	"github.com/espresso-avs/espresso/operator/store"
)

// This file manages the old end of the stored chain (docs/operators/syncing.md).

const (
	historyPoll = 250 * time.Millisecond
	// backfillStep limits one step of fetching older blocks, so that the node notices when it no longer needs them.
	backfillStep = time.Minute
	// windowTimeout is how long a node waits for the next blocks of the duplicate window while the chain grows.
	windowTimeout = 10 * time.Second
	// Old data is pruned after pruneHeights blocks or after pruneInterval, whichever comes first.
	pruneHeights  = 1024
	pruneInterval = time.Minute
)

// runIndexer indexes the newest blocks, fills the gaps in older ones and prunes the oldest, until ctx ends.
func (n *Node) runIndexer(ctx context.Context) error {
	headers := n.epochs.NewBackfill(n.blocks.Ancestors)
	first, err := n.fetchWindow(ctx, headers)
	if err == nil && n.progress.IndexedHeight()+1 < first {
		err = n.indexer.skip(first - 1)
	}
	if err != nil {
		return err
	}
	if first > 0 && n.cfg.Storage.Archive && n.indexer.gaps.last(first) == 0 {
		n.deps.Log.Warn().Uint64("first_height", uint64(first)).Msg("storage.archive is set, but the store lacks " +
			"the blocks before first_height; to download them, remove the directory store in data_dir and restart")
	}
	filler := &gapFiller{indexer: n.indexer, headers: headers}
	group, ctx := errgroup.WithContext(ctx)
	for _, run := range []func(context.Context) error{n.indexer.run, filler.run, n.watchAbsence, n.pruneData,
		n.archive.run} {
		group.Go(func() error { return run(ctx) })
	}
	return group.Wait()
}

// fetchWindow fetches the blocks of the duplicate window that precede the checkpoint at which the node started, unless
// its peers have pruned them. It returns the first stored height.
func (n *Node) fetchWindow(ctx context.Context, headers *epochs.Backfill) (types.Height, error) {
	for since := n.deps.Now(); ; {
		first, err := n.disk.First()
		if err != nil || n.progress.IndexedHeight()+1 >= first || n.deps.Now().Sub(since) >= windowTimeout {
			return first, err
		}
		oldest, err := n.disk.BlockAt(first)
		if err != nil || n.indexer.precedesWindow(oldest) {
			return first, err
		}
		if expired, err := n.disk.Expired(oldest, n.indexer.retain); err != nil || expired {
			return first, err
		}
		served, err := fetchAncestors(ctx, headers, oldest, windowTimeout)
		if err == nil && !served {
			err = clock.Sleep(ctx, historyPoll)
		}
		if err != nil {
			return 0, err
		}
		if served || n.progress.IsStale(n.currentWithin()) {
			since = n.deps.Now()
		}
	}
}

// fetchAncestors stores some blocks before the oldest one. It returns false if no peer provides them in time.
func fetchAncestors(ctx context.Context, headers *epochs.Backfill, oldest *types.Block,
	timeout time.Duration) (bool, error) {
	step, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	err := headers.Step(step, oldest)
	if errors.Is(err, epochs.ErrNotServed) || errors.Is(err, context.DeadlineExceeded) {
		return false, ctx.Err()
	}
	return err == nil, err
}

// pruneData removes the data that is past the retention period, at startup and then periodically until ctx ends.
func (n *Node) pruneData(ctx context.Context) error {
	for ctx.Err() == nil {
		if _, err := n.disk.Retain(ctx, n.indexer.retain); err != nil {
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
		horizon, err := n.disk.Horizon(n.indexer.retain)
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
			n.indexer.gaps.last(params.First(epoch-1)) == 0 {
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
