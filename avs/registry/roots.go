package registry

import (
	"context"
	"fmt"
	"slices"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
)

// StateRoot is the state root of a rollup block that the rollup's contract has accepted.
type StateRoot struct {
	Block uint64      `json:"block"`
	Root  common.Hash `json:"root"` // Zero if the contract has accepted no root.
	// ExitsFrom is the L1 block from which the operators that reported the root can no longer retract it.
	ExitsFrom uint64 `json:"exits_from"`
}

// StateRootOf returns the accepted state root of a rollup block, as of a finalized L1 block. It works with the
// contracts Rollup and RollupBridge.
func StateRootOf(ctx context.Context, c *chain.Chain, contract common.Address, block uint64,
	at types.L1Ref) (StateRoot, error) {
	caller, err := bindings.NewRollupCaller(contract, c.At(at))
	if err != nil {
		return StateRoot{}, err
	}
	root, err := caller.Roots(options(ctx), block)
	if err != nil {
		return StateRoot{}, fmt.Errorf("read the state root of block %d from %s: %w", block, contract, err)
	}
	return StateRoot{Block: block, Root: root.StateRoot, ExitsFrom: root.ExitsFrom.Uint64()}, nil
}

// RecentStateRoot returns the highest of the most recently accepted state roots, as of a finalized L1 block. It
// searches the logs backward to the L1 block from, and verifies the result against the contract's state. The result is
// zero if there is no root.
func RecentStateRoot(ctx context.Context, c *chain.Chain, contract common.Address, from uint64,
	at types.L1Ref) (StateRoot, error) {
	id, err := eventID(bindings.RollupMetaData, "RootAccepted")
	if err != nil {
		return StateRoot{}, err
	}
	// The range starts small, so that a recent root is found on a provider that has no old logs.
	for end, size := at.Number+1, uint64(16); end > from; size = min(2*size, logRange) {
		first := end - min(size, end-from)
		events, err := logs(ctx, c, contract, first, end-1, id)
		if err != nil {
			return StateRoot{}, fmt.Errorf("read the accepted state roots of %s: %w", contract, err)
		}
		var blocks []uint64
		for _, event := range events {
			if len(event.Topics) > 1 {
				blocks = append(blocks, event.Topics[1].Big().Uint64())
			}
		}
		slices.Sort(blocks)
		for _, block := range slices.Backward(blocks) {
			if root, err := StateRootOf(ctx, c, contract, block, at); err != nil || root.Root != (common.Hash{}) {
				return root, err
			}
		}
		end = first
	}
	return StateRoot{}, nil
}
