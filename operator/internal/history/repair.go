package history

import (
	"context"
	"errors"
	"time"

	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/operator/store"
)

// Bounds of the backoff between two attempts to repair payloads that no peer provided.
const (
	firstRepairRetry = time.Second
	maxRepairRetry   = time.Minute
)

// Repair fetches damaged payloads and shares from peers until ctx ends. A failure is retried and reported by the
// health check. It does not stop the node, which can still vote and serve all other blocks.
func (k *Keeper) Repair(ctx context.Context) error {
	delays := backoff.New(firstRepairRetry, maxRepairRetry)
	for {
		var retry <-chan time.Time
		if err := k.repairPayloads(ctx); err != nil && ctx.Err() == nil {
			delay := delays.Next()
			k.cfg.Log.Warn().Err(err).Stringer("retry_in", delay).Msg("failed to repair damaged payloads")
			retry = time.After(delay)
		} else {
			delays.Reset()
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-k.cfg.Disk.RepairNeeded():
		case <-retry:
		}
	}
}

// repairPayloads tries each queued payload once, and returns the last error.
func (k *Keeper) repairPayloads(ctx context.Context) (last error) {
	r, err := k.cfg.Disk.NextRepair(nil)
	for ; r != nil && err == nil && ctx.Err() == nil; r, err = k.cfg.Disk.NextRepair(r) {
		if err := k.repairPayload(ctx, r); err != nil {
			last = err
		}
	}
	return errors.Join(last, err)
}

// repairPayload restores one payload, unless it is past the retention period. An undecided payload is also skipped,
// because the indexer retrieves it if its block is decided later.
func (k *Keeper) repairPayload(ctx context.Context, r *store.Repair) error {
	if r.Block == nil {
		return k.cfg.Disk.FinishRepair(r)
	}
	expired, err := k.cfg.Disk.Expired(r.Block, k.cfg.Retain)
	if err == nil && !expired {
		if k.keepsOnlyShares(r.Block.Slot) { // This also reopens an old epoch.
			err = k.restoreShare(ctx, r.Block)
		} else {
			err = k.cfg.Data.Repair(ctx, r.Block)
		}
	}
	if err != nil {
		return err
	}
	return k.cfg.Disk.FinishRepair(r)
}
