package node

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/node/archive"
	"github.com/espresso-avs/espresso/operator/api"
)

// backfillDealings stores the dealings that the archive lacks, until ctx ends. It checks every stored epoch once after
// a start, so it also finds the gaps of earlier runs.
func (f *follower) backfillDealings(ctx context.Context) {
	if f.view.Await(ctx, 0) != nil {
		return
	}
	var missing []types.Epoch
	var retryAt time.Time
	next, retry := max(2, f.params.EpochOf(f.view.FirstHeight())), backoff.New(pollInterval/10, maxBackoff)
	for {
		for _, last, _ := f.view.state(); next <= last.Slot.Epoch; next++ {
			missing = append(missing, next)
		}
		if !time.Now().Before(retryAt) {
			if missing = f.fillDealings(ctx, missing); len(missing) == 0 {
				retry.Reset()
			} else {
				retryAt = time.Now().Add(retry.Next())
			}
		}
		if clock.Sleep(ctx, pollInterval/4) != nil {
			return
		}
	}
}

// maxDealingFailures is the number of failures after which a pass over the missing dealings ends.
const maxDealingFailures = 16

// fillDealings tries to complete the epochs, the last one first, and returns those that remain. The epochs that failed
// are tried last in the next pass.
func (f *follower) fillDealings(ctx context.Context, epochs []types.Epoch) (remaining []types.Epoch) {
	var problem *string
	for ; len(epochs) > 0 && len(remaining) < maxDealingFailures; epochs = epochs[:len(epochs)-1] {
		e := epochs[len(epochs)-1]
		err := f.fillDealing(ctx, e)
		if err == nil {
			continue
		}
		if remaining = append(remaining, e); len(remaining) == 1 && ctx.Err() == nil {
			f.log.Warn().Err(err).Uint64("epoch", uint64(e)).Msg("failed to store an epoch's encryption key; retrying")
		}
		if !f.keep.Gaps && !errors.Is(err, errNoDealing) && !errors.Is(err, archive.ErrUnavailable) {
			problem = new(fmt.Sprintf("the encryption key of epoch %d is missing: add an operator that keeps "+
				"everything, or set keep.gaps to continue without it", e))
		}
	}
	if problem != nil || len(epochs) == 0 {
		f.view.dealings.problem.Store(problem)
	}
	return append(remaining, epochs...)
}

// fillDealing downloads and stores an epoch's dealing, unless it is stored, does not exist or is no longer retained.
func (f *follower) fillDealing(ctx context.Context, e types.Epoch) error {
	stored, err := readEpoch(ctx, f.archive, e)
	if errors.Is(err, archive.ErrNotFound) {
		return nil
	}
	if err != nil || len(stored.Dealing) > 0 {
		return err
	}
	hash, _, err := f.view.dealings.index.Find(ctx, e)
	if errors.Is(err, api.ErrPruned) {
		return nil
	}
	if err != nil || hash.IsZero() {
		return err
	}
	stored.Dealing, err = f.view.dealings.download(ctx, e, hash)
	if err != nil || len(stored.Dealing) > maxStoredDealing {
		return err
	}
	return writeEpoch(ctx, f.archive, e, stored)
}
