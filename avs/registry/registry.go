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
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
)

// Errors to branch on: ErrNotStarted is temporary, ErrMismatch is not.
var (
	ErrNotStarted = errors.New("the light client is not started")
	ErrMismatch   = errors.New("the chain contradicts itself")
)

// logRange is how many blocks one request for logs covers; public providers refuse more than 10,000.
const logRange = 5_000

// contracts are the readers of one deployment at one block.
type contracts struct {
	chain *chain.Chain
	view  chain.View
	d     *deploy.Deployment
	avs   *bindings.EspressoAVSCaller
	light *bindings.LightClientCaller
}

// open checks that chain and deployment fit and that the contracts are there.
func open(ctx context.Context, c *chain.Chain, d *deploy.Deployment, at types.L1Ref) (*contracts, error) {
	if c.ChainID() != d.ChainID {
		return nil, fmt.Errorf("the deployment file is for chain %d, the RPCs are chain %d: use the file or the RPCs "+
			"of the right chain", d.ChainID, c.ChainID())
	}
	r := &contracts{chain: c, view: c.At(at), d: d}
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
				return nil, fmt.Errorf("%w: a log that was not asked for, of %s in block %d", ErrMismatch, l.Address,
					l.BlockNumber)
			}
		}
		out = append(out, part...)
	}
	return out, nil
}

// eventID is the topic of one of our events; the ABI is compiled in, so an unknown name is a mistake of this package.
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
