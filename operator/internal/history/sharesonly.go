package history

import (
	"context"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/store"
)

// This file implements storage.shares_only (docs/internals/tiramisu.md, "What an operator keeps").

// maxTrimInterval is the longest time between two deletions of old payloads.
const maxTrimInterval = 10 * time.Second

// recentSince returns the timestamp after which blocks keep their whole payloads.
func (k *Keeper) recentSince() uint64 {
	return uint64(max(0, k.cfg.Now().Add(-k.cfg.RecentPayloads).UnixMilli()))
}

// IsPastRecent reports whether a block is so old that this node keeps only its share of the payload.
func (k *Keeper) IsPastRecent(b *types.Block) bool {
	return k.cfg.SharesOnly && b.Header.TimestampMs <= k.recentSince()
}

// TrimPayloads periodically deletes the whole payloads of old, indexed blocks until ctx ends. A failure is retried, and
// does not stop the node, because it only delays freeing disk space.
func (k *Keeper) TrimPayloads(ctx context.Context) error {
	if !k.cfg.SharesOnly {
		return nil
	}
	for {
		if err := clock.Sleep(ctx, min(maxTrimInterval, k.cfg.RecentPayloads)); err != nil {
			return err
		}
		err := k.cfg.Disk.Trim(ctx, store.TrimPolicy{Height: k.cfg.Progress.IndexedHeight(),
			TimestampMs: k.recentSince(), Reduce: k.reducePayload})
		if err != nil && ctx.Err() == nil {
			k.cfg.Log.Warn().Err(err).Msg("failed to delete old payloads for storage.shares_only, so their disk " +
				"space is not freed yet; retrying")
		}
	}
}

// reducePayload returns what this node must keep of an old payload. It keeps everything if the epoch's stake table is
// not stored, because it then cannot compute its share.
func (k *Keeper) reducePayload(ctx context.Context, e types.Epoch, commitment types.Hash) (store.Keep, error) {
	if _, open := k.cfg.Tables.TableOrStored(e); !open {
		return store.KeepPayload, nil
	}
	return k.cfg.Data.Reduce(ctx, e, commitment)
}
