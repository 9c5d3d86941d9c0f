package devnet

import (
	"context"
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/aggregator"
)

// Intervals and timeouts of the scenarios.
const (
	summaryEvery = time.Second
	pollEvery    = 20 * time.Millisecond
	waitTimeout  = 60 * time.Second // for events that must happen once the chain is running
)

// waitTimeout returns the timeout for events that also depend on the finality of an L1 block.
func (d *Network) waitTimeout() time.Duration {
	return waitTimeout + time.Duration(d.cfg.Finality)*d.cfg.BlockTime
}

// firstBlock waits until every operator has decided a block.
func (d *Network) firstBlock(ctx context.Context) (from chainStart, err error) {
	if from.l1, err = d.l1.Client().BlockNumber(ctx); err != nil {
		return from, err
	}
	for i, node := range d.nodes {
		err := waitUntil(ctx, waitTimeout, func() (bool, error) {
			h, err := node.Height(ctx)
			from.height = max(from.height, h)
			return err == nil && h > 0, nil
		})
		if err != nil {
			return from, fmt.Errorf("operator %d did not decide a block: %w", i, err)
		}
		if i == 0 {
			from.at = time.Now()
			d.events.emit("first_block", map[string]any{"after_operators_ms": from.at.Sub(d.enrolled).Milliseconds()},
				"first block decided")
		}
	}
	return from, nil
}

// firstCheckpoint waits for the first checkpoint on L1, and prints how long each phase of the startup took.
func (d *Network) firstCheckpoint(ctx context.Context, from chainStart) error {
	var stats aggregator.Stats
	if err := waitUntil(ctx, waitTimeout+d.cfg.EveryT, func() (bool, error) {
		return d.probeAggregator(ctx, &stats) == nil && stats.Accepted > 0, nil
	}); err != nil {
		return fmt.Errorf("no checkpoint on L1: %w", err)
	}
	operators, block, checkpoint := d.enrolled.Sub(d.events.began), from.at.Sub(d.events.began),
		time.Since(d.events.began)
	d.events.emit("started", map[string]any{"operators_ms": operators.Milliseconds(), "block_ms": block.Milliseconds(),
		"checkpoint_ms": checkpoint.Milliseconds()},
		"first checkpoint on L1; after the start, operators were registered at %.1f s, the first block came at %.1f "+
			"s, and the checkpoint at %.1f s",
		operators.Seconds(), block.Seconds(), checkpoint.Seconds())
	return nil
}

// waitUntil polls holds until it returns true or an error, or until limit has passed.
func waitUntil(ctx context.Context, limit time.Duration, holds func() (bool, error)) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	ticker := time.NewTicker(pollEvery)
	defer ticker.Stop()
	for {
		ok, err := holds()
		if ok || err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-ticker.C:
		}
	}
}
