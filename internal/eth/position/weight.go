package position

import (
	"math"
	"math/big"
	"slices"
)

// Slot is the allocation of one strategy to one of this AVS's operator sets. Its magnitude may be 0.
type Slot struct {
	Strategy *Strategy
	Allocation
}

// Slot returns a strategy's allocation to one of this AVS's sets.
func (p *Position) Slot(s *Strategy, set uint32) Slot {
	for _, a := range s.Allocations {
		if a.AVS == p.AVS && a.Set == set {
			return Slot{s, a}
		}
	}
	return Slot{s, Allocation{AVS: p.AVS, Set: set, Amount: Amount{new(big.Int)}}}
}

// Slots returns the slots of the given sets that count, or that still have an allocation.
func (p *Position) Slots(sets ...uint32) (out []Slot) {
	for _, set := range sets {
		for _, s := range p.Strategies {
			if slot := p.Slot(s, set); slot.Counts() || slot.Allocated() {
				out = append(out, slot)
			}
		}
	}
	return out
}

// Counts reports whether the slot's strategy is in its operator set. Otherwise, it has no weight and is not slashable.
func (s Slot) Counts() bool { return slices.Contains(s.Strategy.Sets, s.Set) }

// Retired reports whether the slot's stake is slashable, but has no weight because its strategy is retired.
func (s Slot) Retired() bool { return slices.Contains(s.Strategy.RetiredIn, s.Set) }

// Weighs reports whether stake in the slot has voting weight.
func (s Slot) Weighs() bool { return s.Counts() && !s.Retired() }

// Weight returns the weight in gwei that a magnitude gives in the slot.
func (s Slot) Weight(magnitude uint64) uint64 {
	if !s.Weighs() {
		return 0
	}
	return s.Strategy.Weight(magnitude)
}

// Allocated reports whether the slot has a magnitude now, or will have one.
func (s Slot) Allocated() bool { return s.Magnitude > 0 || s.Pending > 0 }

// Same reports whether two slots are for the same strategy and set.
func (s Slot) Same(other Slot) bool {
	return s.Set == other.Set && s.Strategy.Address == other.Strategy.Address
}

// Reachable returns the largest magnitude that the slot can have once its pending change has taken effect.
func (s Slot) Reachable() uint64 {
	return min(max(s.Magnitude, s.Planned())+s.Strategy.Free, s.Strategy.MaxMagnitude)
}

// Change sets a slot's magnitude to Target, which may be the magnitude that it is already planned to have.
type Change struct {
	Slot
	Target uint64
	Capped bool // Whether Target is lower than requested, because other operator sets hold the rest.
}

// To returns the change that allocates a fraction of the stake that remains after slashes, or as much of it as is free.
func (s Slot) To(fraction uint64) Change {
	wanted := scale(new(big.Int).SetUint64(s.Strategy.MaxMagnitude), fraction, Full).Uint64()
	return Change{Slot: s, Target: min(wanted, s.Reachable()), Capped: wanted > s.Reachable()}
}

// Keep returns the change that keeps the slot's planned magnitude.
func (s Slot) Keep() Change { return Change{Slot: s, Target: s.Planned()} }

// Raises reports whether the change allocates more stake.
func (c Change) Raises() bool { return c.Target > c.Planned() }

// Lowers reports whether the change deallocates stake.
func (c Change) Lowers() bool { return c.Target < c.Planned() }

// WeightAfter returns the voting weight in gwei once the pending changes and the given ones have taken effect. It
// assumes that the operator is in set 0, and that it is in set 1 if inSetOne is true.
func (p *Position) WeightAfter(inSetOne bool, changes ...Change) uint64 {
	sum := new(big.Int)
	for _, slot := range p.Slots(0, 1) {
		magnitude := slot.Planned()
		if i := slices.IndexFunc(changes, func(c Change) bool { return c.Same(slot) }); i >= 0 {
			magnitude = changes[i].Target
		}
		if slot.Weighs() && (slot.Set == 0 || inSetOne) {
			sum.Add(sum, slot.Strategy.weigh(slot.Strategy.Shares, magnitude))
		}
	}
	return toGwei(sum)
}

// Weight returns the weight in gwei that a magnitude of the strategy gives in a set that accepts it.
func (s *Strategy) Weight(magnitude uint64) uint64 { return toGwei(s.weigh(s.Shares, magnitude)) }

// weigh returns the weight of a magnitude of some shares, in wei times 1e18. It rounds as AllocationManager does,
// because one wei decides whether an operator reaches the minimum.
func (s *Strategy) weigh(shares *big.Int, magnitude uint64) *big.Int {
	fraction := s.Portion(new(big.Int).SetUint64(Full), magnitude).Uint64()
	allocated := scale(shares, fraction, Full)
	return allocated.Mul(allocated, s.Multiplier)
}

// slashableMagnitude returns the magnitude of a strategy that this AVS can slash.
func (p *Position) slashableMagnitude(s *Strategy) (sum uint64) {
	for _, set := range s.Sets {
		if p.Sets[set].Slashable {
			sum += p.Slot(s, set).Magnitude
		}
	}
	return sum
}

// slashableShares returns the shares of a strategy that this AVS can slash.
func (p *Position) slashableShares(s *Strategy) *big.Int {
	return s.Portion(new(big.Int).Add(s.Shares, s.QueuedShares), p.slashableMagnitude(s))
}

// SlashableGwei returns the stake that this AVS can slash, measured like a weight.
func (p *Position) SlashableGwei() uint64 {
	sum := new(big.Int)
	for _, s := range p.Strategies {
		sum.Add(sum, new(big.Int).Mul(p.slashableShares(s), s.Multiplier))
	}
	return toGwei(sum)
}

// toGwei converts a value in wei times 1e18 to gwei. It returns the largest uint64 if the result does not fit.
func toGwei(value *big.Int) uint64 {
	gwei := new(big.Int).Div(value, big.NewInt(1e18))
	if !gwei.Div(gwei, big.NewInt(1e9)).IsUint64() {
		return math.MaxUint64
	}
	return gwei.Uint64()
}
