package operator

import "context"

// holdsTransactions reports whether the node has transactions that it may still propose.
func (n *Node) holdsTransactions() bool {
	pending, _ := n.pool.Size()
	batches, _, _ := n.batches.Size()
	return pending+batches > 0 || n.fairOrder != nil && n.fairOrder.Holds()
}

// watchAbsence records when the node has no peer, until ctx ends or the store fails.
func (n *Node) watchAbsence(ctx context.Context) error {
	return n.indexer.WatchAbsence(ctx, n.deps.Now, func() bool { return n.network.Connected() > 0 },
		n.holdsTransactions)
}
