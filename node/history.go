package node

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/finality"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/node/archive"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/explorer"
)

// This file decides where a new node's chain starts, and handles the blocks before that (docs/operators/syncing.md).

// These are the values of Config.StartFrom.
const (
	FromCheckpoint = "checkpoint"
	FromGenesis    = "genesis"
)

// startHeight returns the first height that a node with an empty archive fetches, and the reason for it.
func startHeight(cfg *Config, deps *Dependencies) (start types.Height, reason string) {
	checkpoint := deps.Trust.Checkpoint
	_, partial := deps.Archive.(archive.Partial)
	switch {
	case cfg.StartFrom == FromGenesis:
		return 0, "the configuration requests the whole history"
	case checkpoint == nil:
		return 0, "the node has no Ethereum endpoint from which to read a checkpoint"
	case !partial:
		return 0, "this kind of archive can only store the whole chain"
	case checkpoint.Height <= 1:
		return 0, "no checkpoint has been finalized on Ethereum yet"
	}
	// The proof of the block tree before a block needs the next block, which is only known to exist up to the
	// checkpoint.
	latest := checkpoint.Height - 1
	start = latest
	if cfg.Keep.Blocks > 0 {
		start = max(cfg.Keep.From, latest-min(latest, types.Height(cfg.Keep.Blocks)))
	} else if cfg.Keep.From > 0 {
		start = cfg.Keep.From
	}
	if start < latest {
		return start, "keep selects payloads from before the latest checkpoint"
	}
	return latest, "the next block is the latest finalized checkpoint on Ethereum"
}

// logStart logs where a node with an empty archive starts, or that its archive starts too late.
func (f *follower) logStart() {
	switch {
	case f.view.next() > 0:
		if first, from := f.view.FirstHeight(), f.view.keep.From; from > 0 && from < first && f.keep.Blocks == 0 {
			f.log.Warn().Uint64("first_height", uint64(first)).Msg("the stored blocks start after keep.from; to get " +
				"older ones, start with an empty data_dir or database before the operators prune them")
		}
	case f.start == 0:
		f.log.Info().Str("reason", f.startReason).Msg("syncing from the genesis block")
	default:
		f.log.Info().Uint64("height", uint64(f.start)).Str("reason", f.startReason).
			Msg("syncing from a checkpoint; earlier blocks are not downloaded")
	}
}

// beginning reports whether the next blocks are the first ones of a node that starts from a checkpoint.
func (f *follower) beginning() bool { return f.start > 0 && f.view.next() == 0 }

// next returns the first height to fetch.
func (f *follower) next() types.Height {
	if f.beginning() {
		return f.start
	}
	return f.view.next()
}

// fetchBlocks fetches and verifies a range of blocks. For the first blocks after a checkpoint, it also fetches the
// frontier of the block tree.
func (f *follower) fetchBlocks(ctx context.Context, s *source, from, until types.Height) (*client.Blocks, error) {
	got, err := s.nodes.Blocks(ctx, f.blockVerifier, from, until)
	if isUnavailable(err) {
		if last := f.lastProvable(ctx, s); last >= from && last < until-1 {
			got, err = s.nodes.Blocks(ctx, f.blockVerifier, from, last+1)
		}
	}
	if err == nil && f.beginning() {
		f.startTree, err = s.nodes.TreeBefore(ctx, &got.Blocks[0].Words)
	}
	return got, err
}

// lastProvable returns the highest block that a source claims to have a proof for. While only fallback eras commit,
// that is below its tip. This node needs all blocks up to there before it can prove any of them to its own clients.
func (f *follower) lastProvable(ctx context.Context, s *source) (last types.Height) {
	if f.params.EpochBlocks > 0 {
		last = finality.LastProven(f.params, types.Height(s.count.Load()-1))
	}
	if latest, err := s.nodes.Latest(ctx); err == nil {
		last = max(last, types.Height(latest.Height))
	}
	return last
}

// checkFirstHeights reports a stall if the blocks of all working sources start after height next.
func (f *follower) checkFirstHeights(next types.Height) {
	mayHave := func(s *source) bool {
		count := types.Height(s.count.Load())
		atTip := next > 0 && count == next && f.view.progress.Idle() < quietLimit
		return s.first <= next && !s.failing.Load() && (count > next || atTip)
	}
	if firsts := f.describeFirstHeights(next); firsts != "" && !slices.ContainsFunc(f.sources, mayHave) {
		f.reportStall(fmt.Sprintf("no reachable operator has the block at height %d%s: add one that keeps "+
			"everything, or start with an empty data_dir or database, start_from: checkpoint and a later keep.from",
			next, firsts))
	}
}

// describeFirstHeights lists the sources whose blocks start after height h, in parentheses. It is empty if none does.
func (f *follower) describeFirstHeights(h types.Height) string {
	var texts []string
	for _, s := range f.sources {
		if h < s.first {
			texts = append(texts, fmt.Sprintf("%s starts at height %d", s.name, s.first))
		}
	}
	if len(texts) == 0 {
		return ""
	}
	return " (" + strings.Join(texts, ", ") + ")"
}

// write adds entries to the archive.
func (f *follower) write(ctx context.Context, entries []archive.Entry, final *types.Checkpoint) error {
	partial, ok := f.archive.(archive.Partial)
	if !ok || !f.beginning() {
		return f.archive.Append(ctx, entries, final)
	}
	if err := partial.Begin(ctx, f.startTree, entries, final); err != nil {
		return err
	}
	return f.view.loadFirst(ctx)
}

// prune deletes the payloads below height keep, and the blocks too if the configuration asks for that.
func (f *follower) prune(ctx context.Context, keep types.Height) error {
	partial, ok := f.archive.(archive.Partial)
	if !ok || !f.keep.PruneBlocks {
		return f.archive.Prune(ctx, keep)
	}
	if keep <= f.view.FirstHeight() {
		return nil
	}
	f.view.first.Store(uint64(keep))            // Requests must not reach blocks while they are being deleted.
	label, unlabeled := f.archive.Table(ctx, 0) // Pruning deletes it with the stake tables of other old epochs.
	if err := partial.PruneBlocks(ctx, keep); err != nil || unlabeled != nil {
		return err
	}
	return f.archive.PutTable(ctx, 0, label)
}

var _ explorer.PartialHistory = (*view)(nil)

// FirstHeight implements explorer.PartialHistory.
func (v *view) FirstHeight() types.Height { return types.Height(v.first.Load()) }

// loadFirst reads the archive's first height.
func (v *view) loadFirst(ctx context.Context) error {
	partial, ok := v.archive.(archive.Partial)
	if !ok {
		return nil
	}
	first, err := partial.First(ctx)
	if err == nil {
		v.first.Store(uint64(first))
	}
	return err
}

// checkFirst returns an api.BeforeFirstError if the node's chain starts after height h.
func (v *view) checkFirst(h types.Height) error {
	if first := v.FirstHeight(); h < first {
		return &api.BeforeFirstError{Height: h, First: first}
	}
	return nil
}
