package operator

import (
	"context"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/internal/history"
)

// openHistory creates the components that manage the old end of the stored chain.
func (n *Node) openHistory() error {
	storage := &n.cfg.Storage
	cfg := history.Config{
		Params: n.deps.Start.Params, Retain: n.retain, Promised: n.promised,
		ArchiveFrom: types.Height(storage.ArchiveFrom), SharesOnly: storage.sharesOnly(),
		RecentPayloads: storage.RecentPayloads, Disk: n.disk, Data: n.data, Tables: n.tables, Progress: n.progress,
		Gaps: n.indexer.Gaps(), Reindex: n.indexer.Reindex, Now: n.deps.Now, Log: n.deps.Log,
		IsLeaf: n.isLeafIn, LastOmitted: n.indexer.LastOmitted,
	}
	n.history, n.archive = history.NewKeeper(cfg), history.NewArchive(cfg)
	n.indexer.IsPastRecent = n.history.IsPastRecent
	return n.registry.Register(n.archive.Metric())
}

func (n *Node) pruneBlocks(ctx context.Context) error {
	source, ok := n.deps.L1.(history.CheckpointSource)
	if !ok || !n.cfg.Storage.PruneBlocks {
		return nil
	}
	return n.history.PruneBlocks(ctx, source)
}

func (n *Node) checkStartCheckpoint(ctx context.Context) error {
	return n.history.CheckStart(ctx, n.cfg.DataDir)
}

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
	for _, run := range []func(context.Context) error{n.indexer.Run, fillGaps, n.watchAbsence, n.history.PruneData,
		n.archive.Run, n.history.RestoreShares} {
		group.Go(func() error { return run(ctx) })
	}
	return group.Wait()
}
