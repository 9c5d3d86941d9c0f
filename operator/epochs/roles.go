package epochs

import (
	"sync"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// Role is a node's part in an epoch (docs/internals/hubs.md).
type Role string

// The roles of a node.
const (
	// RoleMesh is the role of every node in an epoch without hubs, and in an epoch that is not open.
	RoleMesh Role = "mesh"
	// RoleHub connects to the other hubs, holds batches and whole payloads, serves its leaves and leads views.
	RoleHub Role = "hub"
	// RoleLeaf only connects to the hubs of its group, and only stores its shares. A node outside the committee is a
	// leaf that does not vote.
	RoleLeaf Role = "leaf"
)

// RoleIn returns an operator's role in a committee.
func RoleIn(c *committee.Committee, operator types.Address) Role {
	switch i, member := c.Index(operator); {
	case c.Hubs() == nil:
		return RoleMesh
	case member && c.Hubs().Has(i):
		return RoleHub
	default:
		return RoleLeaf
	}
}

// HubsIn returns the hubs that an operator connects to. A hub connects to all others. It returns nil if the committee
// has no hubs.
func HubsIn(c *committee.Committee, operator types.Address) (hubs []types.OperatorIndex) {
	h := c.Hubs()
	switch i, member := c.Index(operator); {
	case h == nil:
		return nil
	case !member:
		return h.OfOutsider(operator)
	case !h.Has(i):
		return h.Of(h.GroupOf(i))
	default:
		return h.Peers(i)[:len(h.All())-1]
	}
}

// EnterEra makes the hubs of an era the current ones of its epoch. All methods that take an epoch then use those. It
// reports whether the hubs have changed. It ignores an era that is older than the current one.
func (t *Tables) EnterEra(e types.Epoch, era types.Era) (changed bool) {
	old, ok := t.Table(e)
	if !ok || old.Hubs() == nil || committee.DrawOf(era) <= old.Hubs().Draw() {
		return false
	}
	c := old.WithEra(era)
	t.mu.Lock()
	defer t.mu.Unlock()
	if changed = t.known[e] == old; changed {
		t.known[e] = c
	}
	return changed
}

// Role returns this node's role in an epoch.
func (t *Tables) Role(e types.Epoch) Role {
	if c, ok := t.Table(e); ok {
		return RoleIn(c, t.self)
	}
	return RoleMesh
}

// Hubs returns an epoch's hubs, or nil if it has none or is not open.
func (t *Tables) Hubs(e types.Epoch) *committee.Hubs {
	if c, ok := t.Table(e); ok {
		return c.Hubs()
	}
	return nil
}

// OwnHubs returns the addresses of the hubs that this node connects to in an epoch (see HubsIn).
func (t *Tables) OwnHubs(e types.Epoch) (hubs []types.Address) {
	if c, ok := t.Table(e); ok {
		for _, i := range HubsIn(c, t.self) {
			hubs = append(hubs, c.Operator(i))
		}
	}
	return hubs
}

// upcomingCache holds the latest result of Upcoming, because building a large committee is slow.
type upcomingCache struct {
	mu    sync.Mutex // Guards table.
	table *committee.Committee
}

// Upcoming returns the committee of the epoch after that of the newest decided block, and the number of blocks until
// that epoch starts. Its seed, and therefore its hubs, change once when a header names the output of the randomness
// beacon. Only its first draw of hubs is valid, because it may lack Terms.Offline. Upcoming returns store.ErrNotFound
// if the stake table is not stored yet.
func (e *Epochs) Upcoming() (next *committee.Committee, blocksLeft uint64, err error) {
	height := e.disk.Tip().Height
	agenda, err := e.agenda()
	if err != nil {
		return nil, 0, err
	}
	plan, seed, last := &agenda.Next, agenda.NextSeed(), e.params.Last(agenda.Now.Epoch)
	blocksLeft = uint64(last - min(last, height))
	if open, ok := e.tables.Table(plan.Epoch); ok {
		return open, blocksLeft, nil
	}
	e.upcoming.mu.Lock()
	defer e.upcoming.mu.Unlock()
	c := e.upcoming.table
	if c == nil || c.Epoch() != plan.Epoch {
		if c, err = e.PlannedCommittee(plan.Epoch); err != nil {
			return nil, 0, err
		}
		c = c.WithTerms(committee.Terms{Expires: c.Expires(), Protocol: plan.Protocol, Dialable: plan.Dialable})
	}
	if c.Seed() != seed {
		c = c.WithEpoch(plan.Epoch, seed)
	}
	e.upcoming.table = c
	return c, blocksLeft, nil
}

// HubsWithin reports whether the block after the newest decided one has hubs, or the block at the given distance from
// it. It returns false for an epoch whose stake table is not fixed yet.
func (e *Epochs) HubsWithin(blocks types.Height) bool {
	tip := e.disk.Tip()
	if tip == nil {
		return false
	}
	for _, h := range []types.Height{tip.Height + 1, tip.Height + 1 + blocks} {
		epoch := e.params.EpochOf(h)
		if c, open := e.tables.Table(epoch); open {
			if c.Dialable() != "" {
				return true
			}
		} else if p, err := e.plan(epoch); err == nil && p.Dialable != "" {
			return true
		}
	}
	return false
}
