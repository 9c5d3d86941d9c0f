package daemon

import (
	"context"
	"errors"
	"fmt"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/internal/app/remote"
	"github.com/espresso-avs/espresso/internal/clock"
)

// useSecondChain makes e read from and send to the second chain in cfg instead of Ethereum, which is only needed for
// the network's genesis and stake. It waits until that chain responds, and returns the address of its light client.
func (e *Ethereum) useSecondChain(ctx context.Context, cfg *aggregator.Config) (common.Address, error) {
	address := common.HexToAddress(cfg.Remote.LightClient)
	if err := e.dial(cfg.Remote.RPC); err != nil {
		return address, fmt.Errorf("remote.rpc: %w", err)
	}
	for {
		light, err := remote.Open(ctx, e.Client, address)
		switch {
		case err == nil:
			return address, light.CheckNetwork(e.Deployment)
		case errors.Is(err, bind.ErrNoCode), poster.Reverts(err):
			return address, fmt.Errorf("remote.light_client: %w", err)
		}
		e.Log.Warn().Err(err).Msg("failed to read from the second chain; check remote.rpc")
		if err := clock.Sleep(ctx, startRetry); err != nil {
			return address, err
		}
	}
}
