package timelock

import (
	"context"
	"fmt"
	"slices"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/contracts/bindings"
)

// CheckStillValid returns an error if a contract has been replaced since op was proposed, and executing op would
// therefore bring back an old light client or lose the record of a slash.
func (t *Timelock) CheckStillValid(ctx context.Context, op *Operation) error {
	light, err := t.currentLightClient(ctx)
	if err != nil {
		return err
	}
	for _, call := range op.Calls {
		if light, err = t.checkCall(ctx, call, light); err != nil {
			return fmt.Errorf("check operation %s before executing it: %w", op.ID, err)
		}
	}
	return nil
}

// checkCall checks one call while the network uses the light client light, and returns the one in use after the call.
func (t *Timelock) checkCall(ctx context.Context, call Call, light common.Address) (common.Address, error) {
	const advice = "anyone can execute the operation, so cancel it"
	if slasher, ok := addressArgument(bindings.EspressoAVSMetaData, call, 1, "updateSlasher"); ok {
		return light, t.checkSlasherSucceeds(ctx, slasher)
	}
	if predecessor, ok := addressArgument(bindings.LightClientMetaData, call, 0, "takeOver", "takeOverAt"); ok {
		if predecessor != light {
			return light, fmt.Errorf("it takes over from the light client %s, but the network now uses %s; %s",
				predecessor, light, advice)
		}
		return call.To, nil
	}
	address, ok := addressArgument(bindings.ProxyAdminMetaData, call, 1, "upgradeAndCall")
	if !ok || call.To != t.proxyAdmin {
		return light, nil
	}
	implementation, err := bindings.NewEspressoAVSCaller(address, t.client)
	if err != nil {
		return light, err
	}
	named, err := implementation.LIGHTCLIENT(&bind.CallOpts{Context: ctx})
	if err != nil {
		return light, fmt.Errorf("read the light client of the implementation %s: %w", address, err)
	}
	if named != light {
		return light, fmt.Errorf("the implementation %s would switch the network from the light client %s to %s "+
			"without a takeover; %s", address, light, named, advice)
	}
	return light, nil
}

// addressArgument returns the address at a position in a call's arguments, if the call is to one of the methods.
func addressArgument(meta *bind.MetaData, call Call, position int, methods ...string) (common.Address, bool) {
	method, values := unpack(meta, call)
	if !slices.Contains(methods, method) {
		return none, false
	}
	address, ok := values[position].(common.Address)
	return address, ok
}

// unpack returns a call's method and arguments. The method is empty if the call is not valid for the contract.
func unpack(meta *bind.MetaData, call Call) (name string, values []any) {
	const selectorSize = 4
	parsed, err := meta.GetAbi()
	if err != nil || len(call.Data) < selectorSize {
		return "", nil
	}
	method, err := parsed.MethodById(call.Data)
	if err != nil {
		return "", nil
	}
	if values, err = method.Inputs.Unpack(call.Data[selectorSize:]); err != nil {
		return "", nil
	}
	return method.RawName, values
}
