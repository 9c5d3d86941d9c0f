package enroll

import (
	"context"
	"fmt"
	"math/big"
	"strconv"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/internal/eth/position"
)

// Status is an operator's state on chain. Amounts of stake are in the token's smallest unit, and weights are in gwei.
// The fields that describe one strategy are for the configured one, or else for the first in the set that has stake.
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
	Deposited        *big.Int `json:"deposited"` // The own stake that remains after slashes.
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
	// because it is being deallocated or withdrawn, its strategy is retired, or the operator has left.
	SlashableGwei uint64 `json:"slashable_gwei"`
	// Stakes lists the slashable allocations in all strategies and both sets.
	Stakes []Stake `json:"stakes,omitempty"`
	// Position describes all of the operator's stake.
	Position *position.Position `json:"position,omitempty"`
}

// Stake is the stake in one strategy that an operator has allocated to one operator set.
type Stake struct {
	OperatorSet uint32         `json:"operator_set"`
	Strategy    common.Address `json:"strategy"`
	// TotalGwei is the weight of all shares that are delegated to the operator, and AllocatedGwei is the set's part.
	TotalGwei     uint64 `json:"total_gwei"`
	AllocatedGwei uint64 `json:"allocated_gwei"`
	MaxMagnitude  uint64 `json:"max_magnitude,string"` // Reduced by slashes.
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
	opts := &bind.CallOpts{Context: ctx, BlockNumber: new(big.Int).SetUint64(v.Block)}
	if err := o.positions(opts).Details(v.Position, o.chain); err != nil {
		return nil, err
	}
	s := statusOf(v.Position, o.cfg)
	if s.EtherWei, err = o.chain.BalanceAt(ctx, o.cfg.Wallet.Address, opts.BlockNumber); err != nil {
		return nil, fmt.Errorf("read the account's ether: %w", err)
	}
	s.Exact, s.BlockSeconds = s.exact(), o.blockTime(ctx).Seconds()
	if s.Member && o.cfg.Set == 0 {
		if s.FirstVote, err = o.firstVote(opts, v.JoinedBlock, v.JoinedEpoch); err != nil {
			return nil, err
		}
	}
	if o.cfg.BLS != nil {
		ours := v.KeyHash == registrarHash(o.cfg.BLS.Public())
		s.KeyIsOurs = &ours
	}
	return s, nil
}

// statusOf returns the fields of a status that follow from a position.
func statusOf(p *position.Position, c Config) *Status {
	set := p.Sets[c.Set]
	s := &Status{
		Block: p.Block, Operator: p.Operator.Hex(), OperatorSet: c.Set, OtherSet: p.Sets[1-c.Set].Member,
		IsOperator: p.IsOperator, DelayFromBlock: p.Delay.NextFrom, KeyRegistered: !p.KeyHash.IsZero(),
		Member: set.Member, Members: set.Members, Slashable: set.Slashable, SlashableUntil: set.SlashableUntil,
		JoinedAtBlock: p.JoinedBlock, Socket: p.Socket, Capacity: p.Capacity, DeallocationBlocks: p.DeallocationDelay,
		EjectionAfterBlock: p.EjectionAfter, EjectionForStake: p.EjectionForStake,
		WeightGwei: p.WeightGwei, MinimumWeightGwei: p.MinimumGwei, SlashableGwei: p.SlashableGwei(), Position: p,
		TokenBalance: new(big.Int), Deposited: new(big.Int), DelegatedShares: new(big.Int),
		PendingMagnitude: new(big.Int),
	}
	if p.Delay.Set {
		s.AllocationDelay = &p.Delay.Blocks
	}
	if slots := p.ForDeallocation(position.Scope{Sets: []uint32{c.Set}, Strategy: c.Strategy}); len(slots) > 0 {
		slot, strategy := slots[0], slots[0].Strategy
		s.Strategy, s.Unit, s.MaxMagnitude = strategy.Address.Hex(), Unit(strategy.Unit), strategy.MaxMagnitude
		s.TokenBalance, s.Deposited, s.DelegatedShares = strategy.Wallet.Int, strategy.Own.Int, strategy.Shares
		s.Magnitude, s.PendingMagnitude, s.EffectBlock = slot.Magnitude, big.NewInt(slot.Pending), slot.EffectBlock
		if !strategy.Native() {
			s.Token = strategy.Token.Hex()
		}
	}
	for _, slot := range p.Slots(0, 1) {
		if strategy := slot.Strategy; slot.Counts() && slot.Magnitude > 0 && p.Sets[slot.Set].Slashable {
			s.Stakes = append(s.Stakes, Stake{
				OperatorSet:   slot.Set,
				Strategy:      strategy.Address,
				TotalGwei:     slot.Weight(strategy.MaxMagnitude),
				AllocatedGwei: slot.Weight(slot.Magnitude),
				MaxMagnitude:  strategy.MaxMagnitude,
			})
		}
	}
	return s
}

// position returns the status's position. For a status that was decoded from JSON, it only has the registration.
func (s *Status) position() *position.Position {
	if s.Position != nil && s.Position.Block > 0 {
		return s.Position
	}
	p := &position.Position{Registration: position.Registration{
		Block: s.Block, IsOperator: s.IsOperator, JoinedBlock: s.JoinedAtBlock, Capacity: s.Capacity,
		EjectionAfter: s.EjectionAfterBlock, EjectionForStake: s.EjectionForStake,
		WeightGwei: s.WeightGwei, MinimumGwei: s.MinimumWeightGwei, DeallocationDelay: s.DeallocationBlocks,
	}}
	p.Sets[0] = position.Set{Member: s.InSetZero(), Slashable: s.Slashable, SlashableUntil: s.SlashableUntil}
	return p
}
