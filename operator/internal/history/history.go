// Package history manages the old end of an operator's stored chain (docs/operators/syncing.md). It prunes expired
// data, reduces payloads to shares, repairs damaged payloads, and reports what an archive lacks.
package history

import (
	"context"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/internal/indexer"
	"github.com/espresso-avs/espresso/operator/progress"
	"github.com/espresso-avs/espresso/operator/store"
)

const (
	historyPoll = 250 * time.Millisecond
	// pruneHeights is the number of blocks after which old data is pruned.
	pruneHeights = 1024
	// PruneInterval is the longest time between two passes of pruning.
	PruneInterval = time.Minute
)

// Config holds what this package needs from the node.
type Config struct {
	Params         types.Params
	Retain         store.Retention
	Promised       uint64       // The number of L1 blocks for which every operator retains a payload.
	ArchiveFrom    types.Height // The first height whose absence from an archive is a problem.
	SharesOnly     bool
	RecentPayloads time.Duration // How long whole payloads are retained if SharesOnly is set.

	Disk     *store.Store
	Data     *availability.Layer
	Tables   *epochs.Tables
	Progress *progress.Progress
	Gaps     *indexer.GapSet         // The heights that the indexer has skipped.
	Reindex  func(indexer.Gap) error // Adds a gap, which the indexer then fills.
	Now      func() time.Time
	Log      zerolog.Logger

	IsLeaf      func(types.Epoch, types.Era) bool // See Indexer.IsLeaf. It reopens an old epoch.
	LastOmitted func() types.Height               // See Indexer.LastOmitted.
}

// Keeper prunes and repairs the stored chain. The node runs each of its tasks in a separate goroutine.
type Keeper struct{ cfg Config }

// NewKeeper returns a keeper whose tasks have not started.
func NewKeeper(cfg Config) *Keeper { return &Keeper{cfg: cfg} }

// PruneData removes the data that is past the retention period, at startup and then periodically until ctx ends.
func (k *Keeper) PruneData(ctx context.Context) error {
	for ctx.Err() == nil {
		if _, err := k.cfg.Disk.Retain(ctx, k.cfg.Retain); err != nil {
			return err
		}
		wait, cancel := context.WithTimeout(ctx, PruneInterval)
		_ = k.cfg.Progress.AwaitIndexed(wait, (k.cfg.Progress.IndexedHeight()/pruneHeights+1)*pruneHeights)
		cancel()
	}
	return ctx.Err()
}

// PruneBlocks deletes old blocks once per epoch until ctx ends.
func (k *Keeper) PruneBlocks(ctx context.Context, source CheckpointSource) error {
	params := &k.cfg.Params
	for {
		indexed := k.cfg.Progress.IndexedHeight()
		horizon, err := k.cfg.Disk.Horizon(k.cfg.Retain)
		if err != nil {
			return err
		}
		// Aggregators and new nodes need the epoch of the latest checkpoint, however old it is. Keeping one more epoch
		// serves the peers whose retention period starts slightly earlier. Blocks in a gap stay, because the gap filler
		// may be using them.
		if anchor, err := source.LatestAnchor(ctx); err != nil {
			if ctx.Err() == nil {
				k.cfg.Log.Warn().Err(err).Msg("failed to read the latest checkpoint from Ethereum, so old blocks " +
					"are not deleted until the next epoch; check l1_rpc")
			}
		} else if epoch := params.EpochOf(min(horizon, indexed, anchor.Height)); epoch > 2 &&
			k.cfg.Gaps.Last(params.First(epoch-1)) == 0 {
			if err := k.cfg.Disk.PruneBlocks(ctx, params.First(epoch-1)); err != nil {
				return err
			}
		}
		if err := k.cfg.Progress.AwaitIndexed(ctx, params.First(params.EpochOf(indexed)+1)); err != nil {
			return err
		}
		if err := clock.Sleep(ctx, historyPoll); err != nil {
			return err
		}
	}
}
