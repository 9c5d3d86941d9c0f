package deploy

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"time"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/contracts/bindings"
)

// TimelockConfig configures the timelock that owns EspressoAVS. It sets the account that can propose changes, and how
// long a change is public before anyone can execute it.
type TimelockConfig struct {
	Proposer common.Address // Can propose and cancel. The default is the signer. Use a multisig in production.
	Delay    time.Duration  // Must exceed the slashable window. The default is 1.25 times the window.
}

// creation describes the timelock contract to create, without its address. The delay must exceed the slashable window.
// That lets an operator that objects to a change leave first, and lets existing evidence be executed under the old
// rules.
func (t TimelockConfig) creation(ctx context.Context, backend Backend, core CoreAddresses,
	signer common.Address) (creation, error) {
	blocks, window, err := SlashableWindow(ctx, backend, core)
	if err != nil {
		return creation{}, err
	}
	if t.Delay == 0 {
		t.Delay = window + window/4
	}
	if t.Delay <= window {
		return creation{},
			fmt.Errorf("the timelock delay of %v must exceed the slashable window of %d blocks (about %v), or the "+
				"owner could make changes before operators can leave: use at least %v",
				t.Delay, blocks, window, (window + window/4).Round(time.Hour))
	}
	if t.Proposer == (common.Address{}) {
		t.Proposer = signer
	}
	// The delay is rounded up to a second. The timelock is its own admin, and a zero executor allows anyone to execute.
	seconds := big.NewInt(int64((t.Delay + time.Second - 1) / time.Second))
	return creation{name: "TimelockController", meta: bindings.TimelockControllerMetaData,
		args: args{seconds, []common.Address{t.Proposer}, []common.Address{{}}, common.Address{}}}, nil
}

// paceBlocks is the number of blocks over which the block time is measured, which is one day on Ethereum.
const paceBlocks = 7_200

// SlashableWindow returns the number of blocks for which stake stays slashable after it is deallocated or withdrawn,
// and the approximate duration at the chain's current block time.
func SlashableWindow(ctx context.Context, backend Backend,
	core CoreAddresses) (blocks uint64, lasts time.Duration, err error) {
	allocation, err := AllocationManager.NewAllocationManagerCaller(core.AllocationManager, backend)
	if err != nil {
		return 0, 0, err
	}
	delegation, err := DelegationManager.NewDelegationManagerCaller(core.DelegationManager, backend)
	if err != nil {
		return 0, 0, err
	}
	opts := &bind.CallOpts{Context: ctx}
	deallocation, err := allocation.DEALLOCATIONDELAY(opts)
	if err != nil {
		return 0, 0, fmt.Errorf("read AllocationManager.DEALLOCATION_DELAY (is EigenLayer on this chain?): %w", err)
	}
	withdrawal, err := delegation.MinWithdrawalDelayBlocks(opts)
	if err != nil {
		return 0, 0, fmt.Errorf("read DelegationManager.minWithdrawalDelayBlocks: %w", err)
	}
	pace, err := pace(ctx, backend)
	blocks = uint64(min(deallocation, withdrawal))
	return blocks, time.Duration(blocks) * pace, err
}

// pace returns the mean block time of recent blocks.
func pace(ctx context.Context, backend Backend) (time.Duration, error) {
	head, err := backend.HeaderByNumber(ctx, nil)
	if err != nil {
		return 0, fmt.Errorf("read the head block: %w", err)
	}
	// The genesis block is left out, because its timestamp is arbitrary. It is 0 on a geth development chain.
	if head.Number.Uint64() < 2 {
		return 0, errors.New("the chain has fewer than 2 blocks, so its block time is unknown")
	}
	n := min(head.Number.Uint64()-1, paceBlocks)
	old, err := backend.HeaderByNumber(ctx, new(big.Int).Sub(head.Number, new(big.Int).SetUint64(n)))
	if err != nil {
		return 0, fmt.Errorf("read a block of a day ago: %w", err)
	}
	return time.Duration(head.Time-old.Time) * time.Second / time.Duration(n), nil
}
