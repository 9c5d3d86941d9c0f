package deploy

import (
	"context"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/contracts/bindings"
)

// CurrentLightClient returns the address of the light client that the network uses at the block of opts. It differs
// from d.LightClient, which holds the chain's genesis, once the timelock has replaced that contract.
func (d *Deployment) CurrentLightClient(opts *bind.CallOpts, caller bind.ContractCaller) (common.Address, error) {
	avs, err := bindings.NewEspressoAVSCaller(d.EspressoAVS, caller)
	if err != nil {
		return common.Address{}, err
	}
	current, err := avs.LIGHTCLIENT(opts)
	if err != nil {
		return common.Address{}, fmt.Errorf("read the address of the light client from EspressoAVS: %w", err)
	}
	return current, nil
}

// LightClientCaller returns a binding that sends each call to the light client that the network uses at the call's
// block. It follows a replacement, at the cost of one more request per call.
func (d *Deployment) LightClientCaller(caller bind.ContractCaller) (*bindings.LightClientCaller, error) {
	return bindings.NewLightClientCaller(d.LightClient, lightClientRedirect{caller, d})
}

// lightClientRedirect sends every call to the current light client.
type lightClientRedirect struct {
	bind.ContractCaller
	d *Deployment
}

func (r lightClientRedirect) CallContract(ctx context.Context, call ethereum.CallMsg, block *big.Int) ([]byte, error) {
	current, err := r.d.CurrentLightClient(&bind.CallOpts{Context: ctx, BlockNumber: block}, r.ContractCaller)
	if err != nil {
		return nil, err
	}
	call.To = &current
	return r.ContractCaller.CallContract(ctx, call, block)
}
