package devnet

import (
	"context"
	"fmt"

	"github.com/espresso-avs/espresso/rollup"
)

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
