package restaking

import "github.com/ethereum/go-ethereum/common"

// Allocation is the fraction of an operator's stake in one strategy that one operator set can slash.
type Allocation struct {
	AVS         common.Address `json:"avs"`
	OperatorSet uint32         `json:"operator_set"`
	Strategy    common.Address `json:"strategy"`
	Magnitude   Amount         `json:"magnitude"`         // 1e18 is 100%.
	Pending     Amount         `json:"pending_magnitude"` // The pending change to Magnitude.
	EffectBlock uint64         `json:"effect_block,omitempty"`
}

// Allocations returns the operator's allocations in the given strategies, to the operator sets of all AVSs.
func (a *Account) Allocations(strategies []common.Address) ([]Allocation, error) {
	reader, err := a.reader()
	if err != nil {
		return nil, err
	}
	out := []Allocation{}
	for _, strategy := range strategies {
		all, err := reader.GetAllocationInfo(a.At.Context, a.Operator, strategy)
		if err != nil {
			return nil, readError("AllocationManager.getStrategyAllocations", err)
		}
		for _, one := range all {
			out = append(out, Allocation{AVS: one.AvsAddress, OperatorSet: one.OperatorSetId, Strategy: strategy,
				Magnitude: Amount{one.CurrentMagnitude}, Pending: Amount{one.PendingDiff},
				EffectBlock: uint64(one.EffectBlock)})
		}
	}
	return out, nil
}
