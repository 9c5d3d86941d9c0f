package operator

import (
	"context"
	"time"

	"github.com/espresso-avs/espresso/operator/p2p"
)

// holdsTransactions reports whether the node has transactions that it may still propose.
func (n *Node) holdsTransactions() bool {
	pending, _ := n.pool.Size()
	return pending > 0 || n.holdsShared() || n.fairOrder != nil && n.fairOrder.Holds()
}

// holdsShared implements indexer.Indexer.HoldsShared. Transactions move from the batches to the pool, so it checks them
// in that order.
func (n *Node) holdsShared() bool { return n.batches.Holds() || n.pool.HoldsShared() }

// watchAbsence records when the node has no peer, until ctx ends or the store fails.
func (n *Node) watchAbsence(ctx context.Context) error {
	holds := func() bool { // A leaf checks the transactions that it has accepted as a leaf (package viahubs).
		return n.holdsShared() || !n.isLeafNow() && n.holdsTransactions()
	}
	isConnected := func() bool { return n.network.Connected() > 0 }
	return n.indexer.WatchAbsence(ctx, n.deps.Now, n.clockError, isConnected, holds)
}

// clockError returns how far the node's clock is ahead of its peers' clocks. It returns 0 within the tolerance, because
// the readings are imprecise.
func (n *Node) clockError() time.Duration {
	if offset := n.network.ClockOffset(); offset.Abs() > p2p.ClockTolerance {
		return offset
	}
	return 0
}
