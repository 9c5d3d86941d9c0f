// Package position describes where an operator's stake is at one block. The operator commands, `status` and the doctor
// all read it here, and compute their plans from the difference between it and their goal.
//
// Amounts are tokens that remain after slashes, at the current share price. Weights are computed as in EspressoAVS. The
// package only reads the chain.
package position

import (
	"math/big"
	"slices"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/core/types"
)

// Full is the magnitude of a strategy that has never been slashed. It is also the fraction that stands for 100%.
const Full uint64 = 1e18

// Position is an operator's stake in EigenLayer, and its registration with this AVS. Its JSON encoding is a part of
// the output of `espresso operator status`.
type Position struct {
	Registration `json:"-"`

	Sets [2]Set `json:"sets"`
	// Strategies has the strategies of set 0, those of set 1, and any other in which the operator has stake.
	Strategies  []*Strategy  `json:"strategies"`
	Withdrawals []Withdrawal `json:"withdrawals"` // The operator's own queued withdrawals, oldest first.

	// Only Reader.Details sets the following fields.
	Pod     *Pod    `json:"pod,omitempty"`
	Slashes []Slash `json:"slashes"` // This AVS's slashes within the last slashable window, newest first.
	// SlashesUnknown is true if stake was slashed, and the logs that would name the AVS could not be read.
	SlashesUnknown bool `json:"slashes_unknown,omitempty"`
	// Gloas is true if that fork of Ethereum is active. EigenPods then accept no proofs of validators.
	Gloas bool `json:"-"`
}

// Registration is the part of a position that does not depend on a strategy.
type Registration struct {
	Block    uint64
	Operator common.Address
	AVS      common.Address

	IsOperator  bool
	DelegatedTo common.Address
	Delay       Delay

	KeyHash     types.Hash // KeyRegistrar's hash of the operator's key for set 0, or zero.
	CurrentKey  types.Hash // EspressoAVS's hash of the key with which the operator last joined.
	Socket      string     // The last registered socket, which stays after leaving.
	JoinedBlock uint64     // The L1 block in which the operator last joined set 0, or 0.
	JoinedEpoch uint64     // The light client's epoch at that block.

	EjectionAfter    uint64 // The block after which anyone can eject the operator, or 0.
	EjectionForStake bool   // Whether the reason is insufficient stake.

	WeightGwei  uint64 // The voting weight in both sets, as the contract reports it.
	MinimumGwei uint64
	Capacity    uint32

	// EigenLayer's delays, in blocks.
	DeallocationDelay, WithdrawalDelay, ConfigurationDelay uint32
}

// Delay is an operator's allocation delay.
type Delay struct {
	Set    bool
	Blocks uint32
	// NextFrom is the block at which a pending delay of Next blocks takes effect, or 0. Reader.PendingDelay sets them,
	// or Err if the logs cannot be read.
	NextFrom uint64
	Next     uint32
	Err      error
}

// Set is the operator's membership in one of this AVS's operator sets.
type Set struct {
	ID        uint32 `json:"id"`
	Member    bool   `json:"member"`
	Slashable bool   `json:"slashable"`
	// SlashableUntil is the last block in which a former member can be slashed. It is 0 if the log of its departure has
	// been pruned.
	SlashableUntil uint64 `json:"slashable_until_block,omitempty"`
	Members        uint64 `json:"-"`
}

// Strategy is the operator's stake in one strategy. Own and Delegated exclude queued withdrawals.
type Strategy struct {
	Address common.Address `json:"strategy"`
	Token   common.Address `json:"token"` // Zero for native ETH.
	Unit    Unit           `json:"unit"`
	Sets    []uint32       `json:"operator_sets"` // This AVS's sets that include the strategy.
	// RetiredIn lists those of Sets in which the strategy is retired. Its stake there is slashable, but has no weight.
	RetiredIn []uint32 `json:"retired_in_sets,omitempty"`

	Wallet    Amount `json:"wallet"` // The tokens in the operator's account. It is 0 for native ETH.
	Own       Amount `json:"own"`
	Delegated Amount `json:"delegated"`
	// Slashable is what this AVS can slash. It includes stake that is being deallocated or withdrawn.
	Slashable    Amount       `json:"slashable"`
	MaxMagnitude uint64       `json:"max_magnitude,string"` // Slashes reduce it.
	Allocations  []Allocation `json:"allocations"`          // To the operator sets of all AVSs.

	Free          uint64   `json:"-"` // The magnitude that no operator set holds.
	Shares        *big.Int `json:"-"` // The shares behind Own and Delegated.
	DepositShares *big.Int `json:"-"` // EigenLayer's measure of the own stake, which slashes do not reduce.
	QueuedShares  *big.Int `json:"-"` // The shares of all stakers' withdrawals that can still be slashed.
	Allowance     *big.Int `json:"-"` // The tokens that StrategyManager may take from the account.
	Multiplier    *big.Int `json:"-"` // The value of 1e18 shares, in wei. It stays after a retirement or a removal.
	Price         *big.Int `json:"-"` // The tokens for PriceShares shares.
}

// Allocation is the part of a strategy's stake that one operator set can slash.
type Allocation struct {
	AVS         common.Address `json:"avs"`
	Set         uint32         `json:"operator_set"`
	Magnitude   uint64         `json:"magnitude,string"`
	Pending     int64          `json:"pending_magnitude,string"` // The change that applies at EffectBlock.
	EffectBlock uint64         `json:"effect_block,omitempty"`
	Amount      Amount         `json:"amount"` // The value of Magnitude.
}

// Planned returns the magnitude after the pending change.
func (a Allocation) Planned() uint64 { return uint64(max(int64(a.Magnitude)+a.Pending, 0)) }

// Withdrawal is a queued withdrawal, which can be slashed until it is ready.
type Withdrawal struct {
	ReadyFrom uint64 `json:"ready_from_block"`
	Parts     []Part `json:"parts"`

	Raw DelegationManager.IDelegationManagerTypesWithdrawal `json:"-"` // The argument that completes it.
}

// Part is what a withdrawal takes from one strategy.
type Part struct {
	Strategy common.Address `json:"strategy"`
	Amount   Amount         `json:"amount"`
	Shares   *big.Int       `json:"-"`
}

// NativeETH returns the native ETH in the withdrawal, or nil if it only has tokens.
func (w Withdrawal) NativeETH() *big.Int {
	for _, part := range w.Parts {
		if part.Strategy == deploy.NativeETH {
			return part.Amount.Int
		}
	}
	return nil
}

// Pod is the operator's EigenPod. Its stake is in the strategy for native ETH.
type Pod struct {
	Address        common.Address `json:"address"`
	Validators     uint64         `json:"validators"` // The restaked validators whose exit no checkpoint has counted.
	Balance        Amount         `json:"balance"`
	Payable        Amount         `json:"payable"` // The part of Balance that an EigenPod checkpoint has counted.
	OpenCheckpoint bool           `json:"open_checkpoint"`
	// Unrestaked is nil unless a beacon node was asked, because Ethereum's contracts do not know such validators.
	Unrestaked *Unrestaked `json:"not_restaked,omitempty"`
}

// Unrestaked is the ETH of validators that withdraw to a pod but are not restaked.
type Unrestaked struct {
	Idle    Amount `json:"idle"`    // It can be restaked once its validators are active.
	Exiting Amount `json:"exiting"` // It is on its way to the pod.
}

// Idle returns the ETH that is known to be waiting for `pod verify`. pod may be nil.
func (pod *Pod) Idle() *big.Int {
	if pod == nil || pod.Unrestaked == nil {
		return new(big.Int)
	}
	return pod.Unrestaked.Idle.Int
}

// Slash is a slash by this AVS.
type Slash struct {
	Block uint64 `json:"block"`
	Set   uint32 `json:"operator_set"`
}

// Strategy returns the strategy with the given address, or nil.
func (p *Position) Strategy(address common.Address) *Strategy {
	if i := slices.IndexFunc(p.Strategies, func(s *Strategy) bool { return s.Address == address }); i >= 0 {
		return p.Strategies[i]
	}
	return nil
}

// Required returns the least weight with which an operator votes, in gwei.
func (p *Position) Required() uint64 { return max(p.MinimumGwei, 1) }

// ReleaseBlock returns the first block in which a set that the operator has left can no longer slash it, or 0 if that
// is already the case. The operator can then rejoin the set, and deallocate from it without a delay. If the block is
// unknown, ReleaseBlock returns the latest possible one.
func (p *Position) ReleaseBlock(set uint32) uint64 {
	switch s := p.Sets[set]; {
	case s.Member || !s.Slashable:
		return 0
	case s.SlashableUntil == 0:
		return p.Block + uint64(p.DeallocationDelay) + 1
	default:
		return s.SlashableUntil + 1
	}
}

// Queued returns the operator's own tokens that are queued for withdrawal from a strategy.
func (p *Position) Queued(s *Strategy) *big.Int {
	sum := new(big.Int)
	for _, w := range p.Withdrawals {
		for _, part := range w.Parts {
			if part.Strategy == s.Address {
				sum.Add(sum, part.Amount.Int)
			}
		}
	}
	return sum
}

// Withdrawable returns the strategies whose own stake an operator withdraws when it leaves the given sets. They count
// or have counted in one of those sets, and are not allocated to a set of this AVS in which the operator stays.
func (p *Position) Withdrawable(sets ...uint32) (out []*Strategy) {
	for _, s := range p.Strategies {
		used, kept := s.Removed() && slices.Contains(sets, 0), false
		for set := range uint32(2) {
			slot := p.Slot(s, set)
			if slices.Contains(sets, set) {
				used = used || slot.Counts()
			} else {
				kept = kept || p.Sets[set].Member && slot.Planned() > 0
			}
		}
		if used && !kept && s.Own.Sign() > 0 {
			out = append(out, s)
		}
	}
	return out
}

// BacksOtherAVS reports whether a part of the strategy's stake stays allocated to a different AVS.
func (p *Position) BacksOtherAVS(s *Strategy) bool {
	return slices.ContainsFunc(s.Allocations, func(a Allocation) bool { return a.AVS != p.AVS && a.Planned() > 0 })
}

// WithStake returns a copy of the position in which the operator's own stake in a strategy has changed by an amount of
// tokens, which may be negative. It does not update the wallet, the allocations' amounts or WeightGwei.
func (p *Position) WithStake(strategy common.Address, tokens *big.Int) *Position {
	next, changed := *p, *p.Strategy(strategy)
	changed.Own = Amount{new(big.Int).Add(changed.Own.Int, tokens)}
	changed.Shares = new(big.Int).Add(changed.Shares, changed.SharesFor(tokens))
	if changed.Shares.Sign() < 0 { // Rounding can take one share too many.
		changed.Shares = new(big.Int)
	}
	next.Strategies = slices.Clone(p.Strategies)
	next.Strategies[slices.Index(p.Strategies, p.Strategy(strategy))] = &changed
	return &next
}

// Native reports whether the strategy is native ETH, which is staked through EigenPods.
func (s *Strategy) Native() bool { return s.Address == deploy.NativeETH }

// Removed reports whether this AVS has accepted the strategy in the past, but no longer does.
func (s *Strategy) Removed() bool { return len(s.Sets) == 0 && s.Multiplier.Sign() > 0 }

// Accepted reports whether stake in the strategy has weight in at least one of this AVS's sets.
func (s *Strategy) Accepted() bool { return len(s.Sets) > len(s.RetiredIn) }

// Place names the strategy in a sentence.
func (s *Strategy) Place() string {
	if s.Native() {
		return "EigenPods"
	}
	return "strategy " + s.Address.Hex()
}

// Describe names an amount of the strategy's stake in a sentence.
func (s *Strategy) Describe(tokens *big.Int) string {
	return s.Unit.Format(tokens) + " in " + s.Place()
}
