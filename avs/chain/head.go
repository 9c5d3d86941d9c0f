package chain

import (
	"context"
	"slices"

	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/core/types"
)

// Head returns the latest block that a quorum of endpoints has. A reorg can remove that block, so use it only for
// display and never for decisions.
func (c *Chain) Head(ctx context.Context) (types.L1Ref, error) {
	all := c.queryEach(ctx, c.dueEndpoints(), func(ctx context.Context, e *endpoint) (types.L1Ref, error) {
		return e.header(ctx, c.cfg.ChainID, rpc.LatestBlockNumber)
	})
	if err := ctx.Err(); err != nil {
		return types.L1Ref{}, err
	}
	got := c.keepGood(all)
	if len(got) < c.cfg.Quorum {
		return types.L1Ref{}, c.unavailableBecause(all, len(got))
	}
	slices.SortFunc(got, func(a, b blockResponse) int { return compareNumbers(b.ref.Number, a.ref.Number) })
	common := got[c.cfg.Quorum-1].ref
	if c.cfg.Quorum == 1 {
		return common, nil
	}
	var have []*endpoint
	for _, o := range got {
		if o.ref.Number >= common.Number {
			have = append(have, o.from)
		}
	}
	return c.hashAt(ctx, have, common.Number)
}

// Number returns the block with the given number on which a quorum of endpoints agrees. The block should be finalized.
func (c *Chain) Number(ctx context.Context, number uint64) (types.L1Ref, error) {
	return c.hashAt(ctx, c.dueEndpoints(), number)
}
