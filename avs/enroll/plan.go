package enroll

import (
	"cmp"
	"errors"
	"fmt"
	"math/big"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/KeyRegistrar"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/StrategyManager"
	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/contracts/bindings"
	core "github.com/espresso-avs/espresso/core/types"
)

// plan returns the steps that lead from the operator's state on chain to the configured one. It is a pure function, so
// the BLS signature that the RegisterKey step needs is added later.
func plan(v *chainState, c Config) ([]Step, error) {
	if c.Magnitude == 0 {
		c.Magnitude = cmp.Or(plannedMagnitude(v), FullMagnitude)
	}
	if err := checkRegistration(v, c); err != nil {
		return nil, err
	}
	b := new(stepBuilder)
	planOperator(b, v, c)
	planStake(b, v, c)
	planAllocation(b, v, c)
	if c.Set == 1 {
		planSecondSet(b, v, c)
		return b.steps, b.err
	}
	planKey(b, v, c)
	planMembership(b, v, c)
	return b.steps, b.err
}

func planOperator(b *stepBuilder, v *chainState, c Config) {
	d := c.Deployment
	if !v.isOperator {
		b.call(BecomeOperator, d.DelegationManager, DelegationManager.DelegationManagerMetaData, "registerAsOperator",
			[]any{common.Address{}, c.AllocationDelay, c.MetadataURI},
			"register %s as an EigenLayer operator with an allocation delay of %d blocks", v.operator,
			c.AllocationDelay)
		return
	}
	planMetadata(b, v, c)
	planDelay(b, v, c)
}

func planMetadata(b *stepBuilder, v *chainState, c Config) {
	if c.MetadataURI != "" && c.MetadataURI != v.metadataURI {
		b.call(UpdateMetadata, c.Deployment.DelegationManager, DelegationManager.DelegationManagerMetaData,
			"updateOperatorMetadataURI", []any{v.operator, c.MetadataURI}, "set the operator's metadata URI to %s",
			c.MetadataURI)
	}
}

// planDelay sets the operator's first allocation delay, which is required to allocate, or changes it if requested.
func planDelay(b *stepBuilder, v *chainState, c Config) {
	if v.delaySet && (!c.ChangeDelay || v.delay == c.AllocationDelay) {
		return
	}
	if v.delayErr != nil { // Setting the delay again would restart the wait.
		b.err = fmt.Errorf("%w\nonly old logs show whether an allocation delay is pending: use an RPC that has them",
			v.delayErr)
		return
	}
	const until = "until the allocation delay is in effect (EigenLayer's configuration delay)"
	switch pending := v.delayFrom != 0; {
	case !pending || c.ChangeDelay && v.nextDelay != c.AllocationDelay:
		b.call(SetDelay, c.Deployment.AllocationManager, AllocationManager.AllocationManagerMetaData,
			"setAllocationDelay", []any{v.operator, c.AllocationDelay},
			"set the operator's allocation delay to %d blocks, in effect %d blocks later", c.AllocationDelay,
			v.configuration+1)
		if !v.delaySet {
			b.waitAfter(uint64(v.configuration)+1, until)
		}
	case !v.delaySet:
		b.waitFor(v.head, v.delayFrom, until)
	}
}

// dust is the largest amount that rounding between tokens and shares can lose. It is too small to deposit.
var dust = big.NewInt(1_000)

// missingDeposit returns the amount of tokens that must be deposited to reach the target.
func missingDeposit(deposited, target *big.Int) *big.Int {
	missing := new(big.Int).Sub(target, deposited)
	if missing.Cmp(dust) <= 0 && deposited.Sign() > 0 || missing.Sign() < 0 {
		return new(big.Int)
	}
	return missing
}

func planStake(b *stepBuilder, v *chainState, c Config) {
	missing := missingDeposit(v.deposited, c.Deposit)
	if missing.Sign() == 0 {
		return
	}
	manager := c.Deployment.StrategyManager
	if v.allowance.Cmp(missing) < 0 {
		b.call(Approve, v.token, bindings.DevTokenMetaData, "approve", []any{manager, missing},
			"approve EigenLayer's StrategyManager to spend %s (token %s)", v.unit.Format(missing), v.token)
	}
	b.call(Deposit, manager, StrategyManager.StrategyManagerMetaData, "depositIntoStrategy",
		[]any{v.strategy, v.token, missing}, "deposit %s into strategy %s", v.unit.Format(missing), v.strategy)
}

// reachableMagnitude returns the desired magnitude, capped at what remains after slashes and other allocations.
func reachableMagnitude(v *chainState, desired uint64) uint64 {
	return min(desired, plannedMagnitude(v)+v.allocatable)
}

// plannedMagnitude returns the magnitude after the pending change has taken effect.
func plannedMagnitude(v *chainState) uint64 {
	sum := new(big.Int).Add(new(big.Int).SetUint64(v.allocated), v.pending)
	if sum.Sign() < 0 {
		return 0
	}
	return sum.Uint64()
}

func planAllocation(b *stepBuilder, v *chainState, c Config) {
	if plannedMagnitude(v) > c.Magnitude {
		b.err = errors.Join(b.err, checkMinimumStake(v, c, c.Magnitude))
		planDeallocation(b, v, c, c.Magnitude)
		return
	}
	target := reachableMagnitude(v, c.Magnitude)
	if plannedMagnitude(v) >= target {
		if !v.member && v.pending.Sign() > 0 {
			b.waitFor(v.head, v.effectBlock, "until the allocation takes effect (the operator's allocation delay)")
		}
		return
	}
	b.waitFor(v.head, v.effectBlock, "until the allocation's earlier change takes effect")
	b.call(Allocate, c.Deployment.AllocationManager, AllocationManager.AllocationManagerMetaData, "modifyAllocations",
		[]any{v.operator, []AllocationManager.IAllocationManagerTypesAllocateParams{{
			OperatorSet: AllocationManager.OperatorSet{Avs: c.Deployment.EspressoAVS, Id: c.Set},
			Strategies:  []common.Address{v.strategy}, NewMagnitudes: []uint64{target},
		}}}, "allocate %s of the stake in strategy %s to operator set %d of %s, which makes it slashable",
		percent(target), v.strategy, c.Set, c.Deployment.EspressoAVS)
	delay := v.delay
	if !v.isOperator || !v.delaySet {
		delay = c.AllocationDelay
	}
	if !v.member {
		b.waitAfter(uint64(delay), "until the allocation takes effect (the operator's allocation delay)")
	}
}

func planKey(b *stepBuilder, v *chainState, c Config) {
	replace := replacesKey(v, c)
	if replace {
		waitForRejoin(b, v)
		b.call(RemoveKey, c.Deployment.KeyRegistrar, KeyRegistrar.KeyRegistrarMetaData, "deregisterKey",
			[]any{v.operator, KeyRegistrar.OperatorSet{Avs: c.Deployment.EspressoAVS}},
			"permanently deregister the BLS key %s", v.keyHash)
	}
	if replace || v.keyHash == (core.Hash{}) {
		b.steps = append(b.steps, Step{Kind: RegisterKey, To: c.Deployment.KeyRegistrar, Gas: usualGas[RegisterKey],
			Text: "register the BLS key " + c.BLS.Public().String() + " with a proof of possession"})
	}
}

// recheckBlocks is the number of blocks between checks of whether an EigenLayer delay has ended, if its end is unknown
// because the RPC no longer has its log.
const recheckBlocks = 50

func waitForRejoin(b *stepBuilder, v *chainState) {
	if v.slashable && v.rejoinBlock == 0 {
		b.waitFor(v.head, v.head+recheckBlocks,
			"until the next check of whether the operator can join again after leaving (within %d blocks)",
			v.deallocationDelay)
	} else if v.slashable {
		b.waitFor(v.head, v.rejoinBlock,
			"until the operator is no longer slashable after leaving, and can join again")
	}
}

func planMembership(b *stepBuilder, v *chainState, c Config) {
	d := c.Deployment
	if v.member {
		if v.socket != c.Socket {
			planSocket(b, v, c)
		}
		return
	}
	// If the key is being replaced, planKey has already added the wait until the operator can rejoin.
	if !replacesKey(v, c) {
		waitForRejoin(b, v)
	}
	socket, err := encodeString(c.Socket)
	if err != nil {
		b.err = err
		return
	}
	b.call(Join, d.AllocationManager, AllocationManager.AllocationManagerMetaData, "registerForOperatorSets",
		[]any{v.operator, AllocationManager.IAllocationManagerTypesRegisterParams{Avs: d.EspressoAVS,
			OperatorSetIds: []uint32{0}, Data: socket}},
		"join operator set 0 with socket %q", c.Socket)
}

// planSecondSet plans to join the optional operator set 1, which uses the BLS key and the network address from set 0.
func planSecondSet(b *stepBuilder, v *chainState, c Config) {
	if v.member {
		return
	}
	waitForRejoin(b, v)
	d := c.Deployment
	b.call(Join, d.AllocationManager, AllocationManager.AllocationManagerMetaData, "registerForOperatorSets",
		[]any{v.operator, AllocationManager.IAllocationManagerTypesRegisterParams{Avs: d.EspressoAVS,
			OperatorSetIds: []uint32{1}}},
		"join operator set 1, whose slashed stake pays the reporters of offenses")
}

// setsToLeave returns the operator sets to leave. Leaving set 0 also leaves set 1, which requires it.
func setsToLeave(v *chainState, c Config) (ids []uint32) {
	if v.member {
		ids = append(ids, c.Set)
	}
	if c.Set == 0 && v.inOtherSet {
		ids = append(ids, 1)
	}
	return ids
}

// leaveStep returns the transaction that deregisters from the operator sets.
func leaveStep(v *chainState, c Config) (Step, error) {
	b := new(stepBuilder)
	b.call(Leave, c.Deployment.AllocationManager, AllocationManager.AllocationManagerMetaData,
		"deregisterFromOperatorSets",
		[]any{AllocationManager.IAllocationManagerTypesDeregisterParams{Operator: v.operator,
			Avs: c.Deployment.EspressoAVS, OperatorSetIds: setsToLeave(v, c)}},
		"leave operator sets %v; the stake loses its voting weight immediately, but stays slashable for %d more "+
			"blocks, so keep the node's safety record%s",
		setsToLeave(v, c), v.deallocationDelay, ejectionWarning(v, c, 0))
	if b.err != nil {
		return Step{}, b.err
	}
	return b.steps[0], nil
}

func encodeString(s string) ([]byte, error) {
	kind, err := abi.NewType("string", "", nil)
	if err != nil {
		return nil, err
	}
	return abi.Arguments{{Type: kind}}.Pack(s)
}

// percent formats a magnitude as a percentage of FullMagnitude.
func percent(magnitude uint64) string {
	return new(big.Rat).SetFrac(new(big.Int).Mul(big.NewInt(100), new(big.Int).SetUint64(magnitude)),
		new(big.Int).SetUint64(FullMagnitude)).FloatString(2) + " %"
}
