package epochs

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// This file decides the gossip topics of a node, and the connections that carry them (docs/internals/gossip.md).

const (
	globalGroup = -1
	// wantedGateways is the number of gateways that a member keeps connected in each of its groups. Only those that it
	// has chosen count, so that faulty operators cannot surround it by dialing.
	wantedGateways = 8
	// gatewayTimeout is the time after which a node dials another gateway in addition to one that is not connected.
	gatewayTimeout = 3 * time.Second
	// maxOfflineGateways limits a group's unreachable gateways that a node keeps dialing while it has too few.
	maxOfflineGateways = 24
	gatewayPoll        = time.Second
)

// GossipTopic returns the topic of a group, or the global topic for group -1.
func GossipTopic(group int) string {
	if group == globalGroup {
		return p2p.GlobalTopic
	}
	return p2p.GroupTopic(group)
}

// ParseGossipTopic is the inverse of GossipTopic. It returns false for any other string.
func ParseGossipTopic(topic string) (group int, ok bool) {
	if topic == p2p.GlobalTopic {
		return globalGroup, true
	}
	group, err := strconv.Atoi(topic[strings.LastIndexByte(topic, '/')+1:])
	return group, err == nil && group >= 0 && topic == GossipTopic(group)
}

// overlay is a node's part in the gossip of the active epochs.
type overlay struct {
	tables   []*committee.Committee
	topics   []string
	groups   [][]types.Address       // The other gateways of each of this node's groups, in each epoch.
	groupsOf map[types.Address][]int // The positions in groups at which a gateway is listed.
	accepted map[types.Address]bool  // The operators that can choose this node as a gateway.
	chosen   []gateway               // The oldest is first.
	polledAt time.Time
}

// gateway is an operator that this node dials for gossip.
type gateway struct {
	operator types.Address
	chosenAt time.Time
}

// follow updates the overlay for the active tables. It keeps the chosen gateways that are still useful.
func (o *overlay) follow(self types.Address, tables []*committee.Committee) {
	if slices.Equal(tables, o.tables) {
		return
	}
	*o = overlay{tables: tables, groupsOf: map[types.Address][]int{}, accepted: map[types.Address]bool{},
		chosen: o.chosen}
	for _, c := range tables {
		if !hasHubs(c) {
			continue
		}
		o.topics = append(o.topics, p2p.GlobalTopic)
		if own, member := c.Index(self); member {
			for _, group := range c.Hubs().GossipGroups(own) {
				o.addGroup(c, own, group)
			}
		}
	}
	slices.Sort(o.topics)
	o.topics = slices.Compact(o.topics)
	o.chosen = slices.DeleteFunc(o.chosen, func(g gateway) bool { return o.groupsOf[g.operator] == nil })
}

func (o *overlay) addGroup(c *committee.Committee, own types.OperatorIndex, group int) {
	var others []types.Address
	gateways := c.Hubs().Gateways(group)
	for _, i := range gateways {
		if a := c.Operator(i); i != own {
			others, o.groupsOf[a] = append(others, a), append(o.groupsOf[a], len(o.groups))
		}
	}
	o.topics, o.groups = append(o.topics, GossipTopic(group)), append(o.groups, others)
	if !slices.Contains(gateways, own) {
		return
	}
	for _, a := range others {
		o.accepted[a] = true
	}
	for i, end := c.Hubs().Members(group); i < end; i++ {
		o.accepted[c.Operator(i)] = true
	}
	delete(o.accepted, c.Operator(own))
}

// addTo adds the overlay's peerings to a topology. It returns the operators that only the topology had, which are hubs
// and their leaves. Gossip must not depend on those links, unless this node has no gateways.
func (o *overlay) addTo(t topology) (outside map[types.Address]bool) {
	if len(o.groups) == 0 {
		return nil
	}
	outside = map[types.Address]bool{}
	for a := range t.required {
		outside[a] = !o.accepted[a]
	}
	for a := range o.accepted {
		t.required[a] = min(p2p.PeeringAccept, t.peering(a))
	}
	for _, g := range o.chosen {
		t.required[g.operator], outside[g.operator] = min(p2p.PeeringDial, t.peering(g.operator)), false
	}
	return outside
}

// updateGateways chooses and drops gateways, and reports whether it has changed them.
func (p *peerManager) updateGateways(peers func() []types.Address) bool {
	p.mu.Lock()
	due := len(p.overlay.groups) > 0 && time.Since(p.overlay.polledAt) >= gatewayPoll
	p.mu.Unlock()
	if !due {
		return false
	}
	connected := map[types.Address]bool{}
	for _, a := range peers() {
		connected[a] = true
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	old := slices.Clone(p.overlay.chosen)
	p.overlay.choose(connected, p.sockets, time.Now())
	return !slices.Equal(old, p.overlay.chosen)
}

// dropOldestGateway makes updateGateways choose again. A stalled node calls it, because all of its gateways may be
// connected but silent.
func (p *peerManager) dropOldestGateway() {
	p.mu.Lock()
	defer p.mu.Unlock()
	o := &p.overlay
	o.chosen, o.polledAt = o.chosen[min(1, len(o.chosen)):], time.Time{}
}

// choose keeps the oldest connected gateways that each group needs. If a group has too few, it also keeps the newest
// ones that are not connected, and adds random ones that still have a socket.
func (o *overlay) choose(connected map[types.Address]bool, sockets map[types.Address]string, now time.Time) {
	o.polledAt = now
	kept, counts, offline := map[types.Address]bool{}, make([]int, len(o.groups)), make([]int, len(o.groups))
	count := func(a types.Address, counts []int) {
		kept[a] = true
		for _, group := range o.groupsOf[a] {
			counts[group]++
		}
	}
	isShort := func(group int) bool { return counts[group] < wantedGateways }
	for _, g := range o.chosen {
		if connected[g.operator] && slices.ContainsFunc(o.groupsOf[g.operator], isShort) {
			count(g.operator, counts)
		}
	}
	expected := slices.Clone(counts) // It includes the gateways that are still connecting.
	hasSpace := func(group int) bool { return isShort(group) && offline[group] < maxOfflineGateways }
	for _, g := range slices.Backward(o.chosen) {
		switch a := g.operator; {
		case connected[a] || !slices.ContainsFunc(o.groupsOf[a], hasSpace):
		case now.Sub(g.chosenAt) < gatewayTimeout:
			count(a, expected)
		default:
			count(a, offline)
		}
	}
	o.chosen = slices.DeleteFunc(o.chosen, func(g gateway) bool { return !kept[g.operator] })
	for group, gateways := range o.groups {
		if expected[group] >= wantedGateways {
			continue
		}
		for _, i := range rand.Perm(len(gateways)) {
			if a := gateways[i]; !kept[a] && sockets[a] != "" && expected[group] < wantedGateways {
				count(a, expected)
				o.chosen = append(o.chosen, gateway{a, now})
			}
		}
	}
}
