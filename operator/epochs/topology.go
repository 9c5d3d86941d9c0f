package epochs

import (
	"context"
	"encoding/binary"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// This file decides which of the admitted operators a node keeps connected (docs/internals/hubs.md#connections).

const (
	// connectLead is the number of blocks before an epoch's end at which a node connects for the next epoch. That is
	// about half a minute in a large network. It is counted in blocks, so that both ends of a connection agree.
	connectLead = 64
	// maxBystanders is the most operators outside a mesh that a node still keeps connected. Bystanders are registered
	// or former operators. If there are more, all of them become guests.
	maxBystanders = 256
	topologyPoll  = 250 * time.Millisecond
	// replacedHubsDelay is how long a node keeps the connections for the previous hubs of an epoch.
	replacedHubsDelay = 5 * time.Second
)

// dropDelay returns the number of an epoch's blocks after which a node drops the connections of the previous epoch.
// The full certificate of that epoch's root is still being collected over them, which takes several view timeouts.
func dropDelay(epochBlocks uint64) types.Height {
	return types.Height(min(connectLead, max(4, epochBlocks/6)))
}

// activeTables returns the committees whose connections this node needs now, in order of their epochs. It returns none
// before the genesis block is stored.
func (e *Epochs) activeTables() (tables []*committee.Committee) {
	tip := e.disk.Tip()
	if tip == nil {
		return nil
	}
	epoch := e.params.EpochOf(tip.Height)
	if epoch > 0 && tip.Height < e.params.First(epoch)+dropDelay(e.params.EpochBlocks) {
		if previous, ok := e.tables.Table(epoch - 1); ok {
			tables = append(tables, previous)
		}
	}
	if current, ok := e.tables.Table(epoch); ok {
		tables = append(tables, current)
	}
	if tip.Height+connectLead >= e.params.Last(epoch) {
		if next, _, err := e.Upcoming(); err == nil { // Otherwise the table is fetched when the epoch is opened.
			tables = append(tables, next)
		}
	}
	return tables
}

// noteReplacedHubs records the previous hubs if an era has changed them. The caller must hold mu.
func (p *peerManager) noteReplacedHubs(active []*committee.Committee) {
	for _, old := range p.applied {
		for _, c := range active {
			if c.Epoch() == old.Epoch() && hasHubs(c) && hasHubs(old) && c.Hubs().Draw() != old.Hubs().Draw() {
				p.replaced, p.replacedAt = old, time.Now()
			}
		}
	}
}

// withReplacedHubs adds the table with the previous hubs, unless there is no table. The caller must hold mu.
func (p *peerManager) withReplacedHubs(active []*committee.Committee) []*committee.Committee {
	if p.replaced == nil || len(active) == 0 {
		return active
	}
	return append(slices.Clip(active), p.replaced)
}

// forgetReplacedHubs reports whether it has dropped the previous hubs.
func (p *peerManager) forgetReplacedHubs() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.replaced == nil || time.Since(p.replacedAt) < replacedHubsDelay {
		return false
	}
	p.replaced = nil
	return true
}

// topology is the peering with each admitted operator.
type topology struct {
	required map[types.Address]p2p.Peering
	sparse   bool // Set if the operators outside required are guests. Otherwise they are part of the mesh.
}

// newTopology returns the peerings that an operator needs for the given committees, among this many admitted operators.
func newTopology(self types.Address, tables []*committee.Committee, admitted int) topology {
	t := topology{required: map[types.Address]p2p.Peering{}}
	meshSize := 0
	for _, c := range tables {
		if c.Hubs() == nil {
			meshSize = max(meshSize, c.N())
		}
	}
	crowded := admitted-meshSize > maxBystanders
	if t.sparse = crowded || slices.ContainsFunc(tables, hasHubs); !t.sparse {
		return t
	}
	for _, c := range tables {
		i, member := c.Index(self)
		switch role := RoleIn(c, self); {
		case role == RoleHub:
			t.require(c, c.Hubs().All(), p2p.PeeringMesh)
			t.require(c, c.Hubs().Leaves(i), p2p.PeeringAccept)
		case role == RoleLeaf:
			t.require(c, HubsIn(c, self), p2p.PeeringDial)
		case member || !crowded:
			for _, m := range c.Members() {
				t.required[m.Operator] = p2p.PeeringMesh
			}
		default:
			t.require(c, followedMembers(c, self), p2p.PeeringDial)
		}
	}
	return t
}

func hasHubs(c *committee.Committee) bool { return c.Hubs() != nil }

// followedMembers returns the members of a mesh that a bystander connects to, if there are too many bystanders.
func followedMembers(c *committee.Committee, self types.Address) (members []types.OperatorIndex) {
	random := types.Keccak(self[:])
	for k := range committee.HubsPerGroup {
		members = append(members, types.OperatorIndex(binary.BigEndian.Uint32(random[4*k:])%uint32(c.N())))
	}
	return members
}

// require raises the peering with some members of a committee.
func (t topology) require(c *committee.Committee, members []types.OperatorIndex, peering p2p.Peering) {
	for _, i := range members {
		t.required[c.Operator(i)] = min(peering, t.peering(c.Operator(i)))
	}
}

func (t topology) peering(operator types.Address) p2p.Peering {
	if peering, ok := t.required[operator]; ok {
		return peering
	}
	if t.sparse {
		return p2p.PeeringGuest
	}
	return p2p.PeeringMesh
}

// FollowTopology updates the network's peers as the chain advances or stalls, until ctx ends. Run calls it.
func (e *Epochs) FollowTopology(ctx context.Context) error {
	var search hubSearch
	for p := e.peerManager; ; {
		tables := e.activeTables()
		p.mu.Lock()
		sparse, moved := p.sparse, !slices.Equal(tables, p.applied)
		p.mu.Unlock()
		scouts, gateways, hubs := sparse && e.updateScouts(&search), p.updateGateways(e.peers), p.forgetReplacedHubs()
		if scouts || gateways || hubs || moved && (sparse || slices.ContainsFunc(tables, hasHubs)) {
			p.applyPeers()
		}
		if err := clock.Sleep(ctx, topologyPoll); err != nil {
			return err
		}
	}
}

// HasGuests reports whether the node keeps only some of the admitted operators connected.
func (e *Epochs) HasGuests() bool {
	e.peerManager.mu.Lock()
	defer e.peerManager.mu.Unlock()
	return e.peerManager.sparse
}

// ReachesQuorum reports whether a node's connections let it take part in an epoch. A leaf needs one of its hubs. Any
// other node needs a quorum of the stake, in which a connected hub counts for the groups that it serves.
func ReachesQuorum(c *committee.Committee, self types.Address, connected []types.Address) bool {
	here, hubs := PresentMembers(c, connected), c.Hubs()
	if RoleIn(c, self) == RoleLeaf {
		return slices.ContainsFunc(HubsIn(c, self), here.Has)
	}
	own, member := c.Index(self)
	var weight types.Weight
	for i := range types.OperatorIndex(c.N()) {
		if here.Has(i) || member && i == own || hubs != nil && slices.ContainsFunc(hubs.Of(hubs.GroupOf(i)), here.Has) {
			weight += c.Member(i).Weight
		}
	}
	return weight >= c.Quorum()
}

// ReachesAll reports whether a node is connected to all members of a mesh, or to all of its hubs. Gateways do not
// count, because a node can vote without them.
func ReachesAll(c *committee.Committee, self types.Address, connected []types.Address) bool {
	here := PresentMembers(c, append(slices.Clip(connected), self))
	if c.Hubs() == nil {
		return here.Count() == c.N()
	}
	return !slices.ContainsFunc(HubsIn(c, self), func(i types.OperatorIndex) bool { return !here.Has(i) })
}
