package enroll

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/espresso-avs/espresso/internal/eth/position"
	"github.com/espresso-avs/espresso/internal/eth/position/nextsteps"
)

// statusLines builds a table with a name and a text on each line.
type statusLines struct{ strings.Builder }

func (l *statusLines) add(name, text string, a ...any) {
	_, _ = fmt.Fprintf(l, "%-12s %s\n", name, fmt.Sprintf(text, a...))
}

// String formats the status for display, with one fact per line and advice on what to do next.
func (s *Status) String() string {
	l := new(statusLines)
	for _, step := range s.NextSteps() {
		l.add("next", "%s", step)
	}
	return s.Summary() + l.String()
}

// Summary formats the status without the advice.
func (s *Status) Summary() string {
	l := new(statusLines)
	l.add("operator", "%s at block %d, with %s ETH for gas", s.Operator, s.Block, FormatUnits(s.EtherWei, 18))
	s.membership(l)
	s.weight(l)
	s.stake(l)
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
	slashable := position.FormatWeight(s.SlashableGwei)
	if p := s.position(); len(p.Strategies) > 0 {
		slashable = p.SlashableText()
	}
	if !s.InSetZero() && s.SlashableGwei > 0 {
		l.add("weight", "no voting weight, but %s can still be slashed", slashable)
		return
	}
	l.add("weight", "%s, the AVS requires %s", position.FormatWeight(s.WeightGwei),
		position.FormatWeight(s.MinimumWeightGwei))
	if s.SlashableGwei > s.WeightGwei+1 { // The two values are rounded differently.
		cause := "is leaving"
		if slices.ContainsFunc(s.position().Slots(0, 1), func(slot position.Slot) bool {
			return slot.Retired() && slot.Magnitude > 0
		}) {
			cause = "is leaving or retired,"
		}
		slashable += ", which includes stake that " + cause + " and has no voting weight"
	}
	l.add("slashable", "%s", slashable)
}

// stake adds where all of the operator's stake is.
func (s *Status) stake(l *statusLines) {
	p := s.position()
	for _, strategy := range p.Strategies {
		if text := strategy.DescribeStake(); text != "" {
			l.add("stake", "%s", text)
		}
		for _, a := range strategy.Allocations {
			l.add("allocated", "%s", p.DescribeAllocation(strategy, a))
		}
		if strategy.MaxMagnitude < FullMagnitude {
			l.add("slashed", "%s of the stake in %s was slashed, in this or another AVS",
				position.Percent(FullMagnitude-strategy.MaxMagnitude, FullMagnitude), strategy.Place())
		}
	}
	if len(p.Slashes) > 0 {
		l.add("slashed", "by this AVS in block %d%s", p.Slashes[0].Block, s.ago(p.Slashes[0].Block))
	} else if p.SlashesUnknown {
		l.add("slashed", "perhaps by this AVS; this RPC does not serve the logs that would show it")
	}
	if pod := p.Pod; pod != nil {
		l.add("pod", "%s; restaked validators: %d; it holds %s", pod.Address, pod.Validators,
			position.Ether.Format(pod.Balance.Int))
		if u := pod.Unrestaked; u == nil && !s.InSetZero() {
			l.add("pod", "validators that are not restaked are not shown; pass --beacon to find them")
		} else if u != nil && (u.Idle.Sign() > 0 || u.Exiting.Sign() > 0) {
			l.add("pod", "validators with %s are not restaked, and others with %s are exiting",
				position.Ether.Format(u.Idle.Int), position.Ether.Format(u.Exiting.Int))
		}
	}
	for _, w := range p.Withdrawals {
		when := "now"
		if left := w.ReadyFrom - min(w.ReadyFrom, s.Block); left > 0 {
			when = fmt.Sprintf("in %d blocks (block %d%s)", left, w.ReadyFrom, s.time(left))
		}
		l.add("withdrawal", "%s is queued, and can be completed %s", p.DescribeWithdrawal(w), when)
	}
}

// NextSteps returns what the operator must do until it votes, with commands and dates. After the operator has left,
// the steps lead to the return of its tokens instead.
func (s *Status) NextSteps() (steps []string) {
	options := nextsteps.Options{Now: time.Now(), BlockTime: time.Duration(s.BlockSeconds * float64(time.Second))}
	for _, step := range nextsteps.List(s.position(), options) {
		steps = append(steps, step.String())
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
