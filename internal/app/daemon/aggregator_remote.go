package daemon

import (
	"context"
	"fmt"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/internal/app/remote"
)

// useSecondChain makes e read from and send to the second chain in cfg instead of Ethereum, which is only needed for
// the network's genesis and stake. It waits until that chain responds, and returns the address of its light client.
func (e *Ethereum) useSecondChain(ctx context.Context, cfg *aggregator.Config) (common.Address, error) {
	address := common.HexToAddress(cfg.Remote.LightClient)
	if err := e.dial(cfg.Remote.RPC); err != nil {
		return address, fmt.Errorf("remote.rpc: %w", err)
	}
	return address, e.awaitContract(ctx, Dependency{"ethereum", "the second chain (remote.rpc)"}, func() error {
		light, err := remote.Open(ctx, e.Client, address)
		if err != nil {
			return fmt.Errorf("remote.light_client: %w", err)
		}
		if err := light.CheckNetwork(e.Deployment); err != nil {
			return InputError{err}
		}
		return nil
	})
}
