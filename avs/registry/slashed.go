package registry

import (
	"context"
	"fmt"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/core/types"
)

// SlashedPart is what an operator has lost of its stake to slashes of any AVS, in the strategy of ours that lost most:
// 0 when it was never slashed, 1 when everything is gone. It takes two requests.
func SlashedPart(
	ctx context.Context, c *chain.Chain, d *deploy.Deployment, operator types.Address, at types.L1Ref,
) (float64, error) {
	manager, err := AllocationManager.NewAllocationManagerCaller(d.AllocationManager, c.At(at))
	if err != nil {
		return 0, err
	}
	set := AllocationManager.OperatorSet{Avs: d.EspressoAVS}
	strategies, err := manager.GetStrategiesInOperatorSet(options(ctx), set)
	if err != nil {
		return 0, fmt.Errorf("read strategies: %w", err)
	}
	left, err := manager.GetMaxMagnitudes0(options(ctx), common.Address(operator), strategies)
	if err != nil {
		return 0, fmt.Errorf("read what slashes have left of the stake: %w", err)
	}
	part := 0.0
	for _, magnitude := range left {
		part = max(part, float64(FullMagnitude-min(magnitude, FullMagnitude))/float64(FullMagnitude))
	}
	return part, nil
}
