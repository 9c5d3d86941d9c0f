package committee

import (
	"encoding/binary"
	"math/bits"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// This file has the draws that let an epoch continue without its hubs (docs/internals/gossip.md). None of them depends
// on the hubs of an era.

// outsideGateways is the number of operators that are dealt to each group as gateways. They link the groups, and keep a
// group connected if few of its members have a socket.
const outsideGateways = 32

// Gateways returns the operators through which a group's members join gossip, in ascending order. They are the group's
// dialable members, and some other dialable operators.
func (h *Hubs) Gateways(group int) []types.OperatorIndex { return h.epoch.gateways()[group] }

func (e *epochHubs) drawGateways() [][]types.OperatorIndex {
	h := e.first
	all, order := make([][]types.OperatorIndex, h.Groups()), h.shuffle('g', e.dialable)
	for i := range e.dialable.All() {
		all[h.GroupOf(i)] = append(all[h.GroupOf(i)], i)
	}
	for g := range all {
		for k := range outsideGateways {
			all[g] = append(all[g], order[(g*outsideGateways+k)%len(order)])
		}
		slices.Sort(all[g])
		all[g] = slices.Compact(all[g])
	}
	return all
}

// GossipGroups returns the groups whose topics member i subscribes to. Its own group comes first, followed by the other
// groups of which it is a gateway.
func (h *Hubs) GossipGroups(i types.OperatorIndex) []int {
	groups := []int{h.GroupOf(i)}
	for g := range h.Groups() {
		if _, found := slices.BinarySearch(h.Gateways(g), i); found && g != groups[0] {
			groups = append(groups, g)
		}
	}
	return groups
}

// firstLanes is the number of lanes that are drawn for the first fallback era of an epoch.
const firstLanes = 4

// Lanes lists the operators that propose in a fallback era of an epoch with hubs (Rule R9). It is immutable.
type Lanes struct {
	table  *Committee
	draws  []types.OperatorIndex // Sampled by stake, with repetitions. It is nil if every operator has a lane.
	owners types.Bitmap
}

// Lanes draws the lanes of a fallback era. The j-th such era of an epoch has firstLanes times the largest power of two
// that divides j. Any long run of eras therefore includes one in which every operator has a lane, but most are cheap.
func (h *Hubs) Lanes(era types.Era) *Lanes {
	c, doublings := h.epoch.table, bits.TrailingZeros64(uint64(era/2)+1)
	l := &Lanes{table: c}
	if firstLanes<<min(doublings, 16) >= c.N() {
		return l
	}
	for k := range uint64(firstLanes) << doublings {
		i := c.Sample(h.epoch.first.random('f', uint64(era), k))
		l.draws, l.owners = append(l.draws, i), l.owners.With(i)
	}
	return l
}

// Has reports whether member i has a lane.
func (l *Lanes) Has(i types.OperatorIndex) bool { return l.draws == nil || l.owners.Has(i) }

// Draws returns the number of draws, or zero if every operator has a lane.
func (l *Lanes) Draws() int { return len(l.draws) }

// AreDone reports whether the given operators have more than two thirds of the draws, or of the stake if every operator
// has a lane (Rule R10).
func (l *Lanes) AreDone(done types.Bitmap) bool {
	if l.draws == nil {
		w, err := l.table.Weight(done)
		return err == nil && w >= l.table.Quorum()
	}
	count := 0
	for _, i := range l.draws {
		if done.Has(i) {
			count++
		}
	}
	return 3*count > 2*len(l.draws)
}

// Elect returns the lane that a uniformly random value selects.
func (l *Lanes) Elect(value types.Hash) types.Lane {
	if l.draws == nil {
		return types.LaneOf(l.table.Sample(value))
	}
	return types.LaneOf(l.draws[binary.BigEndian.Uint64(value[:8])%uint64(len(l.draws))])
}

// Priorities is the number of priorities that an overdue batch can have.
const Priorities = 8

// Priority returns the priority of member i's overdue batch in a round, from 0 to Priorities-1. A higher one wins. Each
// step is four times as rare, and the chance to reach it is proportional to the stake. There are few steps, because
// every node downloads one batch for each step that it sees.
func (h *Hubs) Priority(round uint64, i types.OperatorIndex) int {
	c, random := h.epoch.table, h.epoch.first.random('p', round, uint64(i))
	ticket, _ := bits.Mul64(binary.BigEndian.Uint64(random[:8]), uint64(c.total)) // Uniform below the total stake.
	priority := Priorities - 1
	for ; priority > 0 && ticket >= uint64(c.members[i].Weight); priority-- {
		ticket /= 4
	}
	return priority
}
