package p2p_test

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// peersAs returns all operators as guests, except for those with the given indices.
func (s *simulated) peersAs(peering p2p.Peering, indices ...int) []p2p.Peer {
	peers := slices.Clone(s.peers)
	for i := range peers {
		if peers[i].Peering = p2p.PeeringGuest; slices.Contains(indices, i) {
			peers[i].Peering = peering
		}
	}
	return peers
}

// addEchoing adds networks that serve the echo protocol, and treat each other as guests.
func (s *simulated) addEchoing(count int) {
	s.handlers = map[p2p.Protocol]p2p.Serve{
		echo: func(_ context.Context, _ p2p.Caller, b []byte) ([]byte, error) { return b, nil },
	}
	for range count {
		s.add(50, func(c *p2p.Config) { c.Uplink = 50e6 / 8 })
	}
	for _, r := range s.nodes {
		s.setPeers(r, s.peersAs(p2p.PeeringGuest))
	}
	time.Sleep(time.Second)
}

func TestRequestDialsGuestsWithinTheirPlaces(t *testing.T) {
	simulate(t, func(t *testing.T, s *simulated) {
		s.addEchoing(p2p.MaxGuests + 8)
		node := s.nodes[0]
		if node.Send(s.peers[1].Operator, p2p.ClassConsensus, []byte{1}) || len(node.Peers()) > 0 ||
			s.hosts[0].Traffic().Dials > 1 { // The node checks its own socket.
			t.Fatal("the node dials or lists guests without a request")
		}
		var requests sync.WaitGroup
		for _, p := range slices.Concat(s.peers[1:], s.peers[1:]) {
			requests.Go(func() {
				if _, err := node.Request(t.Context(), p.Operator, echo, []byte{1}); err != nil {
					t.Error(err)
				}
				if node.Connected() > p2p.MaxGuests {
					t.Errorf("%d guests are connected", node.Connected())
				}
			})
		}
		requests.Wait()
		time.Sleep(7 * time.Second)
		if open := s.hosts[0].Traffic().Connections; open != 0 {
			t.Errorf("%d idle connections are open", open)
		}
	})
}

func TestRequestBacksOffFromAnOfflineGuest(t *testing.T) {
	simulate(t, func(t *testing.T, s *simulated) {
		s.addEchoing(2)
		s.hosts[1].SetDown(true)
		before := s.hosts[0].Traffic().Dials
		for range 5 {
			_, err := s.nodes[0].Request(t.Context(), s.peers[1].Operator, echo, nil)
			if !errors.Is(err, p2p.ErrNoPeer) {
				t.Errorf("got %v, want ErrNoPeer", err)
			}
		}
		if dials := s.hosts[0].Traffic().Dials - before; dials > 1 {
			t.Errorf("%d dials, want one", dials)
		}
		s.hosts[1].SetDown(false)
		time.Sleep(6 * time.Second)
		if _, err := s.nodes[0].Request(t.Context(), s.peers[1].Operator, echo, nil); err != nil {
			t.Error(err)
		}
	})
}

func TestNetworkAcceptsRequiredPeersAmongTooManyGuests(t *testing.T) {
	simulate(t, func(t *testing.T, s *simulated) {
		s.addEchoing(p2p.MaxGuests + 8)
		hub := s.nodes[0]
		s.setPeers(hub, s.peersAs(p2p.PeeringAccept, 1))
		for _, r := range s.nodes[2:] {
			s.setPeers(r, s.peersAs(p2p.PeeringDial, 0))
		}
		time.Sleep(2 * time.Second)
		s.setPeers(s.nodes[1], s.peersAs(p2p.PeeringDial, 0))
		served := map[types.Address]bool{}
		for range 25 {
			time.Sleep(time.Second)
			if !hub.IsConnected(s.peers[1].Operator) || hub.Connected() > p2p.MaxGuests+1 {
				t.Fatalf("the hub lacks its leaf, or has too many peers: %d", hub.Connected())
			}
			for _, p := range hub.Peers() {
				served[p.Operator] = true
			}
		}
		if len(served) != len(s.nodes)-1 {
			t.Errorf("only %d operators have had a place", len(served))
		}
		for _, r := range s.nodes[2:] {
			s.setPeers(r, s.peersAs(p2p.PeeringGuest))
		}
		if time.Sleep(2 * time.Second); hub.Connected() != 1 {
			t.Errorf("the hub has %d peers after its guests stopped dialing", hub.Connected())
		}
	})
}

func TestNetworkConnectsTwoOperatorsWithoutSocketsInAMesh(t *testing.T) {
	simulate(t, func(t *testing.T, s *simulated) {
		s.add(50, nil)
		for range 2 {
			if r := s.add(50, func(c *p2p.Config) { c.Listen = nil }); r.Socket() != "" {
				t.Fatalf("the node listens at %s", r.Socket())
			}
		}
		s.connect()
		for i, r := range s.nodes {
			if r.Connected() != 2 || r.SocketProblem() != "" {
				t.Errorf("node %d has %d peers, and the problem %q", i, r.Connected(), r.SocketProblem())
			}
		}
	})
}

// Nodes 0 and 1 are hubs, and nodes 2 and 3 are their leaves.
func TestGossipCrossesHubs(t *testing.T) {
	simulate(t, func(t *testing.T, s *simulated) {
		var received atomic.Int32
		topic := p2p.Topic{Name: "news", MaxSize: 1, Validate: func(context.Context, types.Address, []byte) error {
			received.Add(1)
			return nil
		}}
		for range 4 {
			s.add(50, func(c *p2p.Config) { c.Topics = []p2p.Topic{topic} })
		}
		for hub := range 2 {
			peers := s.peersAs(p2p.PeeringMesh, 0, 1)
			peers[hub+2].Peering = p2p.PeeringAccept
			s.setPeers(s.nodes[hub], peers)
			s.setPeers(s.nodes[hub+2], s.peersAs(p2p.PeeringDial, hub))
		}
		time.Sleep(2 * time.Second)
		if err := s.nodes[2].Publish(t.Context(), topic.Name, []byte{1}); err != nil {
			t.Fatal(err)
		}
		if time.Sleep(time.Second); received.Load() != 3 || s.nodes[3].Connected() != 1 {
			t.Errorf("%d nodes received the message, and a leaf has %d peers", received.Load(), s.nodes[3].Connected())
		}
	})
}
