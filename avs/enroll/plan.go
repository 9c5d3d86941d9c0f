package enroll

import (
	"fmt"
	"math/big"
	"slices"
	"strings"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/KeyRegistrar"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/StrategyManager"
	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/contracts/bindings"
	core "github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/position"
)

// plan adds the steps that lead from the operator's state on chain to the configured one, and returns the selected
// stake. earlier is the selection of the run's previous plan, which stays valid although the run's own steps may have
// made other stake the first choice. plan is a pure function, so the BLS signature of RegisterKey is added later.
func plan(b *stepBuilder, v *chainState, c Config, earlier position.Joining) position.Joining {
	request := position.Request{Scope: c.scope(), Deposit: c.Deposit, Fraction: c.Magnitude}
	if earlier.Into != nil && v.Strategy(earlier.Into.Address) != nil {
		request.Into = earlier.Into.Address
	}
	j := v.Join(request)
	j.InSetOne = j.InSetOne || earlier.InSetOne
	warnOfDefault(b, c, j)
	planJoining(b, v, c, j)
	return j
}

// planJoining adds the steps that register the operator with the selected stake.
func planJoining(b *stepBuilder, v *chainState, c Config, j position.Joining) {
	if b.err = checkRegistration(v, c, j); b.err != nil {
		return
	}
	b.notes = j.After.LeftOut(true, j.Changes...)
	planOperator(b, v, c)
	if j.Into != nil {
		planDeposit(b, c, j.Into, j.Deposit)
	}
	planAllocations(b, v, c, j.Changes...)
	var sets []uint32
	for id, wanted := range []bool{true, j.InSetOne} {
		if wanted && !v.Sets[id].Member {
			sets = append(sets, uint32(id))
		}
	}
	if len(sets) > 0 {
		waitForWeight(b, v, c, j)
		waitForRejoin(b, v, sets)
	}
	if !v.Sets[0].Member {
		planKey(b, v, c)
	} else if c.Set == 0 && c.Socket != "" && c.Socket != v.Socket {
		planSocket(b, v, c)
	}
	planMembership(b, v, c, sets, j.Exposed())
}

func planOperator(b *stepBuilder, v *chainState, c Config) {
	d := c.Deployment
	if !v.IsOperator {
		b.call(BecomeOperator, d.DelegationManager, DelegationManager.DelegationManagerMetaData, "registerAsOperator",
			[]any{common.Address{}, c.AllocationDelay, c.MetadataURI},
			"register %s as an EigenLayer operator with an allocation delay of %d blocks", v.Operator,
			c.AllocationDelay)
		return
	}
	planMetadata(b, v, c)
	planDelay(b, v, c)
}

func planMetadata(b *stepBuilder, v *chainState, c Config) {
	if c.MetadataURI != "" && c.MetadataURI != v.metadataURI {
		b.call(UpdateMetadata, c.Deployment.DelegationManager, DelegationManager.DelegationManagerMetaData,
			"updateOperatorMetadataURI", []any{v.Operator, c.MetadataURI}, "set the operator's metadata URI to %s",
			c.MetadataURI)
	}
}

// planDelay sets the operator's first allocation delay, which is required to allocate, or changes it if requested.
func planDelay(b *stepBuilder, v *chainState, c Config) {
	if v.Delay.Set && (!c.ChangeDelay || v.Delay.Blocks == c.AllocationDelay) {
		return
	}
	if v.Delay.Err != nil { // Setting the delay again would restart the wait.
		b.err = fmt.Errorf("%w\nonly old logs show whether an allocation delay is pending: use an RPC that has them",
			v.Delay.Err)
		return
	}
	const until = "until the allocation delay is in effect (EigenLayer's configuration delay)"
	switch pending := v.Delay.NextFrom != 0; {
	case !pending || c.ChangeDelay && v.Delay.Next != c.AllocationDelay:
		b.call(SetDelay, c.Deployment.AllocationManager, AllocationManager.AllocationManagerMetaData,
			"setAllocationDelay", []any{v.Operator, c.AllocationDelay},
			"set the operator's allocation delay to %d blocks, in effect %d blocks later", c.AllocationDelay,
			v.ConfigurationDelay+1)
		if !v.Delay.Set {
			b.waitAfter(uint64(v.ConfigurationDelay)+1, until)
		}
	case !v.Delay.Set:
		b.waitFor(v.Block, v.Delay.NextFrom, until)
	}
}

func planDeposit(b *stepBuilder, c Config, s *position.Strategy, missing *big.Int) {
	if missing.Sign() == 0 {
		return
	}
	manager, amount := c.Deployment.StrategyManager, Unit(s.Unit).Format(missing)
	if s.Allowance.Cmp(missing) < 0 {
		b.call(Approve, s.Token, bindings.DevTokenMetaData, "approve", []any{manager, missing},
			"approve EigenLayer's StrategyManager to spend %s (token %s)", amount, s.Token)
	}
	b.call(Deposit, manager, StrategyManager.StrategyManagerMetaData, "depositIntoStrategy",
		[]any{s.Address, s.Token, missing}, "deposit %s into strategy %s", amount, s.Address)
}

// waitForWeight waits until the allocations have taken effect, because joining requires the weight.
func waitForWeight(b *stepBuilder, v *chainState, c Config, j position.Joining) {
	const until = "until the allocation takes effect (the operator's allocation delay)"
	if slices.ContainsFunc(j.Changes, position.Change.Raises) {
		delay := v.Delay.Blocks
		if !v.Delay.Set {
			delay = c.AllocationDelay
		}
		b.waitAfter(uint64(delay), until)
		return
	}
	var last uint64
	for _, slot := range v.Slots(0, 1) {
		if slot.Pending > 0 && slot.Weighs() && (slot.Set == 0 || j.InSetOne) {
			last = max(last, slot.EffectBlock)
		}
	}
	b.waitFor(v.Block, last, until)
}

func planKey(b *stepBuilder, v *chainState, c Config) {
	replace := replacesKey(v, c)
	if replace {
		b.call(RemoveKey, c.Deployment.KeyRegistrar, KeyRegistrar.KeyRegistrarMetaData, "deregisterKey",
			[]any{v.Operator, KeyRegistrar.OperatorSet{Avs: c.Deployment.EspressoAVS}},
			"permanently deregister the BLS key %s", v.KeyHash)
	}
	if replace || v.KeyHash == (core.Hash{}) {
		b.steps = append(b.steps, Step{Kind: RegisterKey, To: c.Deployment.KeyRegistrar, Gas: usualGas[RegisterKey],
			Text: "register the BLS key " + c.BLS.Public().String() + " with a proof of possession"})
	}
}

// recheckBlocks is the number of blocks between checks of whether an EigenLayer delay has ended, if its end is unknown
// because the RPC no longer has its log.
const recheckBlocks = 50

// waitForRejoin waits until the sets can no longer slash the operator, because EigenLayer only lets it rejoin then.
func waitForRejoin(b *stepBuilder, v *chainState, sets []uint32) {
	var last uint64
	for _, id := range sets {
		if set := v.Sets[id]; set.Slashable && set.SlashableUntil == 0 {
			b.waitFor(v.Block, v.Block+recheckBlocks, "until the next check of whether the operator can join again "+
				"after leaving (within %d blocks)", v.DeallocationDelay)
			return
		}
		last = max(last, v.ReleaseBlock(id))
	}
	b.waitFor(v.Block, last, "until the operator is no longer slashable after leaving, and can join again")
}

// planMembership joins the sets in one transaction, so that the weight in set 1 counts toward the minimum.
func planMembership(b *stepBuilder, v *chainState, c Config, sets []uint32, exposed []position.Change) {
	if len(sets) == 0 || b.err != nil {
		return
	}
	params := AllocationManager.IAllocationManagerTypesRegisterParams{Avs: v.AVS, OperatorSetIds: sets}
	var texts []string
	if slices.Contains(sets, 0) {
		params.Data, b.err = encodeString(c.Socket)
		texts = append(texts, fmt.Sprintf("operator set 0 with socket %q", c.Socket))
	}
	if slices.Contains(sets, 1) {
		texts = append(texts, "operator set 1, whose slashed stake pays the reporters of offenses")
	}
	text := strings.Join(texts, ", and ")
	if len(exposed) > 0 {
		text += "; this makes " + position.Risks(exposed)
	}
	b.call(Join, c.Deployment.AllocationManager, AllocationManager.AllocationManagerMetaData,
		"registerForOperatorSets", []any{v.Operator, params}, "join %s", text)
}

func encodeString(s string) ([]byte, error) {
	kind, err := abi.NewType("string", "", nil)
	if err != nil {
		return nil, err
	}
	return abi.Arguments{{Type: kind}}.Pack(s)
}
