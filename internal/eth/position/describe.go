package position

import (
	"fmt"
	"slices"
	"strings"
)

// Risk states how much stake a change makes slashable, and whose it is.
func (c Change) Risk() string {
	s := c.Strategy
	text := s.Unit.Format(s.Portion(s.Total(), c.Target)) + " slashable"
	if !s.Native() {
		text += " (a weight of " + FormatWeight(c.Weight(c.Target)) + ")"
	}
	if c.TakesDelegated() {
		text += ", of which " + s.Unit.Format(s.Portion(s.Delegated.Int, c.Target)) + " belongs to delegators"
	}
	return text
}

// TakesDelegated reports whether the change's allocation includes stake of delegators.
func (c Change) TakesDelegated() bool { return c.Target > 0 && c.Strategy.hasDelegated() }

// Risks states how much stake the changes make slashable.
func Risks(changes []Change) string {
	var risks []string
	for _, c := range changes {
		risks = append(risks, c.Risk())
	}
	return strings.Join(risks, ", and ")
}

// Accepted lists the kinds of stake that this AVS accepts, with the way to add each.
func (p *Position) Accepted() string {
	var kinds []string
	for _, s := range p.Strategies {
		switch {
		case !s.Accepted() || s.MaxMagnitude == 0:
		case s.Native():
			kinds = slices.Insert(kinds, 0, "validators' ETH (start with `espresso operator pod create`)")
		default:
			kinds = append(kinds, fmt.Sprintf("%s (register with --strategy %s --deposit AMOUNT)", s.Unit.Symbol,
				s.Address))
		}
	}
	if len(kinds) == 0 {
		return "this operator has no strategy left in which it can stake"
	}
	return "this network accepts " + strings.Join(kinds, ", ") + ", and the same kinds of stake from delegators"
}

// SlashableText lists the stake that this AVS can slash, such as "32 ETH and 10 stETH".
func (p *Position) SlashableText() string {
	var amounts []string
	for _, s := range p.Strategies {
		if s.Slashable.Sign() > 0 {
			amounts = append(amounts, s.Unit.Format(s.Slashable.Int))
		}
	}
	if len(amounts) == 0 {
		return "0 ETH"
	}
	return strings.Join(amounts, " and ")
}

// DescribeWithdrawal names what a queued withdrawal contains.
func (p *Position) DescribeWithdrawal(w Withdrawal) string {
	var parts []string
	for _, part := range w.Parts {
		s := p.Strategy(part.Strategy)
		parts = append(parts, s.Unit.Format(part.Amount.Int)+" from "+s.Place())
	}
	return strings.Join(parts, " and ")
}

// DescribeOwn names the operator's own stake in some strategies, and warns if other AVSs rely on it.
func (p *Position) DescribeOwn(strategies ...*Strategy) string {
	var parts []string
	for _, s := range strategies {
		parts = append(parts, s.Describe(s.Own.Int))
	}
	if slices.ContainsFunc(strategies, p.BacksOtherAVS) {
		return strings.Join(parts, " and ") + " (other AVSs lose this stake too)"
	}
	return strings.Join(parts, " and ")
}

// DescribeAllocation states how much of a strategy an allocation holds, for which set, and how that will change.
func (p *Position) DescribeAllocation(s *Strategy, a Allocation) string {
	amount := func(magnitude uint64) string {
		if s.Total().Sign() == 0 {
			return Percent(magnitude, s.MaxMagnitude)
		}
		return s.Unit.Format(s.Portion(s.Total(), magnitude)) + " (" + Percent(magnitude, s.MaxMagnitude) + ")"
	}
	text := fmt.Sprintf("%s in %s to set %d", amount(a.Magnitude), s.Place(), a.Set)
	switch {
	case a.AVS != p.AVS:
		text += " of the AVS " + a.AVS.Hex()
	case !slices.Contains(s.Sets, a.Set):
		text += ", which no longer accepts it"
	case !p.Sets[a.Set].Member:
		text += ", of which the operator is not a member"
	case slices.Contains(s.RetiredIn, a.Set):
		text += ", where the strategy is retired, so this stake has no weight but is still slashable"
	}
	if a.Pending != 0 {
		text += fmt.Sprintf("; becomes %s in block %d", amount(a.Planned()), a.EffectBlock)
	}
	return text
}

// LeftOut describes the stake that a command about allocations does not touch, because it only acts on the given slots.
// It always includes allocations that stay. If unallocated is true, it also includes stake that could be allocated.
func (p *Position) LeftOut(unallocated bool, acted ...Change) (notes []string) {
	for _, slot := range p.Slots(0, 1) {
		s := slot.Strategy
		flags := fmt.Sprintf("pass --set %d --strategy %s", slot.Set, s.Address)
		switch {
		case slices.ContainsFunc(acted, func(c Change) bool { return c.Same(slot) }):
		case slot.Planned() > 0 && slot.Set == 1 && !p.Sets[1].Member && unallocated && !slot.Retired():
			notes = append(notes, fmt.Sprintf("%s is allocated to set 1, which the operator has not joined; to join "+
				"it, run `espresso operator register --set 1`", s.Describe(s.Portion(s.Total(), slot.Planned()))))
		case slot.Planned() > 0 && len(acted) > 0:
			notes = append(notes, fmt.Sprintf("%s stays allocated to set %d; to change that, %s",
				s.Describe(s.Portion(s.Total(), slot.Planned())), slot.Set, flags))
		case unallocated && slot.Planned() == 0 && slot.usable() &&
			!slices.ContainsFunc(acted, func(c Change) bool { return c.Strategy.Address == s.Address }):
			notes = append(notes, fmt.Sprintf("%s is not allocated to set %d; to allocate it, %s",
				s.Describe(s.Total()), slot.Set, flags))
		}
	}
	return notes
}

// EjectionWarning returns a warning to append to a step after which a member has the given weight in gwei, or "" if
// that is enough.
func (p *Position) EjectionWarning(weight uint64) string {
	if !p.Sets[0].Member || weight >= p.MinimumGwei {
		return ""
	}
	return fmt.Sprintf("; WARNING: the remaining weight of %s is below the minimum of %s, so anyone can start the "+
		"operator's ejection", FormatWeight(weight), FormatWeight(p.MinimumGwei))
}

// DescribeStake states the own and delegated stake in the strategy, and the tokens in the account. It returns "" if
// there are none.
func (s *Strategy) DescribeStake() string {
	switch staked := s.Own.Sign() > 0 || s.hasDelegated(); {
	case !staked && s.Wallet.Sign() > 0:
		return "none in " + s.Place() + "; " + s.Unit.Format(s.Wallet.Int) + " in the account"
	case !staked:
		return ""
	}
	text := s.Unit.Format(s.Own.Int) + " of your own"
	if s.hasDelegated() {
		text += " and " + s.Unit.Format(s.Delegated.Int) + " of delegators"
	}
	if text += " in " + s.Place(); len(s.Sets) == 0 {
		text += ", which this AVS does not accept"
	} else if !s.Accepted() {
		text += ", which this AVS has retired"
	}
	if s.Wallet.Sign() > 0 {
		text += "; " + s.Unit.Format(s.Wallet.Int) + " more in the account"
	}
	return text
}

// NotWithdrawn describes the own stake that stays in EigenLayer if the operator only withdraws from the given strategy.
func (p *Position) NotWithdrawn(from *Strategy) (notes []string) {
	for _, s := range p.Strategies {
		if s != from && s.Own.Sign() > 0 {
			notes = append(notes, fmt.Sprintf("%s stays in EigenLayer; to withdraw it too, run `%s`",
				s.Describe(s.Own.Int), s.WithdrawCommand()))
		}
	}
	return notes
}

// WithdrawCommand returns the command that queues the withdrawal of all own stake in the strategy.
func (s *Strategy) WithdrawCommand() string {
	if s.Native() {
		return "espresso operator pod withdraw --amount all"
	}
	return fmt.Sprintf("espresso operator withdrawal queue --all --strategy %s", s.Address)
}
