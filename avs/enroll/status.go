package enroll

import (
	"context"
	"math/big"
	"strconv"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
)

// Status is an operator's state on chain. Amounts of stake are in the token's smallest unit, and weights are in gwei.
type Status struct {
	Block            uint64   `json:"block"`
	Operator         string   `json:"operator"`
	OperatorSet      uint32   `json:"operator_set"` // The set that the other fields describe.
	EtherWei         *big.Int `json:"ether_wei"`
	IsOperator       bool     `json:"is_operator"`
	AllocationDelay  *uint32  `json:"allocation_delay,omitempty"` // In blocks, if one is in effect.
	DelayFromBlock   uint64   `json:"allocation_delay_from_block,omitempty"`
	Strategy         string   `json:"strategy"`
	Token            string   `json:"token,omitempty"`
	Unit             Unit     `json:"unit"` // The unit of the amounts of stake.
	TokenBalance     *big.Int `json:"token_balance"`
	Deposited        *big.Int `json:"deposited"`
	DelegatedShares  *big.Int `json:"delegated_shares"`
	Magnitude        uint64   `json:"magnitude"`         // The allocated fraction, of 1e18.
	PendingMagnitude *big.Int `json:"pending_magnitude"` // The pending change to Magnitude.
	EffectBlock      uint64   `json:"effect_block,omitempty"`
	MaxMagnitude     uint64   `json:"max_magnitude"` // Reduced by slashes.
	KeyRegistered    bool     `json:"key_registered"`
	KeyIsOurs        *bool    `json:"key_is_ours,omitempty"` // Only set if a BLS key was given.
	Member           bool     `json:"member"`
	Slashable        bool     `json:"slashable"`
	SlashableUntil   uint64   `json:"slashable_until_block,omitempty"` // Only set after leaving.
	JoinedAtBlock    uint64   `json:"joined_at_block,omitempty"`
	// FirstVote is the first epoch whose stake table includes the operator. It is only set for a member of the operator
	// set.
	FirstVote *FirstVote `json:"first_vote,omitempty"`
	// BlockSeconds is the recent block time, or 0 if it is unknown.
	BlockSeconds float64 `json:"block_seconds,omitempty"`
	Socket       string  `json:"socket,omitempty"`
	OtherSet     bool    `json:"member_of_other_set"`
	// EjectionAfterBlock is set if the operator's removal from the operator set is pending. The operator can contest it
	// until that block.
	EjectionAfterBlock uint64 `json:"ejection_after_block,omitempty"`
	EjectionForStake   bool   `json:"ejection_for_stake,omitempty"` // Whether the reason is insufficient stake.
	WeightGwei         uint64 `json:"weight_gwei"`                  // The total for both sets.
	MinimumWeightGwei  uint64 `json:"minimum_weight_gwei"`
	Members            uint64 `json:"members"`
	Capacity           uint32 `json:"capacity"`
	DeallocationBlocks uint32 `json:"deallocation_delay_blocks"`
	Exact              Exact  `json:"exact"`
	// SlashableGwei is the value that the AVS can slash in both sets. It includes stake that has no voting weight
	// because it is being deallocated or withdrawn, or because the operator has left.
	SlashableGwei uint64 `json:"slashable_gwei"`
	// Stakes lists the slashable allocations in all strategies and both sets.
	Stakes []Stake `json:"stakes,omitempty"`
}

// Exact repeats the large numbers of a Status as strings, because many JSON parsers would round them.
type Exact struct {
	EtherWei         string `json:"ether_wei"`
	TokenBalance     string `json:"token_balance"`
	Deposited        string `json:"deposited"`
	DelegatedShares  string `json:"delegated_shares"`
	Magnitude        string `json:"magnitude"`
	PendingMagnitude string `json:"pending_magnitude"`
	MaxMagnitude     string `json:"max_magnitude"`
}

func (s *Status) exact() Exact {
	return Exact{EtherWei: s.EtherWei.String(), TokenBalance: s.TokenBalance.String(), Deposited: s.Deposited.String(),
		DelegatedShares: s.DelegatedShares.String(), Magnitude: strconv.FormatUint(s.Magnitude, 10),
		PendingMagnitude: s.PendingMagnitude.String(), MaxMagnitude: strconv.FormatUint(s.MaxMagnitude, 10)}
}

// Status reads the operator's current state. It sends no transactions.
func (o *Operator) Status(ctx context.Context) (*Status, error) {
	v, err := o.readState(ctx)
	if err != nil {
		return nil, err
	}
	s := &Status{
		Block: v.head, Operator: v.operator.Hex(), OperatorSet: o.cfg.Set, OtherSet: v.inOtherSet,
		EjectionAfterBlock: v.ejection, EjectionForStake: v.ejectForStake, EtherWei: v.ether, IsOperator: v.isOperator,
		DelayFromBlock: v.delayFrom,
		Strategy:       v.strategy.Hex(), Unit: v.unit, TokenBalance: v.balance, Deposited: v.deposited,
		DelegatedShares: v.shares,
		Magnitude:       v.allocated, PendingMagnitude: v.pending, EffectBlock: v.effectBlock, MaxMagnitude: v.maximum,
		KeyRegistered: !v.keyHash.IsZero(), Member: v.member, Slashable: v.slashable, JoinedAtBlock: v.joined,
		Socket:     v.socket,
		WeightGwei: v.weight, MinimumWeightGwei: v.minimum, Members: v.members, Capacity: v.capacity,
		DeallocationBlocks: v.deallocationDelay,
	}
	s.Exact = s.exact()
	if v.strategy != beaconStrategy {
		s.Token = v.token.Hex()
	}
	s.BlockSeconds = o.blockTime(ctx).Seconds()
	opts := &bind.CallOpts{Context: ctx, BlockNumber: new(big.Int).SetUint64(v.head)}
	if s.SlashableGwei, s.Stakes, err = o.slashableGwei(opts); err != nil {
		return nil, err
	}
	if v.member && o.cfg.Set == 0 {
		if s.FirstVote, err = o.firstVote(opts, v.joined, v.joinedEpoch); err != nil {
			return nil, err
		}
	}
	if v.delaySet {
		s.AllocationDelay = &v.delay
	}
	if o.cfg.BLS != nil {
		ours := v.keyHash == registrarHash(o.cfg.BLS.Public())
		s.KeyIsOurs = &ours
	}
	if v.rejoinBlock > 0 {
		s.SlashableUntil = v.rejoinBlock - 1
	}
	return s, nil
}
