package epochs

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/epochs/epochstest"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// recordedPeerings is a network that records its peers.
type recordedPeerings map[types.Address]p2p.Peer

func (r recordedPeerings) SetPeers(peers []p2p.Peer) error {
	clear(r)
	for _, p := range peers {
		r[p.Operator] = p
	}
	return nil
}

func (r recordedPeerings) count(peering p2p.Peering) (count int) {
	for _, p := range r {
		if p.Peering == peering {
			count++
		}
	}
	return count
}

// topologyTest has 64 members in four groups, and more registered operators. All of them have a socket.
type topologyTest struct {
	mesh, hubs *committee.Committee
	registered []committee.Member
	sockets    []string
}

func newTopologyTest(t *testing.T, registered int) *topologyTest {
	t.Helper()
	members := epochstest.Members(t, 64)
	mesh, err := committee.New(0, types.Hash{}, members)
	if err != nil {
		t.Fatal(err)
	}
	f := &topologyTest{mesh: mesh, registered: slices.Clone(members)}
	for i := range registered {
		if f.sockets = append(f.sockets, fmt.Sprint("node.example:", i+1)); i >= len(members) {
			outsider := committee.Member{Operator: types.Address{0xff, byte(i >> 8), byte(i)}, Key: members[0].Key}
			f.registered = append(f.registered, outsider)
		}
	}
	f.hubs = mesh.WithTerms(committee.Terms{Dialable: committee.Dialable(f.sockets[:64])})
	return f
}

func (f *topologyTest) manager(self types.Address, active ...*committee.Committee) (*peerManager, recordedPeerings) {
	peers, tables := recordedPeerings{}, NewTables(self, types.DefaultParams(), active...)
	p := newPeerManager(tables, p2p.NewCommittees(types.Domain{}, self), peers, nil, time.Second, zerolog.Nop())
	p.active = func() []*committee.Committee { return active }
	p.setRegistered(f.registered, f.sockets)
	return p, peers
}

// dialers returns the leaves of a dialable member, and the members that share a group with it.
func dialers(c *committee.Committee, i types.OperatorIndex) (all []types.OperatorIndex) {
	hubs := c.Hubs()
	isShared := func(group int) bool { return slices.Contains(hubs.GossipGroups(i), group) }
	for j := range types.OperatorIndex(c.N()) {
		if slices.Contains(hubs.Leaves(i), j) || slices.ContainsFunc(hubs.GossipGroups(j), isShared) {
			all = append(all, j)
		}
	}
	return all
}

func TestPeerManagerFollowsTheTopology(t *testing.T) {
	small, large := newTopologyTest(t, 70), newTopologyTest(t, 14_000)
	first := small.hubs.Hubs().All()[0]
	leaves := small.hubs.Hubs().Leaves(first)
	hub, leaf, outsider := small.hubs.Operator(first), small.hubs.Operator(leaves[0]), small.registered[64].Operator
	accepted := func(i types.OperatorIndex) int { // Gateways are not dialed until updateGateways runs.
		return len(slices.DeleteFunc(dialers(small.hubs, i), func(j types.OperatorIndex) bool {
			return j == i || slices.Contains(HubsIn(small.hubs, small.hubs.Operator(i)), j)
		}))
	}
	type tables = []*committee.Committee
	for name, c := range map[string]struct {
		in                 *topologyTest
		self               types.Address
		active             tables
		mesh, dial, accept int
	}{
		"small mesh":             {small, hub, tables{small.mesh}, 70, 0, 0},
		"outside a small mesh":   {small, outsider, tables{small.mesh}, 70, 0, 0},
		"crowded mesh":           {large, hub, tables{large.mesh}, 64, 0, 0},
		"outside a crowded mesh": {large, outsider, tables{large.mesh}, 0, 4, 0},
		"hub":                    {large, hub, tables{large.hubs}, 16, 0, accepted(first)},
		"leaf":                   {large, leaf, tables{large.hubs}, 0, 4, accepted(leaves[0])},
		"outside hubs":           {small, outsider, tables{small.hubs}, 0, 4, 0},
		"from hubs to a mesh":    {small, leaf, tables{small.hubs, small.mesh}, 64, 0, 0},
		"from a mesh to hubs":    {small, hub, tables{small.mesh, small.hubs}, 64, 0, 0},
	} {
		_, peers := c.in.manager(c.self, c.active...)
		got := [...]int{peers.count(p2p.PeeringMesh), peers.count(p2p.PeeringDial), peers.count(p2p.PeeringAccept)}
		if want := [...]int{c.mesh, c.dial, c.accept}; got != want || len(peers) != len(c.in.registered) {
			t.Errorf("%s: peerings %v among %d peers, want %v", name, got, len(peers), want)
		}
	}
}

func TestPeerManagerForgetsARemovedSocket(t *testing.T) {
	f := newTopologyTest(t, 64)
	p, peers := f.manager(f.registered[0].Operator, f.mesh)
	p.setRegistered(f.registered, make([]string, 64))
	p.learnSockets(f.registered, f.sockets) // An old stake table still has the sockets.
	if p.applyPeers(); peers[f.registered[1].Operator].Socket != "" {
		t.Error("the operator is still dialed")
	}
}

func TestPeerManagerRotatesScoutsDuringCheckpointSync(t *testing.T) {
	f := newTopologyTest(t, 1000)
	p, peers := f.manager(f.registered[0].Operator, f.mesh)
	(&Epochs{peerManager: p}).AdmitOnly(f.registered, f.sockets)
	seen, all := map[types.Address]bool{}, slices.Collect(maps.Keys(peers))
	for range 2 {
		p.replaceScouts(all, true)
		if p.applyPeers(); peers.count(p2p.PeeringDial) != maxScouts || peers.count(p2p.PeeringMesh) > 0 {
			t.Fatalf("%d of %d operators are guests", peers.count(p2p.PeeringGuest), len(peers))
		}
		for _, a := range p.scouts {
			seen[a] = true
		}
	}
	if len(seen) != maxScouts+1 {
		t.Errorf("%d different scouts, want one replacement", len(seen))
	}
}

func TestReachesQuorumThroughHubs(t *testing.T) {
	c := newTopologyTest(t, 64).hubs
	hubs := c.Hubs()
	hubOf := func(group int) types.Address { return c.Operator(hubs.Of(group)[1]) }
	hub, leaf := c.Operator(hubs.Of(0)[0]), c.Operator(hubs.Leaves(hubs.Of(0)[0])[0])
	for name, one := range map[string]struct {
		self      types.Address
		connected []types.Address
		want      bool
	}{
		"leaf with its hub":     {leaf, []types.Address{hubOf(0)}, true},
		"leaf with other hubs":  {leaf, []types.Address{hubOf(1), hubOf(2), hubOf(3)}, false},
		"hub with three groups": {hub, []types.Address{hubOf(1), hubOf(2), hubOf(3)}, true},
		"hub with two groups":   {hub, []types.Address{hubOf(0), hubOf(1)}, false},
	} {
		if got := ReachesQuorum(c, one.self, one.connected); got != one.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
