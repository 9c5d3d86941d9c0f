package aggregator

import (
	"context"
	"time"

	"github.com/espresso-avs/espresso/core/types"
)

// Any checkpoint restarts the posting interval, and also that of a fund of version 0.3.0. An account that posts an old
// block in every interval could therefore keep the light client behind. This file detects that.

const (
	// behindIntervals is the number of intervals after which a checkpoint is posted even if it is not reimbursed.
	behindIntervals = 3
	// minBehind prevents the usual delay of a transaction from counting as being behind if the interval is short.
	minBehind = 5 * time.Minute
)

func blockTime(b *types.Words) time.Time { return time.UnixMilli(int64(b.Header.TimestampMs)) }

// lagIfBehind returns the age of the light client's block if that is several intervals, and 0 otherwise. It never
// compares a sequencer timestamp with an L1 timestamp, because those clocks can differ.
func (a *Aggregator) lagIfBehind(ctx context.Context, l1 *l1State) time.Duration {
	if a.best == nil || a.best.Parent.Height <= l1.height {
		return 0
	}
	interval := a.set.Policy.Time
	if a.waitsForFund(l1) {
		interval = max(interval, time.Duration(l1.fund.Terms.Interval)*time.Second)
	}
	if idle := l1.now.Sub(l1.updatedAt); idle/behindIntervals >= interval {
		return idle
	}
	if waited := l1.now.Sub(a.bestSince); waited >= minBehind && waited/behindIntervals >= interval {
		return waited // The chain has halted, so its last block may be only slightly newer than the light client's.
	}
	if a.onChain == nil || a.onChain.Hash() != l1.block {
		ctx, cancel := context.WithTimeout(ctx, a.set.Timeout)
		defer cancel()
		var err error
		if a.onChain, err = fetchHeader(ctx, a.sources, l1.height, l1.block); err != nil {
			a.d.Log.Debug().Err(err).Msg("failed to get the header of the light client's latest block")
			return 0
		}
	}
	if lag := blockTime(&a.best.Parent).Sub(blockTime(a.onChain)); lag >= minBehind && lag/behindIntervals >= interval {
		return lag
	}
	return 0
}
