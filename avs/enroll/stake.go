package enroll

import (
	"cmp"
	"context"
	"fmt"
	"math/big"

	"github.com/espresso-avs/espresso/internal/eth/position"
)

// Target is the desired stake in one strategy. Both fields are totals rather than increments, so running twice has no
// further effect.
type Target struct {
	// Deposit is the operator's own stake after slashes in the token's smallest unit, or nil to keep it. It can only be
	// increased, because withdrawals are handled by package restaking.
	Deposit *big.Int
	// Magnitude is the fraction of the remaining stake to allocate, where FullMagnitude is 100%, or 0 to keep it. Only
	// a member can change it.
	Magnitude uint64
}

// PlanStake returns the steps that are needed to reach a target, in order.
func (o *Operator) PlanStake(ctx context.Context, t Target) ([]Step, error) {
	return o.Stake(ctx, t, false)
}

// Stake increases or decreases the operator's stake, or only returns the plan if broadcast is false. An increase takes
// effect after the operator's allocation delay. A decrease reduces the voting weight immediately, but the stake
// stays slashable for the deallocation delay.
func (o *Operator) Stake(ctx context.Context, t Target, broadcast bool) ([]Step, error) {
	if t.Magnitude > FullMagnitude {
		return nil, fmt.Errorf("magnitude %d is more than all of the stake (%d)", t.Magnitude, FullMagnitude)
	}
	if t.Deposit != nil && t.Deposit.Sign() < 0 {
		return nil, refused("the deposit is negative")
	}
	choose := (*position.Position).ForAllocation
	if t.Deposit != nil && t.Deposit.Sign() > 0 {
		choose = func(p *position.Position, s position.Scope) []position.Slot { return p.ForDeposit(s, t.Deposit) }
	}
	return o.changeSlot(ctx, broadcast, choose, func(b *stepBuilder, v *chainState, slot position.Slot, first bool) {
		planStake(b, v, o.cfg, slot, t, first)
	})
}

// Allocate raises the operator's allocation to a fraction of the remaining stake, or as far as other operator sets
// leave room. The operator need not be a member. Allocate never lowers the allocation.
func (o *Operator) Allocate(ctx context.Context, magnitude uint64, broadcast bool) ([]Step, error) {
	return o.changeSlot(ctx, broadcast, (*position.Position).ForIncrease,
		func(b *stepBuilder, v *chainState, slot position.Slot, first bool) {
			change := slot.To(min(magnitude, FullMagnitude))
			if change.Lowers() {
				change = slot.Keep()
			}
			planChange(b, v, o.cfg, change, first)
			b.notes = append(b.notes, v.LeftOut(true, change)...)
		})
}

// Deallocate lowers the operator's allocation to a fraction of the remaining stake, which may be 0. It never raises the
// allocation.
func (o *Operator) Deallocate(ctx context.Context, magnitude uint64, broadcast bool) ([]Step, error) {
	return o.changeSlot(ctx, broadcast, (*position.Position).ForDeallocation,
		func(b *stepBuilder, v *chainState, slot position.Slot, _ bool) {
			change := slot.To(min(magnitude, FullMagnitude))
			if !change.Lowers() {
				change = slot.Keep()
			}
			planChange(b, v, o.cfg, change, false)
			b.notes = append(b.notes, v.LeftOut(false, change)...)
		})
}

// changeSlot runs an operation on one allocation. It chooses that allocation only once, because the operation's own
// steps could make another one the first choice.
func (o *Operator) changeSlot(ctx context.Context, broadcast bool,
	choose func(*position.Position, position.Scope) []position.Slot,
	plan func(b *stepBuilder, v *chainState, slot position.Slot, first bool)) ([]Step, error) {
	var chosen *position.Slot
	return o.run(ctx, broadcast, func(b *stepBuilder, v *chainState) {
		if chosen != nil {
			// A strategy that no longer counts leaves the position once its allocation is gone.
			if s := v.Strategy(chosen.Strategy.Address); s != nil {
				plan(b, v, v.Slot(s, chosen.Set), false)
			}
		} else if slots := choose(v.Position, o.cfg.scope()); len(slots) > 0 {
			chosen = &slots[0]
			plan(b, v, *chosen, true)
		} else {
			b.err = errNoStrategy(o.cfg)
		}
	})
}

// planStake adds the steps that bring one strategy to a target. It is a pure function.
func planStake(b *stepBuilder, v *chainState, c Config, slot position.Slot, t Target, first bool) {
	if t.Magnitude > 0 && !v.Sets[slot.Set].Member {
		b.err = refused("%s is not a member of operator set %d: register it first", v.Operator, slot.Set)
		return
	}
	if s := slot.Strategy; t.Deposit != nil && t.Deposit.Sign() > 0 {
		missing := s.Missing(t.Deposit)
		if !slot.Weighs() {
			b.err = checkAllocatable(v, slot.Keep())
		} else if b.err = cmp.Or(checkAccount(v, c), checkDeposit(v, c, s, missing)); b.err == nil {
			planDeposit(b, c, s, missing)
		}
		v = &chainState{Position: v.WithStake(s.Address, missing)}
		slot = v.Slot(v.Strategy(s.Address), slot.Set)
	}
	change := slot.Keep()
	if t.Magnitude > 0 && b.err == nil {
		change = slot.To(t.Magnitude)
		planChange(b, v, c, change, first && len(b.steps) == 0)
		b.notes = append(b.notes, v.LeftOut(true, change)...)
	} else if change.Target == 0 || !v.Sets[slot.Set].Member {
		b.notes = append(b.notes, fmt.Sprintf("the stake in %s has no voting weight until you run `espresso operator "+
			"register --strategy %s`", slot.Strategy.Place(), slot.Strategy.Address))
	}
}

// planChange adds the steps of one change. If mustGain is true, it is an error that other operator sets hold all stake
// that the change asks for.
func planChange(b *stepBuilder, v *chainState, c Config, change position.Change, mustGain bool) {
	weight := v.WeightAfter(v.Sets[1].Member, change)
	tooLittle := change.Lowers() && change.Counts() && v.Sets[0].Member && v.Sets[change.Set].Member &&
		weight < v.Required() && weight < v.WeightAfter(v.Sets[1].Member)
	switch {
	case change.Raises() && !change.Weighs():
		b.err = checkAllocatable(v, change)
	case change.Raises() && !v.Delay.Set:
		b.err = refused("%s has no allocation delay in effect, which EigenLayer requires before an allocation: set it "+
			"with `espresso operator register` or `espresso operator allocation-delay …`", v.Operator)
	case mustGain && !change.Raises() && (change.Capped || change.Strategy.MaxMagnitude == 0):
		b.err = errNothingFree(change.Strategy)
	case tooLittle && c.Set == 0:
		b.err = refused("the stake would have a weight of %s, but the AVS requires %s: keep more, or leave with "+
			"`espresso operator deregister`", position.FormatWeight(weight), position.FormatWeight(v.Required()))
	}
	planAllocations(b, v, c, change)
	if tooLittle && b.err == nil {
		b.steps[len(b.steps)-1].Text += v.EjectionWarning(weight)
	}
}
