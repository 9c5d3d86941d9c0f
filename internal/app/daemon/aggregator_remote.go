package daemon

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/internal/app/remote"
)

// useSecondChain makes e read from and send to the second chain in cfg instead of Ethereum, which is only needed for
// the network's genesis and stake. It waits until that chain responds, and returns the address of its light client.
func (e *Ethereum) useSecondChain(ctx context.Context, cfg *aggregator.Config) (common.Address, error) {
	address := common.HexToAddress(cfg.Remote.LightClient)
	id, err := Await(ctx, e.Log, Dependency{"ethereum", "the second chain (remote.rpc)"}, func() (uint64, error) {
		return findChain(cfg.Remote.RPC, func(url string) (uint64, error) { return e.secondChainID(ctx, url, address) })
	})
	if err != nil {
		return address, err
	}
	return address, e.dialChain(cfg.Remote.RPC, id)
}

// findChain returns the chain ID of the first endpoint that identify accepts. No ID is configured for the second chain,
// so the input only counts as wrong if every endpoint contradicts it.
func findChain(urls []string, identify func(url string) (uint64, error)) (uint64, error) {
	var rejected, failed error
	for _, url := range urls {
		switch id, err := identify(url); {
		case err == nil:
			return id, nil
		case needsUser(err):
			rejected = errors.Join(rejected, err)
		default:
			failed = errors.Join(failed, err)
		}
	}
	return 0, cmp.Or(failed, rejected)
}

// secondChainID returns the ID of an endpoint's chain, if that chain has this network's light client at address.
func (e *Ethereum) secondChainID(ctx context.Context, url string, address common.Address) (uint64, error) {
	one := &Ethereum{Log: e.Log}
	defer one.Close()
	if err := one.dial([]string{url}); err != nil {
		return 0, InputError{fmt.Errorf("remote.rpc: %w", err)}
	}
	id, err := one.Client.ChainID(ctx)
	if err != nil {
		return 0, err
	}
	return id.Uint64(), one.checkInput(ctx, 0, func() error {
		light, err := remote.Open(ctx, one.Client, address)
		if err != nil {
			return fmt.Errorf("remote.light_client: %w", err)
		}
		if err := light.CheckNetwork(e.Deployment); err != nil {
			return InputError{err}
		}
		// Other errors are ignored, because the aggregator works with an endpoint that rejects this kind of call.
		if err := remote.CheckChain(ctx, one.Client); errors.Is(err, remote.ErrForeignBlockNumber) {
			return InputError{fmt.Errorf("remote.rpc: %w", err)}
		}
		return nil
	})
}
