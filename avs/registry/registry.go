package registry

import (
	"context"
	"errors"
	"fmt"
	"math/big"

	geth "github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deployment"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
)

// Errors that callers can test for. ErrNotStarted is temporary, and ErrMismatch is permanent.
var (
	ErrNotStarted = errors.New("the light client is not started")
	ErrMismatch   = errors.New("inconsistent data from Ethereum")
)

// logRange is the number of blocks in one log request. Public providers reject ranges of more than 10,000.
const logRange = 5_000

// contracts holds the bindings for reading one deployment at one block.
type contracts struct {
	chain *chain.Chain
	view  chain.View
	d     *deployment.Deployment
	avs   *bindings.EspressoAVSCaller
	light *bindings.LightClientCaller
	// lightAddress is the address of light.
	lightAddress common.Address
}

// open returns the bindings at a block. It checks that the deployment is for this chain and that the contracts exist.
func open(ctx context.Context, c *chain.Chain, d *deployment.Deployment, at types.L1Ref) (*contracts, error) {
	if c.ChainID() != d.ChainID {
		return nil, fmt.Errorf("the deployment file is for chain %d, but the RPCs serve chain %d: use a file and "+
			"RPCs for the same chain", d.ChainID, c.ChainID())
	}
	r := &contracts{chain: c, view: c.At(at), d: d, lightAddress: d.LightClient}
	if err := r.view.Require(ctx, "light_client", d.LightClient); err != nil {
		return nil, err
	}
	if err := r.view.Require(ctx, "espresso_avs", d.EspressoAVS); err != nil {
		return nil, err
	}
	var err error
	if r.avs, err = bindings.NewEspressoAVSCaller(d.EspressoAVS, r.view); err != nil {
		return nil, err
	}
	r.light, err = bindings.NewLightClientCaller(d.LightClient, r.view)
	return r, err
}

// openCurrent is like open, but binds the light client that the network uses at that block. open binds the first one,
// which holds the chain's genesis.
func openCurrent(ctx context.Context, c *chain.Chain, d *deployment.Deployment, at types.L1Ref) (*contracts, error) {
	r, err := open(ctx, c, d, at)
	if err != nil {
		return nil, err
	}
	if r.lightAddress, err = d.CurrentLightClient(options(ctx), r.view); err != nil {
		return nil, err
	}
	r.light, err = bindings.NewLightClientCaller(r.lightAddress, r.view)
	return r, err
}

func options(ctx context.Context) *bind.CallOpts { return &bind.CallOpts{Context: ctx} }

// logs returns the given events of one contract in a range of blocks, in chain order. It returns an error if the
// providers have pruned a part of the range.
func logs(ctx context.Context, c *chain.Chain, contract common.Address, from, to uint64,
	events ...common.Hash) ([]gethtypes.Log, error) {
	var out []gethtypes.Log
	for ; from <= to; from += logRange {
		part, err := c.Logs(ctx, geth.FilterQuery{
			Addresses: []common.Address{contract}, Topics: [][]common.Hash{events},
			FromBlock: new(big.Int).SetUint64(from), ToBlock: new(big.Int).SetUint64(min(to, from+logRange-1)),
		})
		if err != nil {
			return nil, err
		}
		for _, l := range part {
			if l.Address != contract || l.BlockNumber < from || l.BlockNumber > to || l.Removed {
				return nil, fmt.Errorf("%w: received a log that was not requested, from %s in block %d", ErrMismatch,
					l.Address,
					l.BlockNumber)
			}
		}
		out = append(out, part...)
	}
	return out, nil
}

// eventID returns the topic of an event. The ABI is compiled in, so an unknown name is a bug in this package.
func eventID(meta *bind.MetaData, name string) (common.Hash, error) {
	parsed, err := meta.GetAbi()
	if err != nil {
		return common.Hash{}, err
	}
	event, ok := parsed.Events[name]
	if !ok {
		return common.Hash{}, fmt.Errorf("no event %s in the ABI", name)
	}
	return event.ID, nil
}
