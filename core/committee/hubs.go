package committee

import (
	"bytes"
	"encoding/binary"
	"math"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// HubsPerGroup is the number of hubs that serve each group. A group can vote as long as one of them works.
const HubsPerGroup = 4

// Hubs is the topology of an era with hubs (docs/internals/hubs.md). The stake table is cut into groups of
// consecutive operators, and each group has HubsPerGroup hubs. The hubs connect to each other and lead the views. Every
// other operator is a leaf, which only connects to the hubs of its group.
//
// A Hubs is immutable. Callers must not modify the slices that it returns.
type Hubs struct {
	epoch   *epochHubs
	draw    uint64
	n       int
	salt    types.Hash
	all     []types.OperatorIndex // In ascending order.
	set     types.Bitmap
	ofGroup [][]types.OperatorIndex
	draws   []types.OperatorIndex       // Sampled by stake, with repetitions. Leaders are selected from these.
	counts  map[types.OperatorIndex]int // The number of times that each hub occurs in draws.
}

// Dialable returns the operators that can be drawn as hubs, given each operator's registered socket. It does not parse
// the sockets, because all releases must agree on the result. A hub with a wrong socket is like an offline one.
func Dialable(sockets []string) types.OperatorSet {
	var b types.Bitmap
	for i, socket := range sockets {
		if socket != "" {
			b = b.With(types.OperatorIndex(i))
		}
	}
	return types.SetOf(b)
}

// HubCandidates returns the value of Terms.Dialable for a table of n operators. It is empty unless the network has
// selected hubs, and n is at least the selected size.
func HubCandidates(hubsFrom uint16, n int, dialable types.OperatorSet) types.OperatorSet {
	if hubsFrom == 0 || n < int(hubsFrom) {
		return ""
	}
	return dialable
}

// Hubs returns the hubs of era 0, or of the era that was passed to WithEra. It returns nil if the epoch has none. They
// depend on the seed and on Terms.Dialable.
func (c *Committee) Hubs() *Hubs {
	if c.terms.Dialable == "" {
		return nil
	}
	c.drawHubs.Do(func() { c.hubs = firstHubs(c) })
	return c.hubs
}

// Dialable returns Terms.Dialable.
func (c *Committee) Dialable() types.OperatorSet { return c.terms.Dialable }

// hubTable is a Table that can have hubs.
type hubTable interface{ Hubs() *Hubs }

var _ hubTable = (*Committee)(nil)

// HubsOf returns the hubs of a committee that is held in an interface, or nil if it has none.
func HubsOf(table Table) *Hubs {
	if c, ok := table.(hubTable); ok {
		return c.Hubs()
	}
	return nil
}

// GroupCount returns the number of groups for n operators, which is the smallest power of two that is at least √n/2.
// A hub then has about as many leaves as there are hubs.
func GroupCount(n int) int {
	groups := 1
	for 4*groups*groups < n {
		groups *= 2
	}
	return groups
}

// newHubs draws one operator by stake for each seat. An operator that is drawn twice leads twice as often, but gets
// only one seat, so that no hub has more leaves than the others. The seats that are left go to further operators.
//
// The draws are evenly spaced over the shuffled operators, so each operator gets its expected number of them, rounded
// up or down. Independent draws would often give most views of a small network to one operator.
func newHubs(e *epochHubs, draw uint64, candidates types.Bitmap) *Hubs {
	c := e.table
	h := &Hubs{epoch: e, draw: draw, n: c.N(), counts: map[types.OperatorIndex]int{},
		salt: types.Keccak([]byte("espresso/hubs"), c.seed[:], binary.BigEndian.AppendUint64(nil, uint64(c.epoch)))}
	if draw > 0 {
		h.salt = h.random('d', draw, 0)
	}
	// A proposer could otherwise remove exactly the honest winners. It can still choose among many random draws.
	if avoided := e.avoidedIn(draw); avoided != nil {
		h.salt = types.Keccak(h.salt[:], avoided)
	}
	groups, urn := GroupCount(c.N()), newUrn(c, h.shuffle('o', candidates))
	var drawn []types.OperatorIndex
	for k := range groups * HubsPerGroup {
		i := urn.sample(evenlySpaced(h.random('l', 0, 0), k, groups*HubsPerGroup))
		if h.draws, h.counts[i] = append(h.draws, i), h.counts[i]+1; h.counts[i] == 1 {
			drawn, h.set = append(drawn, i), h.set.With(i)
		}
	}
	for urn.remove(h.set); len(drawn) < len(h.draws) && len(urn.operators) > 0; urn.remove(h.set) {
		i := urn.sample(h.random('s', uint64(len(drawn)), 0))
		drawn, h.set = append(drawn, i), h.set.With(i)
	}
	for g := range groups {
		var seats []types.OperatorIndex
		for j := range min(HubsPerGroup, len(drawn)) { // If there are too few hubs, each serves several groups.
			seats = append(seats, drawn[(g*HubsPerGroup+j)%len(drawn)])
		}
		h.ofGroup = append(h.ofGroup, seats)
	}
	h.all = slices.Sorted(slices.Values(drawn))
	return h
}

func (h *Hubs) random(purpose byte, a, b uint64) types.Hash {
	return types.Keccak(h.salt[:], binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64([]byte{purpose}, a), b))
}

// shuffle returns the operators in the order of their random hashes, so that none can choose its neighbors.
func (h *Hubs) shuffle(purpose byte, operators types.Bitmap) []types.OperatorIndex {
	order, keys := slices.Collect(operators.All()), make([]types.Hash, operators.Max())
	for _, i := range order {
		keys[i] = h.random(purpose, uint64(i), 0)
	}
	slices.SortFunc(order, func(a, b types.OperatorIndex) int { return bytes.Compare(keys[a][:], keys[b][:]) })
	return order
}

// evenlySpaced returns the hash that is k/count of the range of all hashes after the first one, and wraps around. The
// count must be a power of two.
func evenlySpaced(first types.Hash, k, count int) types.Hash {
	step := math.MaxUint64/uint64(count) + 1
	binary.BigEndian.PutUint64(first[:], binary.BigEndian.Uint64(first[:])+uint64(k)*step)
	return first
}

// urn holds the operators that can still be drawn.
type urn struct {
	of         *Committee
	operators  []types.OperatorIndex
	cumulative []types.Weight
}

func newUrn(c *Committee, operators []types.OperatorIndex) *urn {
	u := &urn{of: c, operators: operators}
	u.remove(nil)
	return u
}

// remove takes the given operators out of the urn.
func (u *urn) remove(drawn types.Bitmap) {
	u.operators = slices.DeleteFunc(u.operators, drawn.Has)
	var total types.Weight
	u.cumulative = u.cumulative[:0]
	for _, i := range u.operators {
		total += u.of.members[i].Weight
		u.cumulative = append(u.cumulative, total)
	}
}

func (u *urn) sample(draw types.Hash) types.OperatorIndex {
	return u.operators[sample(u.cumulative, draw)]
}

// leader selects one of the draws from a uniformly random hash. The number of draws is a power of two.
func (h *Hubs) leader(random types.Hash) types.OperatorIndex {
	return h.draws[binary.BigEndian.Uint64(random[:8])%uint64(len(h.draws))]
}

// Has reports whether operator i is a hub. It returns false if h is nil.
func (h *Hubs) Has(i types.OperatorIndex) bool { return h != nil && h.set.Has(i) }

// All returns the hubs in ascending order.
func (h *Hubs) All() []types.OperatorIndex { return h.all }

// Groups returns the number of groups.
func (h *Hubs) Groups() int { return len(h.ofGroup) }

// GroupOf returns the group of operator i, which must be in the committee. A hub is a member of a group too, and that
// is usually not the group that it serves.
func (h *Hubs) GroupOf(i types.OperatorIndex) int { return int(i) * len(h.ofGroup) / h.n }

// GroupOfAll returns the group that contains all of the signers. It returns false if there is no such group, or if
// there are no signers.
func (h *Hubs) GroupOfAll(signers types.Bitmap) (group int, ok bool) {
	end := signers.Max()
	for first := range signers.All() {
		return h.GroupOf(first), int(end) <= h.n && h.GroupOf(first) == h.GroupOf(end-1)
	}
	return 0, false
}

// Members returns the range of a group's operators. end is exclusive.
func (h *Hubs) Members(group int) (first, end types.OperatorIndex) {
	start := func(g int) types.OperatorIndex {
		return types.OperatorIndex((g*h.n + len(h.ofGroup) - 1) / len(h.ofGroup))
	}
	return start(group), start(group + 1)
}

// Of returns the hubs that serve a group.
func (h *Hubs) Of(group int) []types.OperatorIndex { return h.ofGroup[group] }

// OfOutsider returns the hubs that an operator outside the committee connects to.
func (h *Hubs) OfOutsider(operator types.Address) []types.OperatorIndex {
	random := types.Keccak(h.salt[:], operator[:])
	return h.ofGroup[int(binary.BigEndian.Uint32(random[:4]))%len(h.ofGroup)]
}

// Serves returns the groups that operator i serves, in ascending order. It returns nil for a leaf.
func (h *Hubs) Serves(i types.OperatorIndex) (groups []int) {
	for g := 0; h.Has(i) && g < len(h.ofGroup); g++ {
		if slices.Contains(h.ofGroup[g], i) {
			groups = append(groups, g)
		}
	}
	return groups
}

// Leaves returns the leaves of the groups that operator i serves, in ascending order.
func (h *Hubs) Leaves(i types.OperatorIndex) (leaves []types.OperatorIndex) {
	for _, g := range h.Serves(i) {
		for leaf, end := h.Members(g); leaf < end; leaf++ {
			if !h.Has(leaf) {
				leaves = append(leaves, leaf)
			}
		}
	}
	return leaves
}

// Peers returns the operators that operator i must be connected to. Those of a leaf are the hubs of its group. Those of
// a hub are the other hubs, followed by its leaves.
func (h *Hubs) Peers(i types.OperatorIndex) []types.OperatorIndex {
	if !h.Has(i) {
		return h.Of(h.GroupOf(i))
	}
	others := slices.DeleteFunc(slices.Clone(h.all), func(o types.OperatorIndex) bool { return o == i })
	return append(others, h.Leaves(i)...)
}

// Collectors draws up to count different hubs that add up the aggregates of all groups for one task. The purpose names
// the kind of task, and the number tells tasks of one kind apart.
func (h *Hubs) Collectors(purpose string, number uint64, count int) []types.OperatorIndex {
	name, order := types.Keccak([]byte(purpose)), slices.Clone(h.all)
	count = min(count, len(order))
	for k := range count {
		random := h.random('c', number, binary.BigEndian.Uint64(name[:8])+uint64(k))
		pick := k + int(binary.BigEndian.Uint64(random[:8])%uint64(len(order)-k))
		order[k], order[pick] = order[pick], order[k]
	}
	return order[:count]
}
