package position

import (
	"cmp"
	"math/big"
	"slices"

	"github.com/ethereum/go-ethereum/common"
)

// Scope is the stake that a command may act on. Within it, the command chooses the strategy that holds the stake.
type Scope struct {
	Sets     []uint32
	Strategy common.Address // If it is not zero, the command only acts on this strategy, which the position must have.
}

// InScope returns the slots in a scope, those of set 0 first. If the scope's strategy is in none of its sets, the
// result is one slot that does not count.
func (p *Position) InScope(scope Scope) []Slot {
	slots := p.Slots(scope.Sets...)
	if scope.Strategy == (common.Address{}) {
		return slots
	}
	slots = slices.DeleteFunc(slots, func(s Slot) bool { return s.Strategy.Address != scope.Strategy })
	if len(slots) == 0 {
		return []Slot{p.Slot(p.Strategy(scope.Strategy), scope.Sets[0])}
	}
	return slots
}

// prefer orders slots by the first test that each one passes. The slots that pass none come last.
func prefer(slots []Slot, tests ...func(Slot) bool) []Slot {
	rank := func(s Slot) int {
		if i := slices.IndexFunc(tests, func(test func(Slot) bool) bool { return test(s) }); i >= 0 {
			return i
		}
		return len(tests)
	}
	slices.SortStableFunc(slots, func(a, b Slot) int { return rank(a) - rank(b) })
	return slots
}

// HasStake reports whether the slot's strategy counts, and has own or delegated stake. It ignores the few shares
// that rounding leaves after a slash and a withdrawal.
func (s Slot) HasStake() bool { return s.Counts() && s.Strategy.Total().Cmp(s.Strategy.dust()) > 0 }

func (s Slot) hasAllocatedStake() bool { return s.HasStake() && s.Allocated() }

func (s Slot) usable() bool { return s.HasStake() && s.Weighs() && s.Reachable() > 0 }

func (s Slot) hasAllocatedWeight() bool { return s.hasAllocatedStake() && s.Weighs() }

func (s Slot) hasUsableOwnStake() bool { return s.usable() && s.Strategy.hasOwn() }

// ForAllocation returns the slots in the order in which a command chooses one whose magnitude it sets. Existing
// allocations come first, so that a command which is meant to lower one never opens another. Unallocated stake of
// delegators comes last, because anyone can add some, and must not change what a command line means.
func (p *Position) ForAllocation(scope Scope) []Slot {
	return prefer(p.InScope(scope), Slot.hasAllocatedWeight, Slot.hasAllocatedStake, Slot.hasUsableOwnStake,
		Slot.usable, Slot.HasStake, Slot.Counts)
}

// forWeight is like ForAllocation, but puts the slots that give no weight last.
func (p *Position) forWeight(scope Scope) []Slot { return prefer(p.ForAllocation(scope), Slot.Weighs) }

// ForIncrease is like ForAllocation, for a command that can only raise an allocation. If the operator already has an
// allocation in set 0, its own stake in that set's first strategy comes first, as it has in every release.
func (p *Position) ForIncrease(scope Scope) []Slot {
	slots, zero := p.forWeight(scope), p.Slots(0)
	if !slices.ContainsFunc(zero, Slot.hasAllocatedStake) {
		return slots
	}
	return prefer(slots, func(s Slot) bool { return s.Same(zero[0]) && s.hasUsableOwnStake() })
}

// PreviousFraction returns the fraction that a former member is still deallocating, or the smallest one if there are
// several. It returns 0 if there is none, or if an allocation in the scope stays.
func (p *Position) PreviousFraction(scope Scope) (least uint64) {
	for _, slot := range p.InScope(scope) {
		switch {
		case slot.Planned() > 0:
			return 0
		case slot.Magnitude > 0 && !p.Sets[slot.Set].Member:
			// Rounding the rest down rounds the fraction up, so that it gives at least the same magnitude.
			rest := slot.Strategy.Portion(new(big.Int).SetUint64(Full), slot.Strategy.MaxMagnitude-slot.Magnitude)
			if fraction := Full - rest.Uint64(); least == 0 || fraction < least {
				least = fraction
			}
		}
	}
	return least
}

// ForDeallocation returns the slots in the order in which a command chooses one to deallocate.
func (p *Position) ForDeallocation(scope Scope) []Slot {
	return prefer(p.InScope(scope), Slot.hasAllocatedStake, Slot.Allocated, Slot.HasStake)
}

// ForDeposit returns the slots in the order in which a command chooses one to raise the own stake to a target. Tokens
// that are already allocated come first, and then those of which the operator has enough. The target is in the unit of
// the scope's first token, so a token with other decimals is never chosen unless the scope names it.
func (p *Position) ForDeposit(scope Scope, target *big.Int) []Slot {
	var first *Strategy
	for _, slot := range p.InScope(scope) {
		if first == nil && slot.Weighs() && !slot.Strategy.Native() {
			first = slot.Strategy
		}
	}
	token := func(s Slot) bool {
		return s.Weighs() && !s.Strategy.Native() && s.Strategy.Unit.Decimals == first.Unit.Decimals
	}
	enough := func(s Slot) bool { return token(s) && s.Strategy.Wallet.Cmp(s.Strategy.Missing(target)) >= 0 }
	return prefer(p.InScope(scope),
		func(s Slot) bool {
			return token(s) && s.Allocated() && (s.Strategy.hasOwn() || enough(s) && s.HasStake())
		},
		enough,
		func(s Slot) bool { return token(s) && (s.Strategy.Wallet.Sign() > 0 || s.Strategy.hasOwn()) },
		token)
}

// Request is the stake with which an operator wants to join.
type Request struct {
	Scope
	Deposit *big.Int // The target for the own stake in the chosen strategy. It may be nil.
	// Into is the strategy of the deposit, if an earlier plan of the same run has chosen it.
	Into     common.Address
	Fraction uint64 // The fraction to allocate, or 0 to keep existing allocations and allocate new stake in full.
}

// Joining is the stake that a request leads to.
type Joining struct {
	After    *Position // The position after the deposit.
	Into     *Strategy // The strategy of the deposit before it is made, or nil if none was requested.
	Deposit  *big.Int  // The tokens that are missing there.
	Changes  []Change
	InSetOne bool // Whether the operator is or becomes a member of set 1.
}

// Weight returns the resulting voting weight in gwei.
func (j Joining) Weight() uint64 { return j.After.WeightAfter(j.InSetOne, j.Changes...) }

// Exposed returns the allocations that become slashable, because they are raised or because the operator joins their
// set.
func (j Joining) Exposed() (exposed []Change) {
	for _, slot := range j.After.Slots(0, 1) {
		change := slot.Keep()
		if i := slices.IndexFunc(j.Changes, func(c Change) bool { return c.Same(slot) }); i >= 0 {
			change = j.Changes[i]
		}
		joins := !j.After.Sets[slot.Set].Member && (slot.Set == 0 || j.InSetOne)
		if change.Raises() || joins && change.Target > 0 && slot.HasStake() {
			exposed = append(exposed, change)
		}
	}
	return exposed
}

// Join selects the stake for a request. It starts with the strategy that the request names or implies. If the request
// names none, it adds one strategy after another until the weight reaches the minimum. The result may still be too
// little, and the deposit may exceed the wallet.
func (p *Position) Join(r Request) Joining {
	j := Joining{After: p, Deposit: new(big.Int), InSetOne: p.Sets[1].Member}
	named := r.Strategy != (common.Address{})
	switch {
	case len(p.InScope(r.Scope)) == 0:
	case r.Deposit != nil && r.Deposit.Sign() > 0:
		slot := p.ForDeposit(Scope{r.Sets, cmp.Or(r.Into, r.Strategy)}, r.Deposit)[0]
		j.Into, j.Deposit = slot.Strategy, slot.Strategy.Missing(r.Deposit)
		j.After = p.WithStake(j.Into.Address, j.Deposit)
		j.add(j.After.Slot(j.After.Strategy(j.Into.Address), slot.Set), r.Fraction)
	case named || r.Fraction > 0 || !slices.Contains(r.Sets, 0):
		j.add(p.forWeight(r.Scope)[0], r.Fraction)
	}
	for _, slot := range j.After.ForAllocation(r.Scope) {
		// A newcomer joins every set to which it has allocated stake, for example in a run that was interrupted.
		prepared := p.JoinedBlock == 0 && slot.Planned() > 0 && slot.Set == 1 && !j.InSetOne
		if named || j.Weight() >= p.Required() && !prepared {
			continue
		}
		// A strategy that is in both sets can only be allocated once.
		taken := slices.ContainsFunc(j.Changes, func(c Change) bool { return c.Strategy == slot.Strategy })
		if !taken && slot.usable() {
			j.add(slot, r.Fraction)
		}
	}
	return j
}

// add includes a slot. Only the first one may be lowered, because the others are there to add weight.
func (j *Joining) add(slot Slot, fraction uint64) {
	change := slot.To(fraction)
	switch {
	case fraction == 0 && slot.Planned() == 0:
		change = slot.To(Full)
	case fraction == 0 || len(j.Changes) > 0 && change.Lowers():
		change = slot.Keep()
	}
	j.Changes, j.InSetOne = append(j.Changes, change), j.InSetOne || slot.Set == 1
}

// ForWithdrawal returns the strategy from which a command withdraws, or nil if the scope has none. A strategy whose
// stake is already queued stays the choice, so that repeating a command does not empty the next one.
func (p *Position) ForWithdrawal(scope Scope) *Strategy {
	token := func(s Slot) bool { return !s.Strategy.Native() }
	slots := prefer(p.InScope(scope),
		func(s Slot) bool { return token(s) && (s.Strategy.hasOwn() || p.Queued(s.Strategy).Sign() > 0) },
		func(s Slot) bool { return s.Strategy.hasOwn() }, token)
	if len(slots) == 0 {
		return nil
	}
	return slots[0].Strategy
}
