package timelock

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"time"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/contracts/bindings"
)

// Changes lists what one operation changes. A nil or zero field leaves its setting as it is.
type Changes struct {
	MinimumStake   *uint64 // minimum stake weight, in gwei
	Capacity       *uint32
	MetadataURI    string
	Steward        common.Address
	Slasher        common.Address // new slasher contract of both operator sets
	Implementation common.Address // new implementation of the EspressoAVS proxy
	Delay          time.Duration  // new delay of the timelock
	AddProposer    common.Address
	RemoveProposer common.Address

	LightClient common.Address // light client that takes over; Implementation must name it
	MinTotal    uint64         // minimum total stake weight that can resume LightClient, in gwei
	Anchor      *Anchor        // block at which LightClient starts, or nil for its predecessor's latest one

	AddStrategy    common.Address // strategy to add to operator set Set, with weight Weight
	RemoveStrategy common.Address // strategy to remove from operator set Set
	UpdateStrategy common.Address // strategy whose weight changes to Weight
	Set            uint32
	Weight         *big.Int // stake weight of one share, where 1e18 means one wei

	RetireStrategy    common.Address // strategy that loses its weight in operator set Set, and stays slashable
	ReinstateStrategy common.Address // retired strategy that gets its weight back in operator set Set

	AddRewardsAppointee common.Address // account that may submit stake-based rewards for the AVS
	ProtocolFee         *bool          // whether the AVS opts in to EigenLayer's protocol fee

	// Repeat allows a metadata URI that an earlier operation has set. No contract stores the URI, so that operation
	// otherwise counts as still in effect.
	Repeat bool
}

// change is one contract call of a timelock operation, and a way to find out whether it is still needed.
type change struct {
	to       common.Address
	meta     *bind.MetaData
	method   string
	args     []any
	inEffect condition // nil if no contract stores the value
}

type condition func(*bind.CallOpts) (bool, error)

var none common.Address

// equals returns a condition that holds if the contract's view function returns want.
func equals[T comparable](view func(*bind.CallOpts) (T, error), want T) condition {
	return func(opts *bind.CallOpts) (bool, error) {
		got, err := view(opts)
		return got == want, err
	}
}

// allInEffect reports whether every change has already been applied. For a change whose value no contract stores, it
// uses assumed as the answer.
func allInEffect(ctx context.Context, list []change, assumed bool) (bool, error) {
	for _, c := range list {
		applied := assumed
		if c.inEffect != nil {
			var err error
			if applied, err = c.inEffect(&bind.CallOpts{Context: ctx}); err != nil {
				return false, fmt.Errorf("read the setting that %s changes: %w", c.method, err)
			}
		}
		if !applied {
			return false, nil
		}
	}
	return true, nil
}

// changeList returns the calls for the changes. Their order and encoding determine the operation's id, so they must
// stay the same in later releases.
func (t *Timelock) changeList(ctx context.Context, c Changes) ([]change, error) {
	manager, err := AllocationManager.NewAllocationManagerCaller(t.deployment.AllocationManager, t.client)
	if err != nil {
		return nil, err
	}
	list := slices.Concat(t.settingChanges(c), t.operatorSetChanges(c, manager), t.timelockChanges(c))
	if c.LightClient != none {
		takeover, err := t.takeoverChange(ctx, c)
		if err != nil {
			return nil, err
		}
		list = append(list, takeover)
	}
	if c.Implementation != none {
		current := func(opts *bind.CallOpts) (common.Address, error) {
			return t.proxySlot(opts.Context, "implementation")
		}
		list = append(list, change{t.proxyAdmin, bindings.ProxyAdminMetaData, "upgradeAndCall",
			[]any{t.deployment.EspressoAVS, c.Implementation, []byte{}}, equals(current, c.Implementation)})
	}
	list = append(list, t.changesAfterUpgrade(c)...)
	if len(list) == 0 {
		return nil, errors.New("no change is given; see --help for the flags that describe one")
	}
	return list, nil
}

// changesAfterUpgrade returns the calls that come last, because an upgrade in the same operation may add their
// functions.
func (t *Timelock) changesAfterUpgrade(c Changes) []change {
	return slices.Concat(t.incentiveChanges(c), t.retirementChanges(c))
}

func (t *Timelock) avsChange(inEffect condition, method string, args ...any) change {
	return change{t.deployment.EspressoAVS, bindings.EspressoAVSMetaData, method, args, inEffect}
}

func (t *Timelock) settingChanges(c Changes) (list []change) {
	if c.MinimumStake != nil {
		list = append(list,
			t.avsChange(equals(t.avs.MinimumStake, *c.MinimumStake), "setMinimumStake", *c.MinimumStake))
	}
	if c.Capacity != nil {
		list = append(list, t.avsChange(equals(t.avs.Capacity, *c.Capacity), "setCapacity", *c.Capacity))
	}
	if c.MetadataURI != "" {
		list = append(list, t.avsChange(nil, "setMetadataURI", c.MetadataURI))
	}
	if c.Steward != none {
		list = append(list, t.avsChange(equals(t.avs.Steward, c.Steward), "setSteward", c.Steward))
	}
	return list
}

func (t *Timelock) operatorSetChanges(c Changes, manager *AllocationManager.AllocationManagerCaller) (list []change) {
	set := func(id uint32) AllocationManager.OperatorSet {
		return AllocationManager.OperatorSet{Avs: t.deployment.EspressoAVS, Id: id}
	}
	weighs := func(strategy common.Address) condition {
		return func(opts *bind.CallOpts) (bool, error) {
			weight, err := t.avs.Multiplier(opts, strategy)
			return err == nil && weight.Cmp(c.Weight) == 0, err
		}
	}
	if c.AddStrategy != none {
		added := func(opts *bind.CallOpts) (bool, error) {
			if in, err := t.inSet(c.Set, c.AddStrategy)(opts); err != nil || !in {
				return false, err
			}
			return weighs(c.AddStrategy)(opts)
		}
		list = append(list,
			t.avsChange(added, "addStrategies", c.Set, []common.Address{c.AddStrategy}, []*big.Int{c.Weight}))
	}
	if c.RemoveStrategy != none {
		removed := equals(t.inSet(c.Set, c.RemoveStrategy), false)
		list = append(list, t.avsChange(removed, "removeStrategies", c.Set, []common.Address{c.RemoveStrategy}))
	}
	if c.UpdateStrategy != none {
		list = append(list, t.avsChange(weighs(c.UpdateStrategy), "setMultiplier", c.UpdateStrategy, c.Weight))
	}
	for id := uint32(0); id < 2 && c.Slasher != none; id++ {
		upcoming := func(opts *bind.CallOpts) (common.Address, error) {
			if pending, err := manager.GetPendingSlasher(opts, set(id)); err != nil || pending.PendingSlasher != none {
				return pending.PendingSlasher, err
			}
			return manager.GetSlasher(opts, set(id))
		}
		list = append(list, t.avsChange(equals(upcoming, c.Slasher), "updateSlasher", id, c.Slasher))
	}
	return list
}

func (t *Timelock) timelockChanges(c Changes) (list []change) {
	add := func(inEffect condition, method string, args ...any) {
		list = append(list, change{t.deployment.Timelock, bindings.TimelockControllerMetaData, method, args, inEffect})
	}
	if c.Delay != 0 {
		delay := func(opts *bind.CallOpts) (time.Duration, error) { return t.Delay(opts.Context) }
		add(equals(delay, c.Delay.Truncate(time.Second)), "updateDelay", big.NewInt(int64(c.Delay/time.Second)))
	}
	for _, role := range []common.Hash{proposerRole, cancelerRole} {
		holds := func(account common.Address) condition {
			return func(opts *bind.CallOpts) (bool, error) { return t.contract.HasRole(opts, role, account) }
		}
		if c.AddProposer != none {
			add(holds(c.AddProposer), "grantRole", role, c.AddProposer)
		}
		if c.RemoveProposer != none {
			add(equals(holds(c.RemoveProposer), false), "revokeRole", role, c.RemoveProposer)
		}
	}
	return list
}

// check rejects changes that the contracts would accept, but that would damage the network.
func (t *Timelock) check(ctx context.Context, from common.Address, c Changes) error {
	if c.RemoveProposer == from && (c.AddProposer == none || c.AddProposer == from) {
		return errors.New("a proposer cannot remove itself without adding another one, because the AVS could be left " +
			"without any proposer")
	}
	return errors.Join(t.checkDelay(ctx, c.Delay), t.checkImplementation(ctx, c), t.checkTakeover(ctx, c),
		t.checkSlasher(ctx, c.Slasher), t.checkStrategies(ctx, c), t.checkRemovedProposer(ctx, c.RemoveProposer),
		t.checkStakeRemains(ctx, c), t.checkIncentives(ctx, c), t.checkRetirement(ctx, c))
}

// checkRemovedProposer rejects an account that has no role, because revoking a role from it would succeed and leave the
// intended proposer in place.
func (t *Timelock) checkRemovedProposer(ctx context.Context, account common.Address) error {
	if account == none {
		return nil
	}
	for _, role := range []common.Hash{proposerRole, cancelerRole} {
		if has, err := t.contract.HasRole(&bind.CallOpts{Context: ctx}, role, account); err != nil {
			return fmt.Errorf("read the roles of %s: %w", account, err)
		} else if has {
			return nil
		}
	}
	return fmt.Errorf("%s is not a proposer, so it cannot be removed; check the address", account)
}

func (t *Timelock) checkDelay(ctx context.Context, delay time.Duration) error {
	if delay == 0 {
		return nil
	}
	blocks, window, err := deploy.SlashableWindow(ctx, t.client, t.deployment.CoreAddresses)
	if err == nil && delay.Truncate(time.Second) <= window {
		return fmt.Errorf("the delay must be longer than the slashable window of %d blocks (about %v), so that "+
			"operators can leave before a change takes effect", blocks, window.Round(time.Second))
	}
	return err
}

func (t *Timelock) checkSlasher(ctx context.Context, address common.Address) error {
	if address == none {
		return nil
	}
	slasher, err := bindings.NewEquivocationSlasherCaller(address, t.client)
	if err != nil {
		return err
	}
	opts := &bind.CallOpts{Context: ctx}
	avs, err := slasher.AVS(opts)
	if err == nil {
		// Also call SHARE(), because AVS() alone does not distinguish a slasher from the deployment's other contracts.
		_, err = slasher.SHARE(opts)
	}
	if err != nil {
		return fmt.Errorf("check that %s is a slasher contract: %w", address, err)
	}
	if avs != t.deployment.EspressoAVS {
		return fmt.Errorf("the slasher %s belongs to a different AVS, %s", address, avs)
	}
	return t.checkSlasherSucceeds(ctx, address)
}

func (t *Timelock) checkStrategies(ctx context.Context, c Changes) error {
	if c.AddStrategy != none && c.AddStrategy != deploy.NativeETH {
		code, err := t.client.CodeAt(ctx, c.AddStrategy, nil)
		if err != nil {
			return fmt.Errorf("read the code of the strategy: %w", err)
		}
		if len(code) == 0 {
			return fmt.Errorf("there is no strategy contract at %s", c.AddStrategy)
		}
	}
	if c.UpdateStrategy != none {
		weight, err := t.avs.Multiplier(&bind.CallOpts{Context: ctx}, c.UpdateStrategy)
		if err != nil {
			return fmt.Errorf("read the weight of the strategy: %w", err)
		}
		if weight.Sign() == 0 {
			return fmt.Errorf("%s is not a strategy of this AVS; add it with --add-strategy", c.UpdateStrategy)
		}
	}
	return nil
}
