package deployment

import (
	"bytes"
	"context"
	"fmt"
	"math/big"
	"slices"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/crypto"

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

// Takeover is the replacement of one light client by another.
type Takeover struct {
	Predecessor common.Address
	Successor   common.Address
	L1Block     uint64 // The L1 block in which the successor took over.
}

// maxTakeovers bounds the walk through the predecessors of a light client, which a faulty endpoint could make endless.
const maxTakeovers = 256

// Takeovers returns the replacements that led to the light client current in L1 block since or later, oldest first. It
// reads only the state at the block of opts, and makes no request if the light client was never replaced.
func (d *Deployment) Takeovers(opts *bind.CallOpts, caller bind.ContractCaller, current common.Address,
	since uint64) ([]Takeover, error) {
	var list []Takeover
	for current != d.LightClient {
		t, err := readTakeover(opts, caller, current)
		if err != nil {
			return nil, err
		}
		if t.Predecessor == (common.Address{}) || len(list) == maxTakeovers {
			return nil, wrongFilef("the light client %s does not descend from %s, which the deployment file names",
				current, d.LightClient)
		}
		if t.L1Block < since {
			break
		}
		list, current = append(list, t), t.Predecessor
	}
	slices.Reverse(list)
	return list, nil
}

func readTakeover(opts *bind.CallOpts, caller bind.ContractCaller, light common.Address) (Takeover, error) {
	contract, err := bindings.NewLightClientCaller(light, caller)
	if err != nil {
		return Takeover{}, err
	}
	p, err := contract.Predecessor(opts)
	if err != nil {
		return Takeover{}, fmt.Errorf("read the predecessor of the light client %s: %w", light, err)
	}
	return Takeover{Predecessor: p.LightClient, Successor: light, L1Block: p.L1Block}, nil
}

// firstLightClient returns the light client that started the chain, by following the predecessors of the current one.
func (d *Deployment) firstLightClient(opts *bind.CallOpts, caller bind.ContractCaller) (common.Address, error) {
	light, err := d.CurrentLightClient(opts, caller)
	if err != nil {
		return light, err
	}
	for range maxTakeovers {
		if has, err := hasFunction(opts, caller, light, "predecessor()"); err != nil || !has {
			return light, err
		}
		t, err := readTakeover(opts, caller, light)
		if err != nil || t.Predecessor == (common.Address{}) {
			return light, err
		}
		light = t.Predecessor
	}
	return light, nil
}

// CurrentSlasher returns the slasher contract from which EigenLayer accepts slashes at the block of opts. It differs
// from d.Slasher once the timelock has replaced that contract.
func (d *Deployment) CurrentSlasher(opts *bind.CallOpts, caller bind.ContractCaller) (common.Address, error) {
	manager, err := AllocationManager.NewAllocationManagerCaller(d.AllocationManager, caller)
	if err != nil {
		return common.Address{}, err
	}
	current, err := manager.GetSlasher(opts, AllocationManager.OperatorSet{Avs: d.EspressoAVS})
	if err != nil {
		return common.Address{}, fmt.Errorf("read the address of the slasher contract from EigenLayer: %w", err)
	}
	return current, nil
}

// PreviousSlasher returns the contract that slasher was deployed to replace, or zero if it is the network's first one.
func PreviousSlasher(opts *bind.CallOpts, caller bind.ContractCaller, slasher common.Address) (common.Address, error) {
	if has, err := hasFunction(opts, caller, slasher, "PREDECESSOR()"); err != nil || !has {
		return common.Address{}, err
	}
	contract, err := bindings.NewEquivocationSlasherCaller(slasher, caller)
	if err != nil {
		return common.Address{}, err
	}
	previous, err := contract.PREDECESSOR(opts)
	if err != nil {
		return common.Address{}, fmt.Errorf("read the predecessor of the slasher contract %s: %w", slasher, err)
	}
	return previous, nil
}

// IsStrict reports whether a light client, on Ethereum or on a second chain, requires each checkpoint to extend the
// previous one.
func IsStrict(opts *bind.CallOpts, caller bind.ContractCaller, light common.Address) (bool, error) {
	if has, err := hasFunction(opts, caller, light, "STRICT()"); err != nil || !has {
		return false, err
	}
	contract, err := bindings.NewLightClientCaller(light, caller)
	if err != nil {
		return false, err
	}
	strict, err := contract.STRICT(opts)
	if err != nil {
		return false, fmt.Errorf("read whether the light client %s is strict: %w", light, err)
	}
	return strict, nil
}

// AcceptsOpenings reports whether a light client accepts the first certificate of an epoch as a checkpoint for the
// previous epoch. The contracts of version 0.5.0 and earlier do not.
func AcceptsOpenings(opts *bind.CallOpts, caller bind.ContractCaller, light common.Address) (bool, error) {
	return hasFunction(opts, caller, light, "OPENINGS()")
}

// HasAuditor reports whether a slasher contract audits stake tables, and accepts the timeouts of protocol 4 as
// evidence. The contracts of version 0.3.0 and earlier do neither.
func HasAuditor(opts *bind.CallOpts, caller bind.ContractCaller, slasher common.Address) (bool, error) {
	return hasFunction(opts, caller, slasher, "AUDITOR()")
}

// hasFunction reports whether a contract's code has the selector of a function. Contracts from earlier releases lack
// some functions, and Ethereum nodes differ in how they report the revert of such a call.
func hasFunction(opts *bind.CallOpts, caller bind.ContractCaller, contract common.Address,
	signature string) (bool, error) {
	code, err := caller.CodeAt(opts.Context, contract, opts.BlockNumber)
	if err != nil {
		return false, fmt.Errorf("read the code at %s: %w", contract, err)
	}
	const push4 = 0x63
	return bytes.Contains(code, append([]byte{push4}, crypto.Keccak256([]byte(signature))[:4]...)), nil
}
