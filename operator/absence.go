package operator

import (
	"context"
	"time"

	"github.com/espresso-avs/espresso/operator/p2p"
)

// holdsTransactions reports whether the node has transactions that it may still propose.
func (n *Node) holdsTransactions() bool {
	pending, _ := n.pool.Size()
	batches, _, _ := n.batches.Size()
	return pending+batches > 0 || n.fairOrder != nil && n.fairOrder.Holds()
}

// watchAbsence records when the node has no peer, until ctx ends or the store fails.
func (n *Node) watchAbsence(ctx context.Context) error {
	return n.indexer.WatchAbsence(ctx, n.deps.Now, n.clockError, func() bool { return n.network.Connected() > 0 },
		func() bool { return !n.isLeafNow() && n.holdsTransactions() }) // A leaf checks its own (package viahubs).
}

// clockError returns how far the node's clock is ahead of its peers' clocks. It returns 0 within the tolerance, because
// the readings are imprecise.
func (n *Node) clockError() time.Duration {
	if offset := n.network.ClockOffset(); offset.Abs() > p2p.ClockTolerance {
		return offset
	}
	return 0
}
