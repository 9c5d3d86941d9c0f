package epochs

import (
	"slices"
	"sync"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/tiramisu/mascarpone"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/availability"
)

// Tables holds the stake tables of the open epochs, which are those that this node keeps in memory. A table never
// changes, except for its hubs. New epochs are added as the chain advances, and old ones are evicted.
type Tables struct {
	self       types.Address
	loadStored func(types.Epoch) (*committee.Committee, error) // Loads an old epoch from the store. It may be nil.
	draw       func(*committee.Committee) (*mascarpone.Committee, error)

	mu           sync.RWMutex // Guards the fields below.
	known        map[types.Epoch]*committee.Committee
	others       map[types.Epoch][]types.Address       // The members of each epoch, except this node.
	daCommittees map[types.Epoch]*mascarpone.Committee // The operators that store full payloads in each epoch.
	// The old epochs that were recently requested, with the latest last.
	requested []types.Epoch
}

// These constants set how many epochs stay in memory: the recent ones, in addition to the two that can be known in
// advance, and a few older ones whose data was recently requested.
const (
	recentEpochs    = 4
	requestedEpochs = 6
)

// isOld reports whether epoch e is old enough to be dropped from memory unless it was recently requested.
func isOld(e, newest types.Epoch) bool { return e+recentEpochs+2 < newest }

var _ verify.Committees = (*Tables)(nil)

// NewTables returns a Tables that holds the given stake tables. For each, it draws the DA committee, the small group
// that stores full payloads, as configured by p.DADraws and p.DAPercent.
func NewTables(self types.Address, p types.Params, all ...*committee.Committee) *Tables {
	t := &Tables{self: self, known: map[types.Epoch]*committee.Committee{}, others: map[types.Epoch][]types.Address{},
		daCommittees: map[types.Epoch]*mascarpone.Committee{},
		draw: func(c *committee.Committee) (*mascarpone.Committee, error) {
			return mascarpone.Draw(c, p.DADraws, p.DAPercent)
		}}
	for _, c := range all {
		t.add(c)
	}
	return t
}

func (t *Tables) add(c *committee.Committee) {
	others := make([]types.Address, 0, c.N())
	for _, m := range c.Members() {
		if m.Operator != t.self {
			others = append(others, m.Operator)
		}
	}
	var drawn *mascarpone.Committee
	var err error
	if c.Dialable() == "" { // Hubs replace the DA committee, and the parameters may allow none.
		drawn, err = t.draw(c)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.known[c.Epoch()], t.others[c.Epoch()] = c, others
	if err == nil && c.Dialable() == "" {
		t.daCommittees[c.Epoch()] = drawn
	}
}

// Table returns an epoch's committee, or false if the epoch is not open.
func (t *Tables) Table(e types.Epoch) (*committee.Committee, bool) {
	t.mu.RLock()
	defer t.mu.RUnlock()
	c, ok := t.known[e]
	return c, ok
}

// TableOrStored is like Table, but reopens an old epoch from the store if necessary. Retrieving an old block requires
// that.
func (t *Tables) TableOrStored(e types.Epoch) (*committee.Committee, bool) {
	if newest := t.Newest().Epoch(); t.loadStored == nil || e >= newest {
		return t.Table(e)
	} else if isOld(e, newest) {
		t.keepOpen(e)
	}
	if c, ok := t.Table(e); ok {
		return c, true
	}
	c, err := t.loadStored(e)
	return c, err == nil
}

// keepOpen keeps an old epoch in memory until more recent requests displace it.
func (t *Tables) keepOpen(e types.Epoch) {
	t.mu.Lock()
	defer t.mu.Unlock()
	list := append(slices.DeleteFunc(slices.Clone(t.requested), func(g types.Epoch) bool { return g == e }), e)
	t.requested = list[max(0, len(list)-requestedEpochs):]
}

// closeOld evicts the epochs that no longer need to be open, and returns their tables.
func (t *Tables) closeOld() (closed []*committee.Committee) {
	newest := t.Newest().Epoch()
	t.mu.Lock()
	defer t.mu.Unlock()
	for e, c := range t.known {
		if isOld(e, newest) && !slices.Contains(t.requested, e) {
			delete(t.known, e)
			delete(t.others, e)
			delete(t.daCommittees, e)
			closed = append(closed, c)
		}
	}
	return closed
}

// Operator returns the address of a committee member. It returns false if the epoch is not open or has no such member.
func (t *Tables) Operator(e types.Epoch, i types.OperatorIndex) (types.Address, bool) {
	c, ok := t.Table(e)
	if !ok || !c.Has(i) {
		return types.Address{}, false
	}
	return c.Member(i).Operator, true
}

// Committee implements verify.Committees.
func (t *Tables) Committee(e types.Epoch) (verify.Committee, bool) {
	c, ok := t.Table(e)
	if !ok {
		return nil, false
	}
	return c, true
}

// OtherMembers returns the members of an epoch's committee, except this node. The caller must not modify the slice.
func (t *Tables) OtherMembers(e types.Epoch) []types.Address {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return t.others[e]
}

// Mascarpone returns an epoch's DA committee, the small group of operators that stores full payloads, or false if there
// is none.
func (t *Tables) Mascarpone(e types.Epoch) (*mascarpone.Committee, bool) {
	t.mu.RLock()
	defer t.mu.RUnlock()
	c, ok := t.daCommittees[e]
	return c, ok
}

// All returns the stake tables of all open epochs, newest first.
func (t *Tables) All() []*committee.Committee {
	t.mu.RLock()
	defer t.mu.RUnlock()
	out := make([]*committee.Committee, 0, len(t.known))
	for _, c := range t.known {
		out = append(out, c)
	}
	slices.SortFunc(out, func(a, b *committee.Committee) int { return int(int64(b.Epoch()) - int64(a.Epoch())) })
	return out
}

// Newest returns the stake table of the latest open epoch.
func (t *Tables) Newest() *committee.Committee { return t.All()[0] }

// Membership returns whether this node is in an epoch's committee, and its index.
func (t *Tables) Membership(e types.Epoch) availability.Membership {
	c, ok := t.Table(e)
	if !ok {
		return availability.Membership{}
	}
	i, member := c.Index(t.self)
	return availability.Membership{Index: i, Member: member}
}
