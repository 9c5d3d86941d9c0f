package enroll

import (
	"context"
	"math/big"
	"slices"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/internal/eth/position"
)

// Departure selects what an operator does when it leaves. All delays that it starts run at the same time.
type Departure struct {
	// Deallocate frees the stake for other AVSs. It skips an allocation that is freed sooner by a later call, which is
	// the case if a change is pending, or if the operator has already left and can still be slashed.
	Deallocate bool
	// WithdrawTokens and WithdrawPod queue the withdrawal of the operator's own tokens and of its native ETH.
	WithdrawTokens, WithdrawPod bool
}

// Deregister leaves both operator sets, or only set 1 if that is the configured set. It keeps the allocations. It does
// nothing if the operator has already left, and only simulates the step if broadcast is false. The stake stays
// slashable until the deallocation delay has passed, so the node's slashing protection database must be kept.
func (o *Operator) Deregister(ctx context.Context, broadcast bool) ([]Step, error) {
	return o.Depart(ctx, Departure{}, broadcast)
}

// Depart is like Deregister, and also releases the stake. An interrupted Depart can be started again.
func (o *Operator) Depart(ctx context.Context, d Departure, broadcast bool) ([]Step, error) {
	sets := []uint32{0, 1}[o.cfg.Set:] // Set 1 requires set 0.
	return o.run(ctx, broadcast, func(b *stepBuilder, v *chainState) {
		if d.Deallocate { // It comes first, so that an interrupted run is still a member when it resumes.
			planAllocations(b, v, o.cfg, releases(v, sets)...)
			o.dropIfForbidden(ctx, b, v)
		}
		planLeaving(b, v, o.cfg, sets)
		planWithdrawal(b, v, o.cfg, slices.DeleteFunc(v.Withdrawable(sets...), func(s *position.Strategy) bool {
			return s.Native() && !d.WithdrawPod || !s.Native() && !d.WithdrawTokens
		}))
	})
}

// releases returns the deallocations that free stake no later than waiting for the end of the slashable window would.
func releases(v *chainState, sets []uint32) (changes []position.Change) {
	for _, slot := range v.Slots(sets...) {
		if slot.Pending == 0 && (v.ReleaseBlock(slot.Set) == 0 || !slot.Counts()) {
			changes = append(changes, slot.To(0))
		}
	}
	return changes
}

// dropIfForbidden removes a deallocation that would revert, so that a member can still leave. An appointee may only
// have the right to leave, and EigenLayer can pause allocations separately.
func (o *Operator) dropIfForbidden(ctx context.Context, b *stepBuilder, v *chainState) {
	if len(b.steps) == 0 {
		return
	}
	call := ethereum.CallMsg{From: o.cfg.Wallet.Address, To: &b.steps[0].To, Data: b.steps[0].Data}
	_, err := o.chain.CallContract(ctx, call, new(big.Int).SetUint64(v.Block))
	if position.Reverted(err) && (v.Sets[o.cfg.Set].Member || v.Sets[1].Member) {
		b.steps = nil
		b.notes = append(b.notes, "warning: the stake stays allocated, because the deallocation would revert: "+
			revert.Explain(err).Error())
	}
}

// planLeaving deregisters from those of the sets in which the operator is a member.
func planLeaving(b *stepBuilder, v *chainState, c Config, sets []uint32) {
	ids := slices.DeleteFunc(slices.Clone(sets), func(id uint32) bool { return !v.Sets[id].Member })
	if len(ids) == 0 {
		return
	}
	warning := ""
	if !slices.Contains(ids, 0) {
		warning = v.EjectionWarning(v.WeightAfter(false))
	}
	b.call(Leave, c.Deployment.AllocationManager, AllocationManager.AllocationManagerMetaData,
		"deregisterFromOperatorSets",
		[]any{AllocationManager.IAllocationManagerTypesDeregisterParams{Operator: v.Operator, Avs: v.AVS,
			OperatorSetIds: ids}},
		"leave operator sets %v; the stake loses its voting weight immediately, but stays slashable for %d more "+
			"blocks, so keep the node's slashing protection database%s", ids, v.DeallocationDelay, warning)
}

// planWithdrawal queues one withdrawal for each strategy, so that ETH which is still on the beacon chain does not hold
// back the tokens.
func planWithdrawal(b *stepBuilder, v *chainState, c Config, strategies []*position.Strategy) {
	if len(strategies) == 0 {
		return
	}
	if c.Wallet.Address != v.Operator {
		b.err = refused("only %s itself can withdraw its stake; admins and appointees cannot", v.Operator)
		return
	}
	var params []DelegationManager.IDelegationManagerTypesQueuedWithdrawalParams
	for _, s := range strategies {
		params = append(params, DelegationManager.IDelegationManagerTypesQueuedWithdrawalParams{
			Strategies:    []common.Address{s.Address},
			DepositShares: []*big.Int{s.DepositShares},
		})
	}
	b.call(queueWithdrawal, c.Deployment.DelegationManager, DelegationManager.DelegationManagerMetaData,
		"queueWithdrawals", []any{params}, "queue a withdrawal of %s, which can be completed after %d blocks",
		v.DescribeOwn(strategies...), v.WithdrawalDelay)
}
