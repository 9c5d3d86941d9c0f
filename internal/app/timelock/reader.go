package timelock

import (
	"context"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/contracts/bindings"
)

// PlanReader plans and simulates the deployment of a NamespaceReader for the light client that the network uses now. A
// reader does not follow a takeover, so each takeover needs a new one.
func PlanReader(ctx context.Context, backend deploy.Backend, from common.Address,
	d *deploy.Deployment) ([]deploy.Step, error) {
	light, err := d.CurrentLightClient(&bind.CallOpts{Context: ctx}, backend)
	if err != nil {
		return nil, err
	}
	steps, err := deploy.Standalone(ctx, backend, from, "NamespaceReader", bindings.NamespaceReaderMetaData, light,
		d.EspressoAVS)
	if err != nil {
		return nil, err
	}
	return steps, deploy.Simulate(ctx, backend, from, steps)
}
