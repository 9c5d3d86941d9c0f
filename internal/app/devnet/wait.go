package devnet

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
)

// Intervals and timeouts of the scenarios.
const (
	summaryEvery = time.Second
	pollEvery    = 20 * time.Millisecond
	// chainPollEvery is for events that need a block, and whose checks usually read contracts.
	chainPollEvery = 100 * time.Millisecond

	waitTimeout = 60 * time.Second // for events that must happen once the chain is running

	oldBlockSeconds = 300 // the longest delay of an old block in a strict light client
)

// waitTimeout returns the timeout for events that also depend on the finality of an L1 block.
func (d *Network) waitTimeout() time.Duration {
	blocks := d.cfg.Finality
	if d.cfg.BlockTime < time.Second {
		// Each block adds a second to Ethereum's clock, which therefore runs ahead. The light client then counts every
		// sequencer block as old, and a checkpoint may have to wait.
		blocks += oldBlockSeconds
	}
	return waitTimeout + time.Duration(blocks)*d.cfg.BlockTime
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

// waitOnChain polls holds like waitUntil, for an event that needs the chain's progress. On a machine that is too slow
// for the usual block rate, the timeout restarts whenever the chain has advanced. The wait also ends once the chain has
// advanced by as many blocks as the timeout has views.
func (d *Network) waitOnChain(ctx context.Context, holds func() (bool, error)) error {
	limit := d.waitTimeout()
	return waitForBlocks(ctx, limit, types.Height(limit/d.cfg.Timeout), d.chainHeight, holds)
}

// waitForBlocks polls holds until it returns true or an error, or until height has not grown for a whole
// limit, or has grown by blocks in total.
func waitForBlocks(ctx context.Context, limit time.Duration, blocks types.Height,
	height func(context.Context) types.Height, holds func() (bool, error)) error {
	first := height(ctx)
	for last := first; ; {
		err := pollUntil(ctx, limit, chainPollEvery, holds)
		if !errors.Is(err, context.DeadlineExceeded) || ctx.Err() != nil {
			return err
		}
		now := height(ctx)
		if now <= last || now >= first+blocks {
			return err
		}
		last = now
	}
}

// awaitDecided waits until a node reports the block that contains a transaction.
func (d *Network) awaitDecided(ctx context.Context, node *client.Client,
	tx types.Hash) (*schema.TransactionData, error) {
	var found *schema.TransactionData
	var last error
	if err := d.waitOnChain(ctx, func() (bool, error) {
		found, last = node.Decided(ctx, tx, d.waitTimeout())
		return last == nil, nil
	}); err != nil {
		return nil, cmp.Or(last, err)
	}
	return found, nil
}

// chainHeight returns the height of the first operator that responds, or 0 if none does.
func (d *Network) chainHeight(ctx context.Context) types.Height {
	for _, node := range d.nodes {
		short, cancel := context.WithTimeout(ctx, d.cfg.Timeout)
		height, err := node.Height(short)
		if cancel(); err == nil {
			return height
		}
	}
	return 0
}

// waitUntil polls holds until it returns true or an error, or until limit has passed.
func waitUntil(ctx context.Context, limit time.Duration, holds func() (bool, error)) error {
	return pollUntil(ctx, limit, pollEvery, holds)
}

func pollUntil(ctx context.Context, limit, every time.Duration, holds func() (bool, error)) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	ticker := time.NewTicker(every)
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
