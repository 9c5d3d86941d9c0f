package timelock

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/contracts/bindings"
)

// Replaceable lists the names of the contracts that Replace accepts.
var Replaceable = []string{"light-client", "slasher", "treasury", "escrow", "market"}

// Replacement holds the addresses of the contracts that together replace one contract. The others are zero.
type Replacement struct {
	LightClient    common.Address `json:"light_client,omitzero"`
	Implementation common.Address `json:"implementation,omitzero"`
	Slasher        common.Address `json:"slasher,omitzero"`
	Treasury       common.Address `json:"treasury,omitzero"`
	Escrow         common.Address `json:"builder_escrow,omitzero"`
	Market         common.Address `json:"sequencing_market,omitzero"`
	// Strict is set if LightClient requires each checkpoint to extend the previous one.
	Strict bool `json:"strict_checkpoints,omitzero"`
}

// Replace returns the addresses of this binary's replacement for a contract, and the steps that deploy what is still
// missing. The new contracts keep the settings of the ones that they replace. A new light client is strict if strict
// is set, or if the current one is strict.
//
// A new light client also needs a new EspressoAVS implementation and a new slasher, and a new treasury needs a new
// slasher, because these store the address in their code.
func (t *Timelock) Replace(ctx context.Context, from common.Address, name string,
	strict bool) (Replacement, []deploy.Step, error) {
	var r Replacement
	if strict && name != "light-client" {
		return r, nil, errors.New("--strict-checkpoints requires --contract light-client")
	}
	plan, err := t.newCreations(ctx, from)
	if err != nil {
		return r, nil, err
	}
	var verifier common.Address
	if name == "light-client" || name == "slasher" || name == "treasury" {
		// The slasher's verifier has no state, so an existing one can be shared.
		c := &contract{name: "CaseVerifier", meta: bindings.CaseVerifierMetaData}
		if verifier, err = plan.add(ctx, c); err != nil {
			return r, nil, err
		}
	}
	switch name {
	case "light-client":
		if r.Strict, err = t.successorIsStrict(ctx, strict); err == nil {
			r.LightClient, err = t.addLightClient(ctx, plan, r.Strict)
		}
		if err == nil {
			r.Implementation, err = t.addImplementation(ctx, plan, r.LightClient)
		}
		if err == nil {
			r.Slasher, err = t.addSlasher(ctx, plan, r, verifier)
		}
	case "slasher":
		r.Slasher, err = t.addSlasher(ctx, plan, r, verifier)
	case "treasury":
		if r.Treasury, err = t.addTreasury(ctx, plan); err == nil {
			r.Slasher, err = t.addSlasher(ctx, plan, r, verifier)
		}
	case "escrow":
		r.Escrow, err = t.addEscrow(ctx, plan)
	case "market":
		r.Market, err = t.addMarket(ctx, plan)
	default:
		err = fmt.Errorf("unknown contract %q; choose one of %s", name, strings.Join(Replaceable, ", "))
	}
	return r, plan.steps, err
}

func (t *Timelock) currentLightClient(ctx context.Context) (common.Address, error) {
	return t.deployment.CurrentLightClient(&bind.CallOpts{Context: ctx}, t.client)
}

// successorIsStrict reports whether the next light client is strict, either by request or because the current one is.
func (t *Timelock) successorIsStrict(ctx context.Context, requested bool) (bool, error) {
	current, err := t.currentLightClient(ctx)
	if err != nil || requested {
		return requested, err
	}
	return deploy.IsStrict(&bind.CallOpts{Context: ctx}, t.client, current)
}

// successor returns the light client that can take over from the current one.
func (t *Timelock) successor(ctx context.Context, strict bool) (*contract, error) {
	d := t.deployment
	current, err := d.LightClientCaller(t.client)
	if err != nil {
		return nil, err
	}
	parameters, err := current.Parameters(&bind.CallOpts{Context: ctx})
	if err != nil {
		return nil, fmt.Errorf("read the chain parameters from the light client: %w", err)
	}
	name, meta := "LightClient", bindings.LightClientMetaData
	if strict {
		name, meta = "StrictLightClient", bindings.StrictLightClientMetaData
	}
	return &contract{
		name:   name,
		meta:   meta,
		args:   []any{d.EspressoAVS, d.AllocationManager, d.DelegationManager, d.KeyRegistrar, parameters, d.Timelock},
		usable: func(address common.Address) (bool, error) { return t.awaitsTakeover(ctx, address) },
	}, nil
}

func (t *Timelock) addLightClient(ctx context.Context, plan *creations, strict bool) (common.Address, error) {
	c, err := t.successor(ctx, strict)
	if err != nil {
		return none, err
	}
	return plan.add(ctx, c)
}

// slasherInCharge returns the address and the binding of the current slasher contract.
func (t *Timelock) slasherInCharge(ctx context.Context) (common.Address, *bindings.EquivocationSlasherCaller, error) {
	address, err := t.deployment.CurrentSlasher(&bind.CallOpts{Context: ctx}, t.client)
	if err != nil {
		return none, nil, err
	}
	slasher, err := bindings.NewEquivocationSlasherCaller(address, t.client)
	return address, slasher, err
}

// addSlasher plans a slasher for the light client and the treasury of r, or for the current ones where r has none.
func (t *Timelock) addSlasher(ctx context.Context, plan *creations, r Replacement,
	verifier common.Address) (common.Address, error) {
	address, current, err := t.slasherInCharge(ctx)
	if err != nil {
		return none, err
	}
	d, opts := t.deployment, &bind.CallOpts{Context: ctx}
	share, shareErr := current.SHARE(opts)
	light, lightErr := current.LIGHTCLIENT(opts)
	treasury, treasuryErr := current.TREASURY(opts)
	if err := errors.Join(shareErr, lightErr, treasuryErr); err != nil {
		return none, fmt.Errorf("read the settings of the slasher contract %s: %w", address, err)
	}
	if light == r.LightClient {
		return address, nil // The slasher has been replaced first, and only the takeover remains.
	}
	if r.LightClient != none {
		light = r.LightClient
	}
	if r.Treasury != none {
		treasury = r.Treasury
	}
	return plan.add(ctx, &contract{name: "EquivocationSlasher", meta: bindings.LinkedSlasherMetaData,
		args: []any{d.EspressoAVS, d.AllocationManager, d.DelegationManager, light, treasury, share, verifier}})
}

// otherThan accepts any contract but the one that is being replaced, which may have the same code.
func otherThan(replaced common.Address) func(common.Address) (bool, error) {
	return func(address common.Address) (bool, error) { return address != replaced, nil }
}

func (t *Timelock) addTreasury(ctx context.Context, plan *creations) (common.Address, error) {
	_, slasher, err := t.slasherInCharge(ctx)
	if err != nil {
		return none, err
	}
	current, err := slasher.TREASURY(&bind.CallOpts{Context: ctx})
	if err != nil {
		return none, fmt.Errorf("read the address of the treasury: %w", err)
	}
	// The treasury gets no first slasher. It accepts the one that is in charge, and has no reason to trust an old one.
	return plan.add(ctx, &contract{name: "BountyTreasury", meta: bindings.BountyTreasuryMetaData,
		args: []any{t.deployment.EspressoAVS, t.deployment.AllocationManager, none}, usable: otherThan(current)})
}

func (t *Timelock) addEscrow(ctx context.Context, plan *creations) (common.Address, error) {
	d := t.deployment
	current, err := bindings.NewBuilderEscrowCaller(d.Escrow, t.client)
	if err != nil {
		return none, err
	}
	notice, err := current.NOTICE(&bind.CallOpts{Context: ctx})
	if err != nil {
		return none, fmt.Errorf("read the notice period of the deployment file's builder_escrow: %w", err)
	}
	light, err := t.currentLightClient(ctx)
	if err != nil {
		return none, err
	}
	return plan.add(ctx, &contract{name: "SuccessorEscrow", meta: bindings.SuccessorEscrowMetaData,
		args: []any{light, d.EspressoAVS, notice, d.Escrow}})
}

func (t *Timelock) addMarket(ctx context.Context, plan *creations) (common.Address, error) {
	current, err := bindings.NewSequencingMarketCaller(t.deployment.Market, t.client)
	if err != nil {
		return none, err
	}
	period, err := current.TENURE(&bind.CallOpts{Context: ctx})
	if err != nil {
		return none, fmt.Errorf("read the auction period of the deployment file's sequencing_market: %w", err)
	}
	return plan.add(ctx, &contract{name: "SequencingMarket", meta: bindings.SequencingMarketMetaData,
		args: []any{period}, usable: otherThan(t.deployment.Market)})
}
