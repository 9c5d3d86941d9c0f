package node

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/internal/failover"
	"github.com/espresso-avs/espresso/node/archive"
	"github.com/espresso-avs/espresso/operator/store"
)

// repairTimeout limits one attempt to fetch a payload from one source, because new blocks wait meanwhile.
const repairTimeout = time.Minute

// repairer is the follower's position in the list of damaged payloads.
type repairer struct {
	disk         *archive.Disk // nil if the archive is not on disk
	previous     *store.Repair // the last payload that was tried in this pass over the list
	failure      error         // the last failure in this pass over the list
	failedRounds int           // consecutive passes over the list that had a failure
	retryAt      time.Time
}

// repairNext tries to repair one damaged payload, and reports whether there was one. It runs between two batches of
// blocks, so that the follower remains the only writer of payloads.
func (f *follower) repairNext(ctx context.Context) bool {
	r := &f.repairs
	if r.disk == nil || f.now().Before(r.retryAt) {
		return false
	}
	next, err := r.disk.NextRepair(r.previous)
	if r.previous = next; next != nil && err == nil {
		err = f.repair(ctx, next)
	}
	if err != nil {
		r.failure = err
	}
	switch {
	case next != nil:
		return true
	case r.failure == nil:
		r.failedRounds = 0
	default:
		delay := backoff.Delay(firstBackoff, maxBackoff, r.failedRounds)
		r.failedRounds++
		f.log.Warn().Err(r.failure).Stringer("retry_in", delay).Msg("failed to repair damaged payloads")
		r.failure, r.retryAt = nil, f.now().Add(delay)
	}
	return false
}

// repair fetches a payload from the first source that has it. If all sources have pruned it, the payload stays queued
// and the health check keeps failing, unless keep.gaps allows the node to give it up.
func (f *follower) repair(ctx context.Context, r *store.Repair) error {
	if r.Block == nil || !f.keep.wants(r.Block, f.view.next()-1) {
		return f.repairs.disk.Repair(r, nil)
	}
	var failures []error
	entry, err := failover.First(ctx, f.view.sources, func(ctx context.Context, s *source) (*archive.Entry, error) {
		entry, err := f.refetch(ctx, s, r.Block)
		if err != nil {
			failures = append(failures, err)
		} else if entry.Data == nil {
			err = archive.ErrNotKept
		}
		return entry, err
	})
	if err == nil {
		defer f.view.inventory.changes.Add(1)
		return f.repairs.disk.Repair(r, entry)
	}
	if ctx.Err() != nil { // Some sources may not have been tried.
		return ctx.Err()
	}
	height := r.Block.Height
	if err := f.view.inventory.noteLost(ctx, gap{From: height, Until: height + 1, Payloads: true}); err != nil {
		return err
	}
	switch {
	case len(failures) > 0:
		return fmt.Errorf("fetch the payload at height %d: %w", height, errors.Join(failures...))
	case !f.keep.Gaps:
		return fmt.Errorf("all operators have pruned the payload at height %d; add one that keeps everything, or set "+
			"keep.gaps to continue without it", height)
	}
	f.log.Warn().Uint64("height", uint64(height)).Msg("dropping a damaged payload that all operators have pruned")
	return f.repairs.disk.Repair(r, nil)
}

// refetch requests and verifies a block's data. The entry has no data if the source has pruned it.
func (f *follower) refetch(ctx context.Context, s *source, b *types.Block) (*archive.Entry, error) {
	if s.count.Load() <= uint64(b.Height) {
		return nil, fmt.Errorf("%s is unreachable or behind", s.name)
	}
	soundness, err := f.archive.Soundness(ctx, b.Slot.Epoch, b.Header.Payload)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, repairTimeout)
	defer cancel()
	entries := []archive.Entry{{Block: b, Soundness: soundness}}
	return &entries[0], f.fetchFrom(ctx, s, entries)
}
