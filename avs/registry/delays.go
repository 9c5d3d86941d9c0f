package registry

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deployment"
	"github.com/espresso-avs/espresso/core/types"
)

// DelayKind identifies what an operator is waiting for.
type DelayKind string

// The delays of EigenLayer and of the AVS. Each comment states what happens when the delay ends.
const (
	DelayAllocation    DelayKind = "allocation"       // Newly allocated stake starts to count.
	DelayDeallocation  DelayKind = "deallocation"     // Deallocated stake becomes available.
	DelayWithdrawal    DelayKind = "withdrawal"       // A queued withdrawal can be completed.
	DelayConfiguration DelayKind = "allocation_delay" // A new allocation delay takes effect.
	DelayLeaving       DelayKind = "leaving"          // An operator set that the operator left can no longer slash it.
	DelayEjection      DelayKind = "ejection"         // Anyone can complete the operator's removal from the set.
)

// Delay is a waiting period that applies to an operator.
type Delay struct {
	Kind DelayKind
	Ends uint64 // The first L1 block after the delay.
}

// operatorSets are the IDs of the AVS's operator sets.
var operatorSets = []uint32{0, 1}

// ReadDelays returns an operator's delays at a block, sorted by their end. Withdrawals and ejections are listed until
// they are completed. DelayConfiguration and DelayLeaving have no view function, so they are taken from history, which
// should have been advanced to the same block.
func ReadDelays(ctx context.Context, c *chain.Chain, d *deployment.Deployment, operator types.Address, at types.L1Ref,
	history *History) ([]Delay, error) {
	r, err := open(ctx, c, d, at)
	if err != nil {
		return nil, err
	}
	account := common.Address(operator)
	delays, err := r.allocationDelays(ctx, account, history)
	if err != nil {
		return nil, fmt.Errorf("read allocations: %w", err)
	}
	delays = slices.DeleteFunc(delays, func(d Delay) bool { return d.Ends <= at.Number })
	withdrawals, err := r.withdrawalDelays(ctx, account)
	if err != nil {
		return nil, fmt.Errorf("read withdrawals: %w", err)
	}
	delays = append(delays, withdrawals...)
	ejection, err := r.avs.EjectionOf(options(ctx), account)
	if err != nil {
		return nil, fmt.Errorf("read whether the operator is being ejected: %w", err)
	}
	if ejection.ExecutableAt != 0 {
		delays = append(delays, Delay{DelayEjection, ejection.ExecutableAt})
	}
	slices.SortFunc(delays, func(a, b Delay) int {
		return cmp.Or(cmp.Compare(a.Ends, b.Ends), cmp.Compare(a.Kind, b.Kind))
	})
	return slices.Compact(delays), nil
}

// allocationDelays returns the delays in AllocationManager, including some that have already ended.
func (c *contracts) allocationDelays(ctx context.Context, operator common.Address, h *History) ([]Delay, error) {
	manager, err := AllocationManager.NewAllocationManagerCaller(c.d.AllocationManager, c.view)
	if err != nil {
		return nil, err
	}
	delays := []Delay{{DelayConfiguration, h.delayFrom}}
	if h.leftAt != 0 {
		blocks, err := manager.DEALLOCATIONDELAY(options(ctx))
		if err != nil {
			return nil, err
		}
		delays = append(delays, Delay{DelayLeaving, h.leftAt + uint64(blocks) + 1})
	}
	for _, id := range operatorSets {
		set := AllocationManager.OperatorSet{Avs: c.d.EspressoAVS, Id: id}
		strategies, err := manager.GetAllocatedStrategies(options(ctx), operator, set)
		if err != nil {
			return nil, err
		}
		for _, strategy := range strategies {
			a, err := manager.GetAllocation(options(ctx), operator, set, strategy)
			if err != nil {
				return nil, err
			}
			kind := DelayAllocation
			if a.PendingDiff.Sign() < 0 {
				kind = DelayDeallocation
			}
			delays = append(delays, Delay{kind, uint64(a.EffectBlock)})
		}
	}
	return delays, nil
}

func (c *contracts) withdrawalDelays(ctx context.Context, operator common.Address) ([]Delay, error) {
	manager, err := DelegationManager.NewDelegationManagerCaller(c.d.DelegationManager, c.view)
	if err != nil {
		return nil, err
	}
	queue, err := manager.GetQueuedWithdrawals(options(ctx), operator)
	if err != nil || len(queue.Withdrawals) == 0 {
		return nil, err
	}
	blocks, err := manager.MinWithdrawalDelayBlocks(options(ctx))
	if err != nil {
		return nil, err
	}
	delays := make([]Delay, len(queue.Withdrawals))
	for i, w := range queue.Withdrawals {
		delays[i] = Delay{DelayWithdrawal, uint64(w.StartBlock) + uint64(blocks) + 1}
	}
	return delays, nil
}

// paceBlocks is the number of block intervals that ReadPace measures. It uses the shortest, because the others may
// include missed slots or a stall.
const paceBlocks = 3

// Pace converts L1 block numbers to estimated times.
type Pace struct {
	Block uint64
	Time  time.Time     // The timestamp of Block.
	Each  time.Duration // The interval between blocks.
}

// At estimates the time of a block.
func (p Pace) At(block uint64) time.Time {
	return time.UnixMilli(p.Time.UnixMilli() + (int64(block)-int64(p.Block))*p.Each.Milliseconds())
}

// ReadPace measures the block interval just before the finalized block at.
func ReadPace(ctx context.Context, c *chain.Chain, at types.L1Ref) (Pace, error) {
	child, err := c.Header(ctx, at.Hash)
	if err != nil {
		return Pace{}, err
	}
	pace := Pace{Block: at.Number, Time: time.Unix(int64(child.Time), 0)}
	for i := range min(paceBlocks, at.Number) {
		parent, err := c.Header(ctx, types.Hash(child.ParentHash))
		if err != nil {
			return Pace{}, err
		}
		if took := time.Duration(child.Time-parent.Time) * time.Second; i == 0 || took < pace.Each {
			pace.Each = took
		}
		child = parent
	}
	return pace, nil
}
