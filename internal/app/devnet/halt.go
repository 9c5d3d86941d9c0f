package devnet

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/rollup"
)

// haltScenario shows that the rollup survives an outage of the operators, and then one of the aggregator.
var haltScenario = scenario{
	enabled: func(c *Config) bool { return c.Halt },
	validate: func(c *Config, check func(bool, string)) {
		check(c.Rollup && c.BlockTime >= time.Second,
			"halt: requires --rollup, and an --l1-block-time of at least 1s "+
				"so that Ethereum's clock does not run ahead")
	},
	run: func(d *session, ctx context.Context) error {
		if err := d.runHalt(ctx); err != nil {
			return err
		}
		return d.runAggregatorOutage(ctx)
	},
}

// runHalt kills all operators, executes a rollup transaction through the inbox on Ethereum, and restarts the operators.
func (d *session) runHalt(ctx context.Context) error {
	b, err := d.openBridge(ctx, "rollup")
	if err != nil {
		return err
	}
	defer b.Node.Close()
	if err := d.stopCheckpoints(ctx, b); err != nil {
		return err
	}
	for _, o := range d.operators[:d.cfg.Operators] {
		d.end(d.running[o.name])
	}
	began := time.Now()
	d.events.emit("halted", nil, "all operators are offline; after %d L1 blocks without a checkpoint, the rollup "+
		"continues from its inbox on Ethereum", d.outageBlocks)
	block, err := d.forceTransfer(ctx, b, accountSpare+1)
	if err != nil {
		return fmt.Errorf("force a transaction during the sequencer outage: %w", err)
	}
	forced := time.Since(began)
	for _, o := range d.operators[:d.cfg.Operators] {
		d.running[o.name] = d.launch(ctx, d.group, d.running[o.name].program)
	}
	d.running["aggregator"] = d.launch(ctx, d.group, d.running["aggregator"].program)
	took, err := d.transferOnRollup(ctx, b.Node)
	if err != nil {
		return fmt.Errorf("transfer after the operators restarted: %w", err)
	}
	d.events.emit("outlasted", map[string]any{"forced_ms": forced.Milliseconds(), "block": block,
		"back_ms": took.Milliseconds()},
		"a forced transaction was executed in block %s after %.1f s without any operator; the next transaction was "+
			"sequenced %.1f s after they restarted", block, forced.Seconds(), took.Seconds())
	return nil
}

// runAggregatorOutage stops the aggregator. It checks that the rollup node posts checkpoints instead, before the rollup
// concludes that the sequencer is down.
func (d *session) runAggregatorOutage(ctx context.Context) error {
	b, err := d.openBridge(ctx, "rollup")
	if err != nil {
		return err
	}
	defer b.Node.Close()
	aggregator := d.running["aggregator"]
	d.end(aggregator)
	began, before := time.Now(), b.Status.Checkpoint
	if err := waitUntil(ctx, d.waitTimeout()+d.outageTime(), func() (bool, error) {
		now, err := rollup.OpenBridge(ctx, b.Node, nil)
		if err != nil {
			return false, err
		}
		if now.Status.Silent {
			return false, errors.New("the rollup node detected a sequencer outage")
		}
		return time.Since(began) > d.outageTime() && now.Status.Checkpoint > before, nil
	}); err != nil {
		return fmt.Errorf("the rollup node did not post checkpoints while the aggregator was offline: %w", err)
	}
	d.running["aggregator"] = d.launch(ctx, d.group, aggregator.program)
	d.events.emit("spoken_for", map[string]any{"waited_ms": time.Since(began).Milliseconds()},
		"while the aggregator was offline, the rollup node posted checkpoints, so no block was rolled back")
	return nil
}

// stopCheckpoints stops the aggregator, and waits until the rollup node has every sequencer block that the aggregator
// may have posted.
//
// An outage continues from the last checkpoint, and only the operators can supply the blocks up to it. If they were
// killed while a checkpoint was ahead of the node, it could not derive any block until they return.
func (d *Network) stopCheckpoints(ctx context.Context, b *rollup.Bridge) error {
	d.end(d.running["aggregator"])
	var tip uint64
	for i, operator := range d.stableOperators() {
		height, err := operator.Height(ctx)
		if err != nil {
			return fmt.Errorf("read the height of operator %d: %w", i, err)
		}
		tip = max(tip, uint64(height))
	}
	if err := waitUntil(ctx, d.waitTimeout()+d.outageTime(), func() (bool, error) {
		now, err := rollup.OpenBridge(ctx, b.Node, nil)
		// Check the current checkpoint too: if the wait is long, the rollup node posts checkpoints itself.
		return err == nil && now.Status.Height >= max(tip, now.Status.Checkpoint), err
	}); err != nil {
		return fmt.Errorf("the rollup node did not reach sequencer block %d: %w", tip, err)
	}
	return nil
}
