package enroll

import (
	"context"
	"fmt"
	"math/big"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/ethereum/go-ethereum/common"
)

// Target is the desired stake of a member in its strategy. Both fields are totals rather than increments, so running
// twice has no further effect.
type Target struct {
	// Deposit is the operator's own deposit in the token's smallest unit, or nil to keep it. It can only be increased,
	// because withdrawals are handled by package restaking.
	Deposit   *big.Int
	Magnitude uint64 // The fraction to allocate, where FullMagnitude is 100%, or 0 to keep it.
}

// PlanStake returns the steps that are needed to reach a target, in order.
func (o *Operator) PlanStake(ctx context.Context, t Target) ([]Step, error) {
	steps, err := o.missingStake(ctx, t)
	if err != nil {
		return nil, err
	}
	return steps, o.simulate(ctx, steps)
}

// Stake increases or decreases a member's stake, or only returns the plan if broadcast is false. An increase takes
// effect after the operator's allocation delay. A decrease reduces the voting weight immediately, but the stake
// stays slashable for the deallocation delay.
func (o *Operator) Stake(ctx context.Context, t Target, broadcast bool) ([]Step, error) {
	if !broadcast {
		return o.PlanStake(ctx, t)
	}
	return o.execute(ctx, func(ctx context.Context) ([]Step, error) { return o.missingStake(ctx, t) })
}

func (o *Operator) missingStake(ctx context.Context, t Target) ([]Step, error) {
	if t.Magnitude > FullMagnitude {
		return nil, fmt.Errorf("magnitude %d is more than all of the stake (%d)", t.Magnitude, FullMagnitude)
	}
	if t.Deposit != nil && t.Deposit.Sign() < 0 {
		return nil, refused("the deposit is negative")
	}
	// Read the state with the target's deposit, because that determines the missing amount.
	c := o.cfg
	c.Deposit = new(big.Int)
	if t.Deposit != nil {
		c.Deposit = t.Deposit
	}
	desired := *o
	desired.cfg = c
	v, err := desired.readState(ctx)
	if err != nil {
		return nil, err
	}
	o.nonce = desired.nonce
	return planChange(v, c, t.Magnitude)
}

// planChange returns the steps that change the stake of an operator that has already joined. It is a pure function.
func planChange(v *chainState, c Config, magnitude uint64) ([]Step, error) {
	if !v.member {
		return nil, refused("%s is not a member of operator set %d: register it first", v.operator, c.Set)
	}
	if err := checkStake(v, c); err != nil {
		return nil, err
	}
	b := new(stepBuilder)
	planStake(b, v, c)
	switch now := plannedMagnitude(v); {
	case magnitude == 0 || magnitude == now:
	case magnitude > now:
		c.Magnitude = magnitude
		if reachableMagnitude(v, magnitude) == now {
			return nil, refused("no stake in strategy %s is left to allocate: it was slashed or is allocated to "+
				"other sets", v.strategy)
		}
		planAllocation(b, v, c)
	default:
		if err := checkMinimumStake(v, c, magnitude); err != nil {
			return nil, err
		}
		planDeallocation(b, v, c, magnitude)
	}
	return b.steps, b.err
}

// Allocate raises the operator's allocation to magnitude, whether or not it is a member. It never lowers the
// allocation.
func (o *Operator) Allocate(ctx context.Context, magnitude uint64, broadcast bool) ([]Step, error) {
	return o.share(ctx, broadcast, func(now uint64) uint64 { return max(now, magnitude) })
}

// Deallocate lowers the operator's allocation to magnitude, which may be 0. It never raises the allocation.
func (o *Operator) Deallocate(ctx context.Context, magnitude uint64, broadcast bool) ([]Step, error) {
	return o.share(ctx, broadcast, func(now uint64) uint64 { return min(now, magnitude) })
}

func (o *Operator) share(ctx context.Context, broadcast bool, target func(now uint64) uint64) ([]Step, error) {
	return o.executeOrSimulate(ctx, broadcast, func(ctx context.Context) ([]Step, error) {
		v, err := o.readState(ctx)
		if err != nil {
			return nil, err
		}
		return planShare(v, o.cfg, target(plannedMagnitude(v)))
	})
}

func planShare(v *chainState, c Config, magnitude uint64) ([]Step, error) {
	now := plannedMagnitude(v)
	switch {
	case magnitude == now:
		return nil, nil
	case v.multiplier == nil && magnitude > now:
		return nil, checkStake(v, c)
	case !v.delaySet && magnitude > now:
		return nil, refused("%s has no allocation delay in effect, which EigenLayer requires before an allocation: "+
			"set it with `espresso operator allocation-delay`", v.operator)
	case magnitude > now && reachableMagnitude(v, magnitude) == now:
		return nil,
			refused("no stake in strategy %s is left to allocate: it was slashed or is allocated to other sets",
				v.strategy)
	}
	b := new(stepBuilder)
	if magnitude < now {
		if v.member {
			if err := checkMinimumStake(v, c, magnitude); err != nil {
				return nil, err
			}
		}
		planDeallocation(b, v, c, magnitude)
		return b.steps, b.err
	}
	staying := *v
	// Pretend that the operator has already joined, so that the plan does not wait for the allocation to take effect.
	staying.member = true
	c.Magnitude = magnitude
	planAllocation(b, &staying, c)
	return b.steps, b.err
}

// checkMinimumStake returns an error if a magnitude would leave a member of operator set 0 below the minimum stake.
func checkMinimumStake(v *chainState, c Config, magnitude uint64) error {
	if v.multiplier == nil {
		return nil // The strategy was removed from the set, so its allocation has no weight.
	}
	if weight := weightAt(v, magnitude); c.Set == 0 && weight < max(v.minimum, 1) {
		return refused(
			"the stake would have a weight of %d gwei, but the AVS requires %d: keep more, or leave with `espresso "+
				"operator deregister`", weight, max(v.minimum, 1))
	}
	return nil
}

func planDeallocation(b *stepBuilder, v *chainState, c Config, magnitude uint64) {
	until := "the deallocated stake is available immediately"
	if v.slashable && v.multiplier != nil {
		until = fmt.Sprintf("the deallocated stake can be slashed for %d more blocks", v.deallocationDelay)
		if v.member {
			until += ", but loses its voting weight immediately" + ejectionWarning(v, c, weightAt(v, magnitude))
		}
	}
	b.waitFor(v.head, v.effectBlock, "until the allocation's earlier change takes effect")
	b.call(Deallocate, c.Deployment.AllocationManager, AllocationManager.AllocationManagerMetaData, "modifyAllocations",
		[]any{v.operator, []AllocationManager.IAllocationManagerTypesAllocateParams{{
			OperatorSet: AllocationManager.OperatorSet{Avs: c.Deployment.EspressoAVS, Id: c.Set},
			Strategies:  []common.Address{v.strategy}, NewMagnitudes: []uint64{magnitude},
		}}}, "reduce the allocation to %s of the stake in strategy %s; %s", percent(magnitude), v.strategy, until)
}
