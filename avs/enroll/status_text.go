package enroll

import (
	"fmt"
	"math/big"
	"slices"
	"strings"
	"time"
)

// statusLines builds a table with a name and a text on each line.
type statusLines struct{ strings.Builder }

func (l *statusLines) add(name, text string, a ...any) {
	_, _ = fmt.Fprintf(l, "%-12s %s\n", name, fmt.Sprintf(text, a...))
}

// inETH formats a stake's value.
func inETH(gwei uint64) string { return FormatUnits(new(big.Int).SetUint64(gwei), 9) + " ETH" }

// String formats the status for display, with one fact per line and advice on what to do next.
func (s *Status) String() string {
	l := new(statusLines)
	for _, step := range s.NextSteps() {
		l.add("next", "%s", step)
	}
	return s.Summary() + l.String()
}

// Summary formats the status without the advice. It shows all stake as its value in ETH.
func (s *Status) Summary() string {
	l := new(statusLines)
	l.add("operator", "%s at block %d, with %s ETH for gas", s.Operator, s.Block, FormatUnits(s.EtherWei, 18))
	s.membership(l)
	s.weight(l)
	s.allocations(l)
	switch {
	case s.AllocationDelay != nil && *s.AllocationDelay > 0:
		l.add("eigenlayer", "operator, allocation delay %d blocks", *s.AllocationDelay)
	case s.AllocationDelay == nil && s.DelayFromBlock > s.Block:
		l.add("eigenlayer", "operator, allocation delay in effect in %s", s.until(s.DelayFromBlock))
	}
	if s.KeyRegistered && s.KeyIsOurs != nil && !*s.KeyIsOurs {
		l.add("bls key", "registered, but different from the key in the given keystore")
	}
	if s.EjectionAfterBlock > 0 {
		l.add("WARNING", "anyone can eject this operator after block %d", s.EjectionAfterBlock)
	}
	return l.String()
}

func (s *Status) membership(l *statusLines) {
	switch {
	case s.Member:
		l.add("member", "since block %d%s, socket %s", s.JoinedAtBlock, s.ago(s.JoinedAtBlock), s.Socket)
		if s.FirstVote != nil {
			l.add("votes", "%s", s.VotesFrom())
		}
	case s.Slashable && s.SlashableUntil == 0:
		l.add("member", "left; slashable for %d more blocks at most (this RPC has pruned the log with the exact block)",
			s.DeallocationBlocks)
	case s.Slashable:
		l.add("member", "left; slashable for %s", s.until(s.SlashableUntil))
	default:
		l.add("member", "no")
	}
	leaving := fmt.Sprintf("leaving takes %d blocks%s", s.DeallocationBlocks, s.time(uint64(s.DeallocationBlocks)))
	if s.OperatorSet == 0 {
		l.add("set 0", "%d of %d operators; %s", s.Members, s.Capacity, leaving)
	} else {
		l.add("set 1", "%d operators; %s", s.Members, leaving)
	}
}

// InSetZero reports whether the operator is a member of operator set 0, which it must be to vote.
func (s *Status) InSetZero() bool {
	return s.OperatorSet == 0 && s.Member || s.OperatorSet == 1 && s.OtherSet
}

// weight adds the voting weight and the slashable stake.
func (s *Status) weight(l *statusLines) {
	if !s.InSetZero() && s.SlashableGwei > 0 {
		l.add("weight", "no voting weight, but %s can still be slashed", inETH(s.SlashableGwei))
		return
	}
	l.add("weight", "%s, the AVS requires %s", inETH(s.WeightGwei), inETH(s.MinimumWeightGwei))
	if s.SlashableGwei > s.WeightGwei+1 { // The two values are rounded differently.
		l.add("slashable", "%s, which includes stake that is leaving and has no voting weight", inETH(s.SlashableGwei))
	} else {
		l.add("slashable", "%s", inETH(s.SlashableGwei))
	}
}

// allocations adds the stake in each strategy, and what was slashed of it.
func (s *Status) allocations(l *statusLines) {
	slashed := func(maximum uint64, where string) {
		if maximum < FullMagnitude {
			l.add("slashed", "%s of the stake in %s was slashed, in this or another AVS",
				percent(FullMagnitude-maximum), where)
		}
	}
	for _, stake := range s.Stakes {
		where := "strategy " + stake.Strategy.Hex()
		if stake.Strategy == beaconStrategy {
			where = "EigenPods"
		}
		l.add("stake", "%s of %s in %s is allocated to set %d", inETH(stake.AllocatedGwei), inETH(stake.TotalGwei),
			where, stake.OperatorSet)
		slashed(stake.MaxMagnitude, "this strategy")
	}
	if !slices.ContainsFunc(s.Stakes, func(stake Stake) bool { return stake.Strategy.Hex() == s.Strategy }) {
		slashed(s.MaxMagnitude, "strategy "+s.Strategy)
	}
	if len(s.Stakes) == 0 {
		l.add("tokens", "%s deposited, %s in the account", s.Unit.Format(s.Deposited), s.Unit.Format(s.TokenBalance))
	}
	if s.EffectBlock > s.Block {
		l.add("allocation", "changes by %s %% in %s", FormatUnits(s.PendingMagnitude, 16), s.until(s.EffectBlock))
	}
}

// NextSteps returns what the operator must do, with the deadlines. The most urgent step comes first.
func (s *Status) NextSteps() (steps []string) {
	tooLittle := s.InSetZero() && s.WeightGwei < max(s.MinimumWeightGwei, 1)
	if tooLittle {
		steps = append(steps, "raise the stake with `espresso operator stake`, because it is below the minimum"+
			depositAdvice(s.PendingMagnitude))
	}
	if s.EjectionAfterBlock > 0 {
		steps = append(steps, "cancel the ejection with `espresso operator contest --broadcast` within "+
			s.until(s.EjectionAfterBlock))
	}
	switch {
	case s.InSetZero():
	case s.Slashable || s.SlashableGwei > 0:
		steps = append(steps, "keep the BLS key secret and its slashing protection database for "+s.Leaving())
	case s.JoinedAtBlock > 0:
		steps = append(steps, "withdraw the stake with `espresso operator withdrawal` or `espresso operator pod "+
			"withdraw`, or rejoin with `espresso operator register`")
	default:
		steps = append(steps, "join with `espresso operator register`")
	}
	return steps
}

// ago formats the approximate time since a block, with a leading comma.
func (s *Status) ago(block uint64) string {
	if s.BlockSeconds == 0 {
		return ""
	}
	return s.time(s.Block-min(block, s.Block)) + " ago"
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
	if first.Begun {
		return fmt.Sprintf("since epoch %d", first.Epoch)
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
