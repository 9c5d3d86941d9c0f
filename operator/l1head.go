package operator

import "context"

// WatchL1Head makes the health check fail while the number of Ethereum's latest block, which head returns, does not
// advance. Call it once, alongside Run. It returns when ctx ends.
func (n *Node) WatchL1Head(ctx context.Context, head func(context.Context) (uint64, error)) {
	n.progress.Health.WatchL1Head(ctx, head)
}
