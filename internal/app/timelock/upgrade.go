package timelock

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/contracts/bindings"
)

// recentNonces is how many of an account's latest transactions are searched for an implementation that it deployed.
const recentNonces = 64

// Implementation returns the address of this binary's EspressoAVS implementation, and the step that deploys it there.
// It returns no step if the proxy already uses that code, or if the account has recently deployed it.
func (t *Timelock) Implementation(ctx context.Context, from common.Address) (common.Address, []deploy.Step, error) {
	creation, runtime, err := t.implementationCode(ctx)
	if err != nil {
		return none, nil, err
	}
	current, err := t.proxySlot(ctx, "implementation")
	if err != nil {
		return none, nil, err
	}
	nonce, err := t.client.PendingNonceAt(ctx, from)
	if err != nil {
		return none, nil, fmt.Errorf("read the nonce of %s: %w", from, err)
	}
	mined, err := t.client.NonceAt(ctx, from, nil)
	if err != nil {
		return none, nil, fmt.Errorf("read the nonce of %s: %w", from, err)
	}
	candidates := []common.Address{current}
	for back := range min(mined, recentNonces) {
		candidates = append(candidates, crypto.CreateAddress(from, mined-1-back))
	}
	for _, address := range candidates {
		if same, err := t.hasCode(ctx, address, runtime); err != nil || same {
			return address, nil, err
		}
	}
	if nonce > mined {
		return none, nil, fmt.Errorf("%s has a pending transaction, which may be this deployment; run the command "+
			"again when it is mined", from)
	}
	at := crypto.CreateAddress(from, mined)
	return at, []deploy.Step{{Name: "create EspressoAVS implementation", At: &at, Data: creation}}, nil
}

// checkImplementation verifies that the address holds this binary's implementation, built for this deployment.
func (t *Timelock) checkImplementation(ctx context.Context, address common.Address) error {
	if address == none {
		return nil
	}
	_, runtime, err := t.implementationCode(ctx)
	if err != nil {
		return err
	}
	if same, err := t.hasCode(ctx, address, runtime); err != nil || same {
		return err
	}
	return fmt.Errorf("the code at %s is not this release's EspressoAVS for this deployment; run `espresso timelock "+
		"deploy-implementation` and use the address that it prints", address)
}

// implementationCode returns the creation code and the code that it leaves on the chain. The constructor is run in an
// eth_call, because it writes the addresses of the other contracts into the code.
func (t *Timelock) implementationCode(ctx context.Context) (creation, runtime []byte, err error) {
	d := t.deployment
	args, err := pack(bindings.EspressoAVSMetaData, "", d.AllocationManager, d.KeyRegistrar, d.PermissionController,
		d.RewardsCoordinator, d.LightClient)
	if err != nil {
		return nil, nil, err
	}
	if d.PermissionController == none || d.RewardsCoordinator == none {
		return nil, nil, errors.New("the deployment file lacks permission_controller or rewards_coordinator")
	}
	creation = append(common.FromHex(bindings.EspressoAVSMetaData.Bin), args...)
	if runtime, err = t.client.CallContract(ctx, ethereum.CallMsg{Data: creation}, nil); err != nil {
		return nil, nil, fmt.Errorf("simulate the creation of the EspressoAVS implementation: %w", err)
	}
	if len(runtime) == 0 {
		return nil, nil, errors.New("the RPC endpoint returns no code for a simulated creation; use another endpoint")
	}
	return creation, runtime, nil
}

func (t *Timelock) hasCode(ctx context.Context, address common.Address, want []byte) (bool, error) {
	code, err := t.client.CodeAt(ctx, address, nil)
	if err != nil {
		return false, fmt.Errorf("read the code at %s: %w", address, err)
	}
	return bytes.Equal(code, want), nil
}

// proxySlot reads the "admin" or the "implementation" of the EspressoAVS proxy from its ERC-1967 storage slot.
func (t *Timelock) proxySlot(ctx context.Context, name string) (common.Address, error) {
	slot := crypto.Keccak256Hash([]byte("eip1967.proxy." + name)).Big()
	slot.Sub(slot, big.NewInt(1))
	value, err := t.client.StorageAt(ctx, t.deployment.EspressoAVS, common.BigToHash(slot), nil)
	if err != nil {
		return none, fmt.Errorf("read the %s of the EspressoAVS proxy: %w", name, err)
	}
	return common.BytesToAddress(value), nil
}
