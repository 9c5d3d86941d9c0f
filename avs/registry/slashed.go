package registry

import (
	"context"
	"fmt"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deployment"
	"github.com/espresso-avs/espresso/core/types"
)

// SlashedPart returns the fraction of an operator's stake that any AVS has slashed, from 0 to 1. Of all strategies in
// the AVS's operator sets, it uses the one that lost the most. It makes three requests.
func SlashedPart(
	ctx context.Context, c *chain.Chain, d *deployment.Deployment, operator types.Address, at types.L1Ref,
) (float64, error) {
	manager, err := AllocationManager.NewAllocationManagerCaller(d.AllocationManager, c.At(at))
	if err != nil {
		return 0, err
	}
	var strategies []common.Address
	for _, id := range operatorSets {
		set := AllocationManager.OperatorSet{Avs: d.EspressoAVS, Id: id}
		inSet, err := manager.GetStrategiesInOperatorSet(options(ctx), set)
		if err != nil {
			return 0, fmt.Errorf("read the strategies of operator set %d: %w", id, err)
		}
		strategies = append(strategies, inSet...)
	}
	left, err := manager.GetMaxMagnitudes0(options(ctx), common.Address(operator), strategies)
	if err != nil {
		return 0, fmt.Errorf("read the remaining magnitudes: %w", err)
	}
	part := 0.0
	for _, magnitude := range left {
		part = max(part, float64(FullMagnitude-min(magnitude, FullMagnitude))/float64(FullMagnitude))
	}
	return part, nil
}
