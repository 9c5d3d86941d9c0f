package epochs

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
)

func TestParseGossipTopicInvertsGossipTopic(t *testing.T) {
	for _, group := range []int{-1, 0, 63} {
		if got, ok := ParseGossipTopic(GossipTopic(group)); !ok || got != group {
			t.Errorf("group %d: got %d, %t", group, got, ok)
		}
	}
	for _, topic := range []string{"", "7", "group/", "group/-1", "group/07", "other/7", "announcements"} {
		if _, ok := ParseGossipTopic(topic); ok {
			t.Errorf("%q was accepted", topic)
		}
	}
}

// overlayTest runs one node's choice of gateways. A gateway connects at once unless it is offline.
type overlayTest struct {
	*peerManager
	peers   recordedPeerings
	topics  []string
	offline map[types.Address]bool
}

func (f *topologyTest) overlay(self types.Address, active ...*committee.Committee) *overlayTest {
	o := &overlayTest{offline: map[types.Address]bool{}}
	o.peerManager, o.peers = f.manager(self, active...)
	o.setTopics = func(topics []string) { o.topics = topics }
	o.applyPeers()
	return o
}

func (o *overlayTest) connected() (all []types.Address) {
	for a, p := range o.peers {
		if p.Peering <= p2p.PeeringDial && !o.offline[a] {
			all = append(all, a)
		}
	}
	return all
}

// runFor returns the number of times that the gateways changed.
func (o *overlayTest) runFor(seconds int) (changes int) {
	for range seconds {
		time.Sleep(time.Second)
		if o.updateGateways(o.connected) {
			changes++
			o.applyPeers()
		}
	}
	return changes
}

// gateways returns the connected gateways of a group that can be in the node's mesh.
func (o *overlayTest) gateways(c *committee.Committee, group int) (found []types.Address) {
	for _, i := range c.Hubs().Gateways(group) {
		if p := o.peers[c.Operator(i)]; slices.Contains(o.connected(), p.Operator) && !p.OutsideOverlay {
			found = append(found, p.Operator)
		}
	}
	return found
}

// withSockets returns a table with hubs in which the first members are dialable.
func (f *topologyTest) withSockets(count int) *committee.Committee {
	sockets := append(slices.Clone(f.sockets[:count]), make([]string, f.mesh.N()-count)...)
	return f.mesh.WithTerms(committee.Terms{Dialable: committee.Dialable(sockets)})
}

func TestOverlayConnectsEveryMemberToGatewaysThatAcceptIt(t *testing.T) {
	f := newTopologyTest(t, 65)
	synctest.Test(t, func(t *testing.T) {
		c, nodes := f.withSockets(48), map[types.Address]*overlayTest{}
		for _, m := range f.registered {
			nodes[m.Operator] = f.overlay(m.Operator, c)
			nodes[m.Operator].runFor(2)
		}
		for i := range types.OperatorIndex(c.N()) {
			node, groups := nodes[c.Operator(i)], c.Hubs().GossipGroups(i)
			if len(node.topics) != 1+len(groups) || len(node.overlay.chosen) > wantedGateways*len(groups) {
				t.Errorf("member %d has the topics %v and %d gateways", i, node.topics, len(node.overlay.chosen))
			}
			for _, group := range groups {
				if len(node.gateways(c, group)) < wantedGateways || !slices.Contains(node.topics, GossipTopic(group)) {
					t.Errorf("member %d is not connected in group %d", i, group)
				}
			}
			for _, g := range node.overlay.chosen {
				if p := nodes[g.operator].peers[c.Operator(i)]; p.Peering > p2p.PeeringAccept || p.OutsideOverlay {
					t.Errorf("member %d has no place at its gateway: %+v", i, p)
				}
			}
		}
		outsider := nodes[f.registered[64].Operator]
		if !slices.Equal(outsider.topics, []string{p2p.GlobalTopic}) || len(outsider.connected()) != 4 ||
			outsider.peers[outsider.connected()[0]].OutsideOverlay {
			t.Errorf("an outsider has the topics %v and %d peers", outsider.topics, len(outsider.connected()))
		}
		if mesh := f.overlay(c.Operator(0), f.mesh); mesh.runFor(2) > 0 || len(mesh.topics) > 0 {
			t.Error("a mesh has gateways or topics")
		}
	})
}

func TestOverlayReplacesOfflineGateways(t *testing.T) {
	f := newTopologyTest(t, 64)
	synctest.Test(t, func(t *testing.T) {
		c := f.withSockets(20)
		leaf, group := f.overlay(c.Operator(63), c), c.Hubs().GroupOf(63)
		if changes := leaf.runFor(30); changes != 1 || len(leaf.gateways(c, group)) != wantedGateways {
			t.Fatalf("%d gateways after %d changes", len(leaf.gateways(c, group)), changes)
		}
		for _, a := range leaf.connected() {
			leaf.offline[a] = true
		}
		for i := types.OperatorIndex(0); len(leaf.offline) < 16; i++ {
			leaf.offline[c.Operator(i)] = true
		}
		if leaf.runFor(4); len(leaf.gateways(c, group)) != 4 || leaf.runFor(60) > 0 {
			t.Errorf("%d of 4 gateways are connected, or they keep changing", len(leaf.gateways(c, group)))
		}
		clear(leaf.offline)
		if leaf.runFor(1); len(leaf.overlay.chosen) != wantedGateways {
			t.Errorf("%d gateways after all have returned", len(leaf.overlay.chosen))
		}
		next := c.WithEpoch(1, types.Hash{1})
		leaf.active = func() []*committee.Committee { return []*committee.Committee{c, next} }
		if leaf.applyPeers(); leaf.runFor(10) > 0 {
			t.Error("the next epoch replaced usable gateways")
		}
	})
}

func TestPeerManagerKeepsReplacedHubsBriefly(t *testing.T) {
	f := newTopologyTest(t, 64)
	synctest.Test(t, func(t *testing.T) {
		c := f.withSockets(48)
		p, peers := f.manager(c.Operator(63), c)
		p.active = func() []*committee.Committee { return []*committee.Committee{c.WithEra(1)} }
		if p.applyPeers(); peers.count(p2p.PeeringDial) != 8 || p.forgetReplacedHubs() {
			t.Errorf("%d hubs are dialed, want the old and the new ones", peers.count(p2p.PeeringDial))
		}
		time.Sleep(replacedHubsDelay)
		forgot := p.forgetReplacedHubs()
		if p.applyPeers(); !forgot || peers.count(p2p.PeeringDial) != 4 {
			t.Errorf("%d hubs are dialed, want the new ones", peers.count(p2p.PeeringDial))
		}
	})
}

func TestStalledNodeTriesEveryGatewayInTurn(t *testing.T) {
	f := newTopologyTest(t, 64)
	synctest.Test(t, func(t *testing.T) {
		c, tried := f.withSockets(20), map[types.Address]bool{}
		leaf, group := f.overlay(c.Operator(63), c), c.Hubs().GroupOf(63)
		for range 400 {
			leaf.dropOldestGateway()
			if leaf.runFor(1); len(leaf.gateways(c, group)) < wantedGateways {
				t.Fatalf("only %d gateways are connected", len(leaf.gateways(c, group)))
			}
			for _, g := range leaf.overlay.chosen {
				tried[g.operator] = true
			}
		}
		if len(tried) != 20 {
			t.Errorf("the node has tried %d of 20 gateways", len(tried))
		}
	})
}
