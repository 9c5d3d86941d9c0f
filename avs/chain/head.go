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
	got, err := c.latestOfEach(ctx)
	if err != nil {
		return types.L1Ref{}, err
	}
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

// HeadNumber returns the highest block number that a quorum of endpoints has reached. Unlike Head, it does not compare
// their blocks, and needs only one request per endpoint. It returns ErrConflict while Finalized does, because the
// number would then belong to another chain.
func (c *Chain) HeadNumber(ctx context.Context) (uint64, error) {
	if c.conflict.Load() {
		return 0, ErrConflict
	}
	got, err := c.latestOfEach(ctx)
	if err != nil {
		return 0, err
	}
	return got[c.cfg.Quorum-1].ref.Number, nil
}

// latestOfEach returns the latest blocks of at least a quorum of endpoints, highest first.
func (c *Chain) latestOfEach(ctx context.Context) ([]blockResponse, error) {
	all := c.queryEach(ctx, c.dueEndpoints(), func(ctx context.Context, e *endpoint) (types.L1Ref, error) {
		return e.header(ctx, c.cfg.ChainID, rpc.LatestBlockNumber)
	})
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	got := c.keepGood(all)
	if len(got) < c.cfg.Quorum {
		return nil, c.unavailableBecause(all, len(got))
	}
	slices.SortFunc(got, func(a, b blockResponse) int { return compareNumbers(b.ref.Number, a.ref.Number) })
	return got, nil
}

// Number returns the block with the given number on which a quorum of endpoints agrees. The block should be finalized.
func (c *Chain) Number(ctx context.Context, number uint64) (types.L1Ref, error) {
	return c.hashAt(ctx, c.dueEndpoints(), number)
}
