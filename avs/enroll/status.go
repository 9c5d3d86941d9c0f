package enroll

import (
	"context"
	"fmt"
	"math/big"
	"strconv"
	"strings"
	"time"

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
	if s.SlashableGwei, err = o.slashableGwei(opts); err != nil {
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

// String formats the status for display, with one fact per line and advice on what to do next.
func (s *Status) String() string {
	b := new(strings.Builder)
	line := func(name, text string, a ...any) { fmt.Fprintf(b, "%-12s %s\n", name, fmt.Sprintf(text, a...)) }
	line("operator", "%s at block %d", s.Operator, s.Block)
	line("ether", "%s", FormatUnits(s.EtherWei, 18))
	switch {
	case !s.IsOperator:
		line("eigenlayer", "not an operator yet: register it with `espresso operator register`")
	case s.AllocationDelay != nil:
		line("eigenlayer", "operator, allocation delay %d blocks", *s.AllocationDelay)
	case s.DelayFromBlock > s.Block:
		line("eigenlayer", "operator, allocation delay in effect in %s", s.until(s.DelayFromBlock))
	default:
		line("eigenlayer", "operator without an allocation delay: `espresso operator register` sets it")
	}
	line("stake", "%s deposited, %s shares delegated in total, %s in the account", s.Unit.Format(s.Deposited),
		FormatUnits(s.DelegatedShares, 18), s.Unit.Format(s.TokenBalance))
	line("allocation", "%s of the stake to operator set %d", percent(s.Magnitude), s.OperatorSet)
	if s.EffectBlock > s.Block {
		line("", "a change by %s takes effect in %s", FormatUnits(s.PendingMagnitude, 18), s.until(s.EffectBlock))
	}
	if s.MaxMagnitude < FullMagnitude {
		line("slashed", "%s of the stake in this strategy was slashed, in this or another AVS",
			percent(FullMagnitude-s.MaxMagnitude))
	}
	switch {
	case !s.KeyRegistered:
		line("bls key", "none registered")
	case s.KeyIsOurs != nil && !*s.KeyIsOurs:
		line("bls key", "registered, but different from the key in the given keystore")
	default:
		line("bls key", "registered")
	}
	s.membership(line)
	return b.String()
}

func (s *Status) membership(line func(string, string, ...any)) {
	switch {
	case s.Member:
		line("member", "since block %d, socket %s", s.JoinedAtBlock, s.Socket)
		if s.FirstVote != nil {
			line("votes", "%s", s.VotesFrom())
		}
	case s.Slashable && s.SlashableUntil == 0:
		line("member", "left; slashable for %d more blocks at most (this RPC has pruned the log with the exact block)",
			s.DeallocationBlocks)
	case s.Slashable:
		line("member", "left; slashable for %s", s.until(s.SlashableUntil))
	default:
		line("member", "no")
	}
	s.weight(line)
	leaving := fmt.Sprintf("leaving takes %d blocks%s", s.DeallocationBlocks, s.time(uint64(s.DeallocationBlocks)))
	if s.OperatorSet == 0 {
		line("set 0", "%d of %d operators; %s", s.Members, s.Capacity, leaving)
	} else {
		line("set 1", "%d operators; %s", s.Members, leaving)
	}
	s.ejection(line)
}

// weight prints the voting weight, and the slashable stake if that is larger.
func (s *Status) weight(line func(string, string, ...any)) {
	inSetZero := s.Member
	if s.OperatorSet == 1 {
		inSetZero = s.OtherSet
	}
	if !inSetZero && s.SlashableGwei > 0 {
		line("weight", "no voting weight, but %d gwei can still be slashed", s.SlashableGwei)
		return
	}
	line("weight", "%d gwei, the AVS requires %d", s.WeightGwei, s.MinimumWeightGwei)
	if s.SlashableGwei > s.WeightGwei+1 { // The two values are rounded differently.
		line("slashable", "%d gwei, which includes stake that is leaving and has no voting weight", s.SlashableGwei)
	}
}

// Leaving describes how long the stake stays slashable after leaving. If the operator has left, it gives the remaining
// time.
func (s *Status) Leaving() string {
	if s.Member || s.SlashableUntil == 0 {
		return fmt.Sprintf("%d blocks%s", s.DeallocationBlocks, s.time(uint64(s.DeallocationBlocks)))
	}
	return s.until(s.SlashableUntil)
}

// until formats the number of blocks and the time until a block.
func (s *Status) until(block uint64) string {
	left := block - min(block, s.Block)
	return fmt.Sprintf("%d more blocks (until block %d%s)", left, block, s.time(left))
}

// time formats the approximate duration of a number of blocks, with a leading comma.
func (s *Status) time(blocks uint64) string {
	if s.BlockSeconds == 0 {
		return ""
	}
	return ", about " + About(durationOf(blocks, time.Duration(s.BlockSeconds*float64(time.Second))))
}

// VotesFrom describes the first epoch in which the operator is in the stake table. It is empty for a non-member.
func (s *Status) VotesFrom() string {
	first := s.FirstVote
	if first == nil {
		return ""
	}
	text := fmt.Sprintf("from epoch %d on", first.Epoch)
	if !first.Certain {
		text += ", at the earliest"
	}
	if left := first.FromBlock - min(first.FromBlock, s.Block); left > 0 {
		text += fmt.Sprintf(", which begins in about %d blocks%s", left, s.time(left))
	}
	return text
}

// ejection prints a warning about a pending ejection, with the remedy.
func (s *Status) ejection(line func(string, string, ...any)) {
	if s.EjectionAfterBlock == 0 {
		return
	}
	left := s.EjectionAfterBlock - min(s.EjectionAfterBlock, s.Block)
	when := fmt.Sprintf("in %d blocks (after block %d%s)", left, s.EjectionAfterBlock, s.time(left))
	if s.EjectionForStake {
		line("WARNING",
			"anyone can eject this operator %s because of too little stake: raise it with `espresso operator stake`, "+
				"then run `espresso operator contest`%s", when, depositAdvice(s.PendingMagnitude))
	} else {
		line("WARNING", "anyone can eject this operator %s: to cancel the ejection, run `espresso operator contest`",
			when)
	}
}
