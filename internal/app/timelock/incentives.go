package timelock

import (
	"bytes"
	"context"
	"fmt"
	"slices"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/PermissionController"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/RewardsCoordinator"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/contracts/bindings"
)

// Incentives is the AVS's configuration in EigenLayer's RewardsCoordinator.
type Incentives struct {
	// Appointees may submit stake-based rewards for the AVS's operator sets.
	Appointees []common.Address `json:"rewards_appointees"`
	// ProtocolFee is set if EigenLayer deducts its fee from the rewards that the AVS admin submits.
	ProtocolFee bool `json:"protocol_fee"`
}

// Incentives reads the settings from EigenLayer, so it works with every version of EspressoAVS.
func (t *Timelock) Incentives(ctx context.Context) (out Incentives, err error) {
	opts := &bind.CallOpts{Context: ctx}
	if out.Appointees, err = t.appointees(opts); err != nil {
		return out, err
	}
	out.ProtocolFee, err = t.paysProtocolFee(opts)
	return out, err
}

func (t *Timelock) appointees(opts *bind.CallOpts) ([]common.Address, error) {
	d := t.deployment
	permissions, err := PermissionController.NewPermissionControllerCaller(d.PermissionController, t.client)
	if err != nil {
		return nil, err
	}
	// EspressoAVS grants and revokes its two selectors together, so one of them finds all appointees.
	id, err := selector(RewardsCoordinator.RewardsCoordinatorMetaData, "createUniqueStakeRewardsSubmission")
	if err != nil {
		return nil, err
	}
	list, err := permissions.GetAppointees(opts, d.EspressoAVS, d.RewardsCoordinator, id)
	if err != nil {
		return nil, fmt.Errorf("read the AVS's appointees from PermissionController: %w", err)
	}
	return list, nil
}

func (t *Timelock) paysProtocolFee(opts *bind.CallOpts) (bool, error) {
	rewards, err := RewardsCoordinator.NewRewardsCoordinatorCaller(t.deployment.RewardsCoordinator, t.client)
	if err != nil {
		return false, err
	}
	pays, err := rewards.IsOptedInForProtocolFee(opts, t.deployment.EspressoAVS)
	if err != nil {
		return false, fmt.Errorf("read the protocol fee setting, which needs EigenLayer v1.12 or later: %w", err)
	}
	return pays, nil
}

func (t *Timelock) incentiveChanges(c Changes) (list []change) {
	if c.AddRewardsAppointee != none {
		appointed := func(opts *bind.CallOpts) (bool, error) {
			all, err := t.appointees(opts)
			return slices.Contains(all, c.AddRewardsAppointee), err
		}
		list = append(list, t.avsChange(appointed, "addRewardsAppointee", c.AddRewardsAppointee))
	}
	if c.ProtocolFee != nil {
		list = append(list,
			t.avsChange(equals(t.paysProtocolFee, *c.ProtocolFee), "setProtocolFeeOptIn", *c.ProtocolFee))
	}
	return list
}

// checkIncentives finds every reason why the calls of incentiveChanges would revert, because they cannot be simulated
// before an upgrade in the same operation.
func (t *Timelock) checkIncentives(ctx context.Context, c Changes) error {
	if len(t.incentiveChanges(c)) == 0 {
		return nil
	}
	now, err := t.Incentives(ctx)
	if err != nil {
		return err
	}
	if slices.Contains(now.Appointees, c.AddRewardsAppointee) {
		return fmt.Errorf("%s is already a rewards appointee; leave out --add-rewards-appointee", c.AddRewardsAppointee)
	}
	return t.requireFunction(ctx, c, "addRewardsAppointee", "has no rewards appointees or protocol fee")
}

// requireFunction returns an error if EspressoAVS lacks a function, unless the changes include an upgrade. The argument
// lack describes the missing feature.
func (t *Timelock) requireFunction(ctx context.Context, c Changes, method, lack string) error {
	if c.Implementation != none {
		return nil
	}
	implementation, err := t.proxySlot(ctx, "implementation")
	if err != nil {
		return err
	}
	code, err := t.client.CodeAt(ctx, implementation, nil)
	if err != nil {
		return fmt.Errorf("read the code of EspressoAVS: %w", err)
	}
	id, err := selector(bindings.EspressoAVSMetaData, method)
	if err == nil && !bytes.Contains(code, id[:]) {
		err = fmt.Errorf("this network's EspressoAVS %s yet; run `espresso timelock deploy-implementation`, and add "+
			"--upgrade with the address that it prints", lack)
	}
	return err
}

// RemoveRewardsAppointee returns the step that revokes an appointee's permissions without a delay, or no step if the
// account has none. The sender must be allowed to cancel operations.
func (t *Timelock) RemoveRewardsAppointee(ctx context.Context, from, appointee common.Address) ([]deploy.Step, error) {
	all, err := t.appointees(&bind.CallOpts{Context: ctx})
	if err != nil || !slices.Contains(all, appointee) {
		return nil, err
	}
	if err := t.requireRole(ctx, cancelerRole, from, "revoke appointees or cancel"); err != nil {
		return nil, err
	}
	data, err := pack(bindings.EspressoAVSMetaData, "removeRewardsAppointee", appointee)
	if err != nil {
		return nil, err
	}
	name := "remove the rewards appointee " + appointee.Hex()
	return []deploy.Step{{Name: name, To: &t.deployment.EspressoAVS, Data: data}}, nil
}

func selector(meta *bind.MetaData, method string) (id [4]byte, err error) {
	parsed, err := meta.GetAbi()
	if err == nil {
		copy(id[:], parsed.Methods[method].ID)
	}
	return id, err
}
