package main

// This file states the goal of each command in terms of the contracts' state.

import (
	"slices"
	"strings"
)

// checkGoal checks a command that has exited with 0.
func (c *lifeCommand) checkGoal(name string) {
	if c.has("deposit") {
		c.checkDeposit()
	}
	switch name {
	case "register":
		c.checkRegistered()
	case "stake", "allocate", "deallocate":
		if name != "stake" || c.has("magnitude") {
			c.checkMagnitude(name)
		}
	case "deregister":
		c.checkLeft()
	case "withdrawal queue":
		c.checkQueued()
	case "withdrawal complete":
		c.checkCompleted()
	case "pod withdraw":
		c.checkPodWithdrawal()
	case "contest":
		if c.after.ejection > 0 {
			c.fault("left the ejection pending")
		}
	case "rotate-key":
		c.checkRotated()
	}
}

// isPossible reports whether a command must not be rejected. It only covers the cases that leave no doubt.
func (c *lifeCommand) isPossible(name string) bool {
	s := c.before
	switch name {
	case "register":
		weight := 0.0
		for _, h := range s.holding(c.selects) {
			// Without --magnitude, the help promises to keep an allocation. One that is ending limits all new ones.
			switch {
			case h.here.planned() > 0:
				weight += h.weightAt(h.here.planned())
			case h.here.current > 0:
				return false
			default:
				weight += h.weightAt(h.free)
			}
		}
		return !c.has("deposit") && !c.has("magnitude") && weight > float64(c.w.minimum)/1e9+lifeDust
	case "stake":
		return !c.has("magnitude") && !slices.ContainsFunc(s.holding(c.selects), func(h lifeHolding) bool {
			return !h.strategy.isNative() && (h.maximum == 0 || h.own+h.wallet < c.number("deposit")+lifeDust)
		})
	case "withdrawal queue":
		own := s.holding(func(h lifeHolding) bool {
			return c.selects(h) && !h.strategy.isNative() && h.own+h.queued > 0
		})
		return len(own) > 0 && own[0].own > c.number("amount")+lifeDust
	case "contest":
		return s.ejection > 0 && s.weight >= c.w.minimum
	default:
		return name == "deregister"
	}
}

// checkUntouched checks that a command has not changed stake that it is not about.
func (c *lifeCommand) checkUntouched(name string) {
	for _, was := range c.before.holdings {
		is, selected := c.after.in(was.strategy), c.selects(was) || name == "deregister" && c.value("set") == "0"
		pod := strings.HasPrefix(name, "pod ") && was.strategy.isNative()
		mayQueue := pod || selected && (c.has("withdraw") || name == "withdrawal queue")
		switch {
		case is.elsewhere.planned() != was.elsewhere.planned():
			c.fault("changed the allocation of %s to another AVS", was.strategy.symbol)
		case is.here.planned() != was.here.planned() && !selected:
			c.fault("changed the allocation of %s, which it does not select", was.strategy.symbol)
		case is.own < was.own-lifeDust && !mayQueue:
			c.fault("lowered the own stake in %s", was.strategy.symbol)
		case is.own > was.own+lifeDust && !pod && !c.has("as-shares") &&
			(!selected || is.own > c.number("deposit")+lifeDust):
			c.fault("deposited more %s than it was asked to", was.strategy.symbol)
		}
	}
}

// checkOneStrategy checks a command that acts on one strategy. If any selected strategy holds the stake that the
// command is about, the goal must be reached in such a strategy, and the output must name those in which it is not.
func (c *lifeCommand) checkOneStrategy(goal string, holds func(lifeHolding) bool,
	reached func(was, is lifeHolding) bool) {
	candidates := c.before.holding(func(h lifeHolding) bool { return c.selects(h) && holds(h) })
	if len(candidates) == 0 {
		return
	}
	missed := slices.DeleteFunc(slices.Clone(candidates),
		func(was lifeHolding) bool { return reached(was, c.after.in(was.strategy)) })
	if len(missed) == len(candidates) {
		c.fault("exited with 0, but no strategy that holds the stake has %s", goal)
	}
	for _, h := range missed {
		c.w.count("goal: names the stake that it leaves out", true)
		if !strings.Contains(c.w.printed, h.strategy.address.Hex()) &&
			!strings.Contains(c.w.printed, h.strategy.symbol) {
			c.fault("left out the stake in %s without naming it", h.strategy.symbol)
		}
	}
	c.w.count("goal: stake outside the first strategy", !c.has("strategy") && !holds(c.before.holdings[0]))
}

func (c *lifeCommand) checkDeposit() {
	reached := c.after.holding(func(h lifeHolding) bool {
		return c.selects(h) && !h.strategy.isNative() && h.own >= c.number("deposit")-lifeDust
	})
	if len(reached) == 0 {
		c.fault("exited with 0, but less than that own stake remains")
	}
	for _, is := range reached {
		was := c.before.in(is.strategy)
		c.w.count("goal: deposit after a slash", was.maximum < 1e18 && was.hasOwnStake() && is.own > was.own+lifeDust)
	}
}

// isRaisedTo reports whether a fraction of the stake will be allocated, or as much of it as other sets leave free.
func (h lifeHolding) isRaisedTo(fraction float64) bool {
	planned := h.fraction(h.here.planned())
	return nearly(planned, fraction) || planned < fraction && h.free == 0
}

func (c *lifeCommand) checkMagnitude(name string) {
	target := c.number("magnitude")
	holds := func(h lifeHolding) bool {
		return h.hasStake() || c.after.in(h.strategy).hasStake() || c.has("strategy")
	}
	if name == "deallocate" { // A pending deallocation counts, so that repeating a command changes nothing.
		holds = func(h lifeHolding) bool { return h.here.exists() }
	}
	c.checkOneStrategy("that allocation", holds, func(was, is lifeHolding) bool {
		switch before := was.fraction(was.here.planned()); {
		case name == "allocate" && before > target, name == "deallocate" && before < target:
			return is.here.planned() == was.here.planned()
		default:
			return is.isRaisedTo(target)
		}
	})
	lowered := c.after.holding(func(h lifeHolding) bool {
		return h.strategy.set == 0 && h.here.planned() < c.before.in(h.strategy).here.planned()
	})
	if len(lowered) > 0 && c.after.plannedWeight() < min(c.before.plannedWeight(), float64(c.w.minimum)/1e9)-lifeDust {
		c.fault("lowered the weight in set 0 to less than the minimum")
	}
}

// plannedWeight returns the weight, in ETH, after all pending changes.
func (s *lifeState) plannedWeight() (weight float64) {
	for _, h := range s.holdings {
		if h.strategy.set != noSet && s.sets[0].member && s.sets[h.strategy.set].member {
			weight += h.weightAt(h.here.planned())
		}
	}
	return weight
}

func (c *lifeCommand) checkRegistered() {
	s := c.after
	switch {
	case !s.sets[0].member || c.value("set") == "1" && !s.sets[1].member:
		c.fault("exited with 0, but the operator is not a member")
	case s.plannedWeight() < float64(c.w.minimum)/1e9-lifeDust:
		c.fault("exited with 0, but the weight will only be %v ETH", s.plannedWeight())
	}
	target := c.number("magnitude")
	if c.has("magnitude") && len(s.holding(func(h lifeHolding) bool {
		return c.selects(h) && (h.isRaisedTo(target) || h.fraction(h.here.planned()) > target)
	})) == 0 {
		c.fault("exited with 0, but less than that is allocated")
	}
	for _, is := range s.holdings {
		if is.here.planned() <= c.before.in(is.strategy).here.planned() {
			continue
		}
		if c.has("magnitude") && !is.isRaisedTo(target) || !s.sets[is.strategy.set].member {
			c.fault("allocated too much %s, or did not join its set", is.strategy.symbol)
		}
		c.w.count("goal: register joins both sets", !c.before.sets[0].member && is.strategy.set == 1)
	}
}

func (c *lifeCommand) checkLeft() {
	first := int(c.number("set"))
	if c.after.sets[first].member || c.after.sets[1].member || first == 1 && c.after.sets[0].member !=
		c.before.sets[0].member {
		c.fault("exited with 0, but the memberships are %+v", c.after.sets)
	}
	for _, was := range c.before.holding(func(h lifeHolding) bool { return h.strategy.set >= first }) {
		// A deallocation after leaving would take longer than the rest of the window, and EigenLayer rejects one while
		// a change is pending.
		set, is := c.before.sets[was.strategy.set], c.after.in(was.strategy)
		mustWait := was.here.pending != 0 || set.slashable && !set.member
		if c.has("keep-allocation") && is.here.planned() != was.here.planned() {
			c.fault("changed the allocation of %s", was.strategy.symbol)
		}
		if is.here.planned() > 0 && !mustWait && !c.has("keep-allocation") {
			c.fault("exited with 0, but %s stays allocated", was.strategy.symbol)
		}
		if c.has("withdraw") && (is.hasOwnStake() || !nearly(is.queued, was.queued+was.own)) {
			c.fault("exited with 0, but did not queue all own %s", was.strategy.symbol)
		}
	}
}

func (c *lifeCommand) checkQueued() {
	if c.has("amount") && c.after.nonce == c.before.nonce {
		c.fault("exited with 0, but queued nothing")
	}
	c.checkOneStrategy("queued that amount", lifeHolding.hasOwnStake, func(was, is lifeHolding) bool {
		amount := was.own
		if c.has("amount") {
			amount = c.number("amount")
		}
		return nearly(is.own, was.own-amount) && nearly(is.queued, was.queued+amount)
	})
}

// checkCompleted checks the withdrawals of tokens. Native ETH is only included if it is named for restaking.
func (c *lifeCommand) checkCompleted() {
	included := func(h lifeHolding) bool {
		return !h.strategy.isNative() || c.has("as-shares") && c.has("strategy") && c.selects(h)
	}
	for _, was := range c.before.holding(included) {
		is, due := c.after.in(was.strategy), 0.0
		for _, withdrawal := range c.before.withdrawals {
			if withdrawal.ready <= c.before.block {
				due += withdrawal.parts[was.strategy.address]
			}
		}
		received := is.wallet - was.wallet
		if c.has("as-shares") {
			received = is.own - was.own
		}
		if received < due-lifeDust || !nearly(received, was.queued-is.queued) {
			c.fault("exited with 0, but returned %v %s where %v were due", received, was.strategy.symbol, due)
		}
	}
}

func (c *lifeCommand) checkPodWithdrawal() {
	native := func(h lifeHolding) bool { return h.strategy.isNative() }
	was, is, amount := c.before.holding(native)[0], c.after.holding(native)[0], c.number("amount")
	if c.value("amount") == "all" || amount > was.own {
		amount = was.own
	}
	// EigenPod rounds each payout down to a whole gwei, and keeps the rest.
	kept := was.queued + amount - is.queued - (c.before.pod.balance - c.after.pod.balance)
	if !nearly(is.own, was.own-amount) || kept < -lifeDust || kept > lifeDust+1e-9*float64(len(c.before.withdrawals)) {
		c.fault("exited with 0, but did not queue that amount")
	}
	c.w.slashedETH += kept
	for _, withdrawal := range c.after.withdrawals {
		if due, ok := withdrawal.parts[is.strategy.address]; ok && withdrawal.ready <= c.before.block &&
			due <= c.after.pod.payable {
			c.fault("exited with 0, but left the withdrawal %v, which the pod can pay", withdrawal)
		}
	}
}

func (c *lifeCommand) checkRotated() {
	if c.after.key == c.before.key || !c.after.sets[0].member {
		c.fault("exited with 0, but the operator is not a member with the new key")
	}
	for _, is := range c.after.holding(func(h lifeHolding) bool { return h.here.planned() > 0 }) {
		if c.before.sets[is.strategy.set].member && !c.after.sets[is.strategy.set].member {
			c.fault("did not rejoin set %d, which has an allocation", is.strategy.set)
		}
	}
	if c.after.plannedWeight() < c.before.plannedWeight()-lifeDust {
		c.fault("lowered the weight")
	}
}
