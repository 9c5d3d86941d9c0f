package operator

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

// repairStore fetches damaged payloads and shares from peers until ctx ends. A failure is retried and reported by the
// health check. It does not stop the node, which can still vote and serve all other blocks.
func (n *Node) repairStore(ctx context.Context) error {
	delays := backoff.New(firstRepairRetry, maxRepairRetry)
	for {
		var retry <-chan time.Time
		if err := n.repairPayloads(ctx); err != nil && ctx.Err() == nil {
			delay := delays.Next()
			n.deps.Log.Warn().Err(err).Stringer("retry_in", delay).Msg("failed to repair damaged payloads")
			retry = time.After(delay)
		} else {
			delays.Reset()
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-n.disk.RepairNeeded():
		case <-retry:
		}
	}
}

// repairPayloads tries each queued payload once, and returns the last error.
func (n *Node) repairPayloads(ctx context.Context) (last error) {
	r, err := n.disk.NextRepair(nil)
	for ; r != nil && err == nil && ctx.Err() == nil; r, err = n.disk.NextRepair(r) {
		if err := n.repairPayload(ctx, r); err != nil {
			last = err
		}
	}
	return errors.Join(last, err)
}

// repairPayload restores one payload, unless it is past the retention period. An undecided payload is also skipped,
// because the indexer retrieves it if its block is decided later.
func (n *Node) repairPayload(ctx context.Context, r *store.Repair) error {
	if r.Block == nil {
		return n.disk.FinishRepair(r)
	}
	expired, err := n.disk.Expired(r.Block, n.retain)
	if err == nil && !expired {
		n.tables.TableOrStored(r.Epoch) // reopens an old epoch
		err = n.data.Repair(ctx, r.Block)
	}
	if err != nil {
		return err
	}
	return n.disk.FinishRepair(r)
}
