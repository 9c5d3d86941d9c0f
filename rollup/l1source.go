package rollup

import (
	"context"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// l1Source provides the data that a rollup needs from finalized L1 blocks.
type l1Source interface {
	// checkpoints returns the sequencer checkpoints in a range of L1 blocks. It returns an error unless it has verified
	// that none is missing.
	checkpoints(ctx context.Context, from registry.CheckpointCursor,
		to types.L1Ref) ([]registry.Checkpoint, registry.CheckpointCursor, error)
	// entries returns a contract's deposits and forced transactions. It may omit some, which the caller detects by
	// comparing with inboxHash.
	entries(ctx context.Context, contract common.Address, from uint64, to types.L1Ref) ([]registry.Entry, error)
	inboxHash(ctx context.Context, contract common.Address, at types.L1Ref) (common.Hash, error)
	block(ctx context.Context, number uint64) (derive.L1Block, error)
	seconds(ctx context.Context, block types.L1Ref) (uint64, error)
}

// rpcSource is the l1Source that uses Ethereum's JSON-RPC.
type rpcSource struct {
	chain      *chain.Chain
	deployment *deploy.Deployment
}

func (s rpcSource) checkpoints(ctx context.Context, from registry.CheckpointCursor,
	to types.L1Ref) ([]registry.Checkpoint, registry.CheckpointCursor, error) {
	return registry.CheckpointsAfter(ctx, s.chain, s.deployment, from, to)
}

func (s rpcSource) entries(ctx context.Context, contract common.Address, from uint64,
	to types.L1Ref) ([]registry.Entry, error) {
	return registry.Entries(ctx, s.chain, contract, from, to)
}

func (s rpcSource) inboxHash(ctx context.Context, contract common.Address, at types.L1Ref) (common.Hash, error) {
	return registry.EntriesHash(ctx, s.chain, contract, at)
}

func (s rpcSource) block(ctx context.Context, number uint64) (derive.L1Block, error) {
	ref, err := s.chain.Number(ctx, number)
	if err != nil {
		return derive.L1Block{}, err
	}
	seconds, err := s.seconds(ctx, ref)
	return derive.L1Block{Number: number, Hash: common.Hash(ref.Hash), Seconds: seconds}, err
}

func (s rpcSource) seconds(ctx context.Context, block types.L1Ref) (uint64, error) {
	header, err := s.chain.Header(ctx, block.Hash)
	if err != nil {
		return 0, err
	}
	return header.Time, nil
}
