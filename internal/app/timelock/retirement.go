package timelock

import (
	"context"
	"fmt"
	"slices"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/internal/eth/position"
)

// strategies returns the strategies of an operator set, including the retired ones.
func (t *Timelock) strategies(opts *bind.CallOpts, set uint32) ([]common.Address, error) {
	manager, err := AllocationManager.NewAllocationManagerCaller(t.deployment.AllocationManager, t.client)
	if err != nil {
		return nil, err
	}
	all, err := manager.GetStrategiesInOperatorSet(opts,
		AllocationManager.OperatorSet{Avs: t.deployment.EspressoAVS, Id: set})
	if err != nil {
		return nil, fmt.Errorf("read the strategies of operator set %d: %w", set, err)
	}
	return all, nil
}

func (t *Timelock) inSet(set uint32, strategy common.Address) condition {
	return func(opts *bind.CallOpts) (bool, error) {
		all, err := t.strategies(opts, set)
		return slices.Contains(all, strategy), err
	}
}

func (t *Timelock) retirementChanges(c Changes) (list []change) {
	if c.RetireStrategy != none {
		retired := func(opts *bind.CallOpts) (bool, error) {
			return position.IsRetired(opts, t.avs, c.Set, c.RetireStrategy)
		}
		list = append(list, t.avsChange(retired, "setRetired", c.Set, c.RetireStrategy, true))
	}
	if c.ReinstateStrategy != none {
		reinstated := func(opts *bind.CallOpts) (bool, error) {
			if in, err := t.inSet(c.Set, c.ReinstateStrategy)(opts); err != nil || !in {
				return false, err
			}
			retired, err := position.IsRetired(opts, t.avs, c.Set, c.ReinstateStrategy)
			return !retired, err
		}
		list = append(list, t.avsChange(reinstated, "setRetired", c.Set, c.ReinstateStrategy, false))
	}
	return list
}

// checkRetirement rejects a strategy that is not in the operator set, because the contract accepts any address.
func (t *Timelock) checkRetirement(ctx context.Context, c Changes) error {
	if len(t.retirementChanges(c)) == 0 {
		return nil
	}
	all, err := t.strategies(&bind.CallOpts{Context: ctx}, c.Set)
	if err != nil {
		return err
	}
	for _, strategy := range []common.Address{c.RetireStrategy, c.ReinstateStrategy} {
		if strategy != none && !slices.Contains(all, strategy) {
			return fmt.Errorf("%s is not a strategy of operator set %d; check the address and --set", strategy, c.Set)
		}
	}
	return t.requireFunction(ctx, c, "setRetired", "cannot retire strategies")
}

// checkStakeRemains rejects changes that remove or retire the last strategy with weight in operator set 0.
func (t *Timelock) checkStakeRemains(ctx context.Context, c Changes) error {
	if c.RemoveStrategy == none && c.RetireStrategy == none || c.Set != 0 || c.AddStrategy != none {
		return nil
	}
	opts := &bind.CallOpts{Context: ctx}
	all, err := t.strategies(opts, 0)
	if err != nil {
		return err
	}
	last := none
	for _, strategy := range all {
		switch retired, err := position.IsRetired(opts, t.avs, 0, strategy); {
		case err != nil:
			return fmt.Errorf("read whether strategy %s is retired: %w", strategy, err)
		case strategy == c.RemoveStrategy || strategy == c.RetireStrategy:
			last = strategy
		case !retired || strategy == c.ReinstateStrategy:
			return nil
		}
	}
	if last == none {
		return nil
	}
	return fmt.Errorf("%s is the last strategy of operator set 0 that has weight, so the set would have no stake "+
		"without it; add another strategy first", last)
}
