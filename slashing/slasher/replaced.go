package slasher

import (
	"context"
	"errors"
	"fmt"
	"math/big"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
)

// When the timelock replaces the slasher contract, the new contract inherits the record of who was slashed. Proofs,
// commitments and rewards stay in the contract that received them. The service therefore proves open cases again on the
// new contract, and collects the rewards for earlier slashes from the previous one.

const (
	operatorSets   = 2
	pausedSlashing = 1 // The index of the flag with which AllocationManager pauses slashing.
)

// slashers returns the address of the slasher contract, followed by that of the previous one if there is one.
func (c Contracts) slashers() []common.Address {
	if c.Previous == (common.Address{}) {
		return []common.Address{c.Slasher}
	}
	return []common.Address{c.Slasher, c.Previous}
}

// scoped returns a hash that identifies id in the current slasher contract. A job that the previous contract has
// confirmed then does not count as done.
func (c Contracts) scoped(id types.Hash) types.Hash {
	if c.Previous == (common.Address{}) {
		return id
	}
	return types.Keccak(id[:], c.Slasher[:])
}

// requireInCharge returns an error unless EigenLayer accepts slashes from this service's contract at an L1 block. If it
// does not, the contract slashes nothing, which must not be mistaken for offenders that have nothing to slash.
func (s *Slasher) requireInCharge(ctx context.Context, at *big.Int) error {
	ctx, cancel := context.WithTimeout(ctx, s.set.Timeout)
	defer cancel()
	manager, err := AllocationManager.NewAllocationManagerCaller(s.d.Contracts.AllocationManager, s.d.L1)
	if err != nil {
		return err
	}
	for id := range uint32(operatorSets) {
		current, err := manager.GetSlasher(&bind.CallOpts{Context: ctx, BlockNumber: at},
			AllocationManager.OperatorSet{Avs: common.Address(s.d.Domain.AVS), Id: id})
		if err != nil {
			return fmt.Errorf("read the address of the slasher contract from EigenLayer: %w", err)
		}
		if current != s.d.Contracts.Slasher && (id == 0 || current != common.Address{}) {
			return fmt.Errorf("the slasher contract of operator set %d is %s, but this service uses %s", id, current,
				s.d.Contracts.Slasher)
		}
	}
	paused, err := manager.Paused(&bind.CallOpts{Context: ctx, BlockNumber: at}, pausedSlashing)
	if err != nil {
		return fmt.Errorf("check whether EigenLayer is paused: %w", err)
	}
	if paused {
		return errors.New("slashing is paused in EigenLayer")
	}
	return nil
}

// isReplacementPending reports whether a new slasher contract waits for EigenLayer's delay, or the light client that
// was deployed with this contract has yet to take over. It returns an error if this contract was already replaced.
func (s *Slasher) isReplacementPending(ctx context.Context) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, s.set.Timeout)
	defer cancel()
	opts := &bind.CallOpts{Context: ctx}
	manager, err := AllocationManager.NewAllocationManagerCaller(s.d.Contracts.AllocationManager, s.d.L1)
	if err != nil {
		return false, err
	}
	pending, pendingErr := manager.GetPendingSlasher(opts,
		AllocationManager.OperatorSet{Avs: common.Address(s.d.Domain.AVS)})
	own, ownErr := s.contract.call.LIGHTCLIENT(opts)
	if err := errors.Join(pendingErr, ownErr, s.requireInCharge(ctx, nil)); err != nil {
		return false, fmt.Errorf("check for a pending replacement: %w", err)
	}
	if waits := pending.PendingSlasher != (common.Address{}); waits || own == s.d.Contracts.LightClient {
		return waits, nil
	}
	light, err := bindings.NewLightClientCaller(own, s.d.L1)
	if err != nil {
		return false, err
	}
	first, err := light.HistoryEntry(opts, new(big.Int))
	if err != nil {
		return false, fmt.Errorf("check for a pending replacement: %w", err)
	}
	return types.Hash(first).IsZero(), nil
}
