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

// TimelockConfig says who may propose changes of EspressoAVS, and how long everybody can see them before they happen.
// Anyone executes them then.
type TimelockConfig struct {
	Proposer common.Address // may also cancel; zero: the signer. Public chains: a multisig
	Delay    time.Duration  // longer than the window; 0: the window and a quarter
}

// creation is the timelock's, without its place. Its delay exceeds the window, so that an operator who disagrees with a
// change has left, and evidence of today has been executed, before it happens.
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
			fmt.Errorf("a timelock of %v is no longer than the window of %d blocks, about %v: owners could act "+
				"before stake can leave; take at least %v",
				t.Delay, blocks, window, (window + window/4).Round(time.Hour))
	}
	if t.Proposer == (common.Address{}) {
		t.Proposer = signer
	}
	// Rounded up to a second. Nobody is admin but the timelock itself, and the zero address as executor means anyone.
	seconds := big.NewInt(int64((t.Delay + time.Second - 1) / time.Second))
	return creation{name: "TimelockController", meta: bindings.TimelockControllerMetaData,
		args: args{seconds, []common.Address{t.Proposer}, []common.Address{{}}, common.Address{}}}, nil
}

// paceBlocks is over how many blocks the chain's pace is measured: a day of Ethereum's.
const paceBlocks = 7_200

// SlashableWindow is for how many blocks stake stays slashable after its operator wants it back, and about how long
// that takes at the chain's present pace.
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

// pace is the mean time between two of the last blocks.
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
