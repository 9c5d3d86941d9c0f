package timelock

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"time"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/contracts/bindings"
)

// takeoverChange returns the call with which the light client c.LightClient takes over.
func (t *Timelock) takeoverChange(ctx context.Context, c Changes) (change, error) {
	successor, err := bindings.NewLightClientCaller(c.LightClient, t.client)
	if err != nil {
		return change{}, err
	}
	done, err := successor.Predecessor(&bind.CallOpts{Context: ctx})
	if err != nil {
		return change{}, fmt.Errorf("check that %s is a light client that can take over: %w", c.LightClient, err)
	}
	// After the takeover, the call must still name the same predecessor, so that the operation keeps its id.
	predecessor := done.LightClient
	if predecessor == none {
		if predecessor, err = t.currentLightClient(ctx); err != nil {
			return change{}, err
		}
	}
	inEffect := func(*bind.CallOpts) (bool, error) { return done.LightClient != none, nil }
	method, args := "takeOver", []any{predecessor, c.MinTotal}
	if c.Anchor != nil {
		method, args = "takeOverAt", []any{predecessor, c.Anchor.argument(), c.MinTotal}
	}
	return change{c.LightClient, bindings.LightClientMetaData, method, args, inEffect}, nil
}

// awaitsTakeover reports whether a light client has not started yet, and only the timelock can start it.
func (t *Timelock) awaitsTakeover(ctx context.Context, address common.Address) (bool, error) {
	light, err := bindings.NewLightClientCaller(address, t.client)
	if err != nil {
		return false, err
	}
	opts := &bind.CallOpts{Context: ctx}
	owner, ownerErr := light.Owner(opts)
	first, historyErr := light.HistoryEntry(opts, new(big.Int))
	if err := errors.Join(ownerErr, historyErr); err != nil {
		return false, fmt.Errorf("read the state of the light client %s: %w", address, err)
	}
	return owner == t.deployment.Timelock && first == [32]byte{}, nil
}

// checkTakeover verifies that the new light client is this binary's, and that the other contracts switch to it.
func (t *Timelock) checkTakeover(ctx context.Context, c Changes) error {
	if c.LightClient == none {
		return nil
	}
	if c.Implementation == none {
		return errors.New("--light-client requires --upgrade, because all programs read the light client's address " +
			"from EspressoAVS")
	}
	strict, err := deploy.IsStrict(&bind.CallOpts{Context: ctx}, t.client, c.LightClient)
	if err == nil {
		strict, err = t.successorIsStrict(ctx, strict)
	}
	if err != nil {
		return err
	}
	successor, err := t.successor(ctx, strict)
	if err != nil {
		return err
	}
	valid, err := t.isDeployedAt(ctx, successor, c.LightClient)
	if err == nil && valid {
		valid, err = t.awaitsTakeover(ctx, c.LightClient)
	}
	if err != nil {
		return err
	}
	if !valid {
		return fmt.Errorf("%s is not an unused light client of this release for this deployment; run `espresso "+
			"timelock deploy-replacement --contract light-client …` and use the addresses that it prints",
			c.LightClient)
	}
	return t.checkSlasherFollows(ctx, c)
}

// checkSlasherFollows verifies that a slasher for the new light client is in charge soon enough after the takeover. A
// slasher of version 0.3.0 or earlier cannot punish a fork in an epoch that only the new light client knows, and
// evidence is only certain to remain valid for half of the slashable window. A later slasher follows the takeover, so
// its successor may take any time.
func (t *Timelock) checkSlasherFollows(ctx context.Context, c Changes) error {
	opts := &bind.CallOpts{Context: ctx}
	current, err := t.deployment.CurrentSlasher(opts, t.client)
	if err != nil {
		return err
	}
	follows, err := deploy.HasAuditor(opts, t.client, current)
	if err != nil {
		return err
	}
	window, lasts, err := deploy.SlashableWindow(ctx, t.client, t.deployment.CoreAddresses)
	if err != nil {
		return err
	}
	blockTime := max(lasts/time.Duration(max(window, 1)), time.Second)
	address, gap, err := t.slasherAfter(ctx, c, blockTime)
	if err != nil {
		return err
	}
	slasher, err := bindings.NewEquivocationSlasherCaller(address, t.client)
	if err != nil {
		return err
	}
	light, err := slasher.LIGHTCLIENT(opts)
	switch {
	case err != nil:
		return fmt.Errorf("check that %s is a slasher contract: %w", address, err)
	case light != c.LightClient:
		return fmt.Errorf("the slasher %s was deployed for the light client %s, and one of version 0.3.0 or earlier "+
			"could not punish forks after the takeover; replace it with --slasher, in this operation or before it",
			address, light)
	case follows:
	case gap > window/2 && c.Slasher != none:
		return fmt.Errorf("EigenLayer delays a new slasher by %d blocks, and evidence of a fork could expire after "+
			"%d; propose and execute --slasher alone, and then propose the takeover without it", gap, window/2)
	case gap > window/2:
		return fmt.Errorf("the takeover could be executed %d blocks before the new slasher is in charge, and evidence "+
			"of a fork could expire after %d; propose it again in %d blocks", gap, window/2, gap-window/2)
	}
	return nil
}

// slasherAfter returns the slasher that is eventually in charge if the changes are proposed now, and the number of L1
// blocks between their earliest execution and that moment.
func (t *Timelock) slasherAfter(ctx context.Context, c Changes, blockTime time.Duration) (common.Address, uint64,
	error) {
	opts := &bind.CallOpts{Context: ctx}
	if c.Slasher != none {
		manager, err := AllocationManager.NewAllocationManagerCaller(t.deployment.AllocationManager, t.client)
		if err != nil {
			return none, 0, err
		}
		blocks, err := manager.ALLOCATIONCONFIGURATIONDELAY(opts)
		if err != nil {
			return none, 0, fmt.Errorf("read EigenLayer's delay for a new slasher: %w", err)
		}
		return c.Slasher, uint64(blocks) + 1, nil
	}
	pending, inCharge, err := t.pendingSlasher(ctx)
	if err != nil {
		return none, 0, err
	}
	if pending == none {
		current, err := t.deployment.CurrentSlasher(opts, t.client)
		return current, 0, err
	}
	head, err := t.client.BlockNumber(ctx)
	if err != nil {
		return none, 0, fmt.Errorf("read the head block: %w", err)
	}
	delay, err := t.Delay(ctx)
	ready := head + uint64(delay/blockTime)
	return pending, inCharge - min(inCharge, ready), err
}

// pendingSlasher returns the slasher that waits for EigenLayer's delay, or zero, and the L1 block in which that ends.
func (t *Timelock) pendingSlasher(ctx context.Context) (common.Address, uint64, error) {
	manager, err := AllocationManager.NewAllocationManagerCaller(t.deployment.AllocationManager, t.client)
	if err != nil {
		return none, 0, err
	}
	pending, err := manager.GetPendingSlasher(&bind.CallOpts{Context: ctx},
		AllocationManager.OperatorSet{Avs: t.deployment.EspressoAVS})
	if err != nil {
		return none, 0, fmt.Errorf("read the pending slasher from EigenLayer: %w", err)
	}
	return pending.PendingSlasher, uint64(pending.EffectBlock), nil
}

// checkSlasherSucceeds verifies that a new slasher inherits the record of every earlier slash, and that its light
// client is the current one or can still take over.
func (t *Timelock) checkSlasherSucceeds(ctx context.Context, address common.Address) error {
	opts := &bind.CallOpts{Context: ctx}
	current, currentErr := t.deployment.CurrentSlasher(opts, t.client)
	previous, previousErr := deploy.PreviousSlasher(opts, t.client, address)
	pending, block, pendingErr := t.pendingSlasher(ctx)
	switch err := errors.Join(currentErr, previousErr, pendingErr); {
	case err != nil || address == current:
		return err
	case pending != none && pending != address:
		return fmt.Errorf("the slasher %s takes charge in block %d, and %s would not inherit its record of slashes; "+
			"wait for that block, and deploy a new slasher", pending, block, address)
	case previous != current:
		return fmt.Errorf("the slasher %s does not inherit the record of the current slasher %s, so it could slash an "+
			"offense again; deploy a new one with `espresso timelock deploy-replacement`", address, current)
	}
	if err := t.checkSlasherAudits(opts, current, address); err != nil {
		return err
	}
	slasher, err := bindings.NewEquivocationSlasherCaller(address, t.client)
	if err != nil {
		return err
	}
	light, err := slasher.LIGHTCLIENT(opts)
	if err != nil {
		return fmt.Errorf("read the light client of the slasher %s: %w", address, err)
	}
	if inUse, err := t.currentLightClient(ctx); err != nil || light == inUse {
		return err
	}
	if waits, err := t.awaitsTakeover(ctx, light); err != nil || waits {
		return err
	}
	return fmt.Errorf("the slasher %s reads the light client %s, which is neither in use nor able to take over; "+
		"deploy a new slasher with `espresso timelock deploy-replacement`", address, light)
}

// checkSlasherAudits rejects a return from a slasher that audits stake tables to one that does not, and a slasher whose
// verifier is missing.
func (t *Timelock) checkSlasherAudits(opts *bind.CallOpts, current, next common.Address) error {
	const advice = "deploy a new slasher with `espresso timelock deploy-replacement`"
	before, beforeErr := deploy.HasAuditor(opts, t.client, current)
	after, afterErr := deploy.HasAuditor(opts, t.client, next)
	if err := errors.Join(beforeErr, afterErr); err != nil || !after && !before {
		return err
	}
	if !after {
		return fmt.Errorf("the slasher %s is from an older release and does not audit stake tables, so it could "+
			"slash honest operators; %s", next, advice)
	}
	slasher, err := bindings.NewEquivocationSlasherCaller(next, t.client)
	if err != nil {
		return err
	}
	if _, err := slasher.CASEVERIFIER(opts); err != nil {
		return fmt.Errorf("check the verifier of the slasher %s (if it is missing, %s): %w", next, advice, err)
	}
	return nil
}
