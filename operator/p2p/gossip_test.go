package p2p_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// gossiper is a network that counts the gossip messages and announcements that it receives.
type gossiper struct {
	*replica
	mu       sync.Mutex // Guards received.
	received map[string]int
}

func (g *gossiper) count(body string) int {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.received[body]
}

// receive rejects, ignores or delays a message if its body starts with that word.
func (g *gossiper) receive(ctx context.Context, _ types.Address, body []byte) error {
	g.mu.Lock()
	g.received[string(body)]++
	g.mu.Unlock()
	switch {
	case bytes.HasPrefix(body, []byte("reject")):
		return errors.New("invalid")
	case bytes.HasPrefix(body, []byte("ignore")):
		return p2p.ErrIgnore
	case bytes.HasPrefix(body, []byte("delay")):
		<-ctx.Done()
	}
	return nil
}

// addGossipers adds networks that subscribe to the given topics.
func (s *simulated) addGossipers(count int, change func(*p2p.Config), topics ...string) (all []*gossiper) {
	for range count {
		g := &gossiper{received: map[string]int{}}
		g.replica = s.add(50, func(c *p2p.Config) {
			c.Topics = []p2p.Topic{{Name: "evidence", MaxSize: 100, Validate: g.receive}}
			c.Gossip = func(ctx context.Context, from types.Address, _ string, body []byte) error {
				return g.receive(ctx, from, body)
			}
			if change != nil {
				change(c)
			}
		})
		g.SetGossipTopics(topics)
		all = append(all, g)
	}
	return all
}

// connectInLine connects each network to the one before and the one after it, and waits for the meshes.
func (s *simulated) connectInLine() {
	for i, r := range s.nodes {
		s.setPeers(r, s.peers[max(0, i-1):min(i+2, len(s.peers))])
	}
	time.Sleep(5 * time.Second)
}

func wantCounts(t *testing.T, nodes []*gossiper, body string, want ...int) {
	t.Helper()
	time.Sleep(3 * time.Second)
	for i, g := range nodes {
		if got := g.count(body); got != want[i] {
			t.Errorf("node %d received %.20q %d times, want %d", i, body, got, want[i])
		}
	}
}

func TestGossipForwardsOnlyAcceptedMessagesWithinTheirTopic(t *testing.T) {
	simulate(t, func(t *testing.T, s *simulated) {
		group := p2p.GroupTopic(3)
		nodes := append(s.addGossipers(3, nil, p2p.GlobalTopic, group), s.addGossipers(1, nil, p2p.GlobalTopic)...)
		s.connectInLine()
		send := func(topic, body string, want ...int) {
			t.Helper()
			nodes[0].Gossip(topic, []byte(body))
			wantCounts(t, nodes, body, want...)
		}
		send(p2p.GlobalTopic, "twice", 0, 1, 1, 1)
		send(p2p.GlobalTopic, "twice", 0, 2, 2, 2)
		send(group, "group", 0, 1, 1, 0)
		send(group, "ignore", 0, 1, 0, 0)
		send(p2p.GlobalTopic, string(make([]byte, 1<<20)), 0, 1, 1, 1)
		send(group, string(make([]byte, 16<<10+1)), 0, 0, 0, 0)
		nodes[2].SetGossipTopics(nil)
		send(p2p.GlobalTopic, "left", 0, 1, 0, 0)
		send(group, "reject", 0, 1, 0, 0)
	})
}

// Both sides dial at first, so the second connection is closed after the meshes have formed.
func TestGossipSurvivesReplacedConnectionsAndALateStart(t *testing.T) {
	simulate(t, func(t *testing.T, s *simulated) {
		nodes := append(s.addGossipers(3, nil, p2p.GlobalTopic), s.addGossipers(1, nil)...)
		s.connectInLine()
		time.Sleep(time.Minute)
		nodes[3].SetGossipTopics([]string{p2p.GlobalTopic})
		for round := range 6 {
			time.Sleep(15 * time.Second)
			body := fmt.Sprint("round ", round)
			nodes[0].Gossip(p2p.GlobalTopic, []byte(body))
			wantCounts(t, nodes, body, 0, 1, 1, 1)
			if links := nodes[1].sum(t, "espresso_p2p_gossip_mesh_links"); links != 4 {
				t.Errorf("%v mesh links, want two neighbors in two topics", links)
			}
			nodes[1+round%2].CloseConnections()
		}
	})
}

func TestGossipIgnoresANeighborAfterInvalidMessages(t *testing.T) {
	simulate(t, func(t *testing.T, s *simulated) {
		nodes := s.addGossipers(2, nil, p2p.GlobalTopic)
		s.connectInLine()
		time.Sleep(15 * time.Second)
		for range 100 {
			nodes[0].Gossip(p2p.GlobalTopic, []byte("reject"))
		}
		time.Sleep(time.Second)
		nodes[0].Gossip(p2p.GlobalTopic, []byte("early"))
		wantCounts(t, nodes, "early", 0, 0)
		if nodes[1].sum(t, "espresso_p2p_refused_gossip_total") == 0 {
			t.Error("no rejection was counted")
		}
		time.Sleep(90 * time.Second)
		nodes[0].Gossip(p2p.GlobalTopic, []byte("late"))
		wantCounts(t, nodes, "late", 0, 1)
	})
}

func TestGossipLimitsTheValidationsOfOneNeighbor(t *testing.T) {
	simulate(t, func(t *testing.T, s *simulated) {
		nodes := s.addGossipers(3, nil, p2p.GlobalTopic)
		s.connectInLine()
		time.Sleep(15 * time.Second)
		for range 1500 {
			nodes[0].Gossip(p2p.GlobalTopic, []byte("delay"))
			time.Sleep(time.Millisecond)
		}
		nodes[2].Gossip(p2p.GlobalTopic, []byte("other"))
		wantCounts(t, nodes, "other", 1, 1, 0)
		dropped := nodes[1].sum(t, "espresso_p2p_dropped_frames_total", "gossipsub", string(p2p.ReasonRate))
		if got := nodes[1].count("delay"); got < 1024 || got > 1100 || int(dropped) != 1500-got {
			t.Errorf("%d messages are being validated, and %v were dropped", got, dropped)
		}
	})
}

func TestGossipReachesAnOperatorOutsideTheOverlayWithoutAMesh(t *testing.T) {
	simulate(t, func(t *testing.T, s *simulated) {
		nodes := s.addGossipers(2, nil, p2p.GlobalTopic)
		s.peers[0].OutsideOverlay = true
		s.connectInLine()
		time.Sleep(15 * time.Second)
		nodes[1].Gossip(p2p.GlobalTopic, []byte("lazy"))
		wantCounts(t, nodes, "lazy", 1, 0)
		if links := nodes[1].sum(t, "espresso_p2p_gossip_mesh_links"); links != 0 {
			t.Errorf("%v mesh links, want none", links)
		}
	})
}

// Node 3 runs a release without gossipsub, and node 5 has no topics.
func TestAnnouncementsCrossGossipsubAndOlderPeers(t *testing.T) {
	simulate(t, func(t *testing.T, s *simulated) {
		nodes := s.addGossipers(3, nil, p2p.GlobalTopic)
		nodes = append(nodes, s.addGossipers(1, func(c *p2p.Config) { c.Gossip = nil })...)
		nodes = append(nodes, s.addGossipers(1, nil, p2p.GlobalTopic)...)
		nodes = append(nodes, s.addGossipers(1, nil)...)
		s.connectInLine()
		time.Sleep(15 * time.Second)
		if err := nodes[0].Publish(t.Context(), "evidence", []byte("offense")); err != nil {
			t.Fatal(err)
		}
		wantCounts(t, nodes, "offense", 0, 1, 1, 1, 1, 1)
		if flooded := nodes[2].sum(t, "espresso_p2p_frames_total", "in", "gossip"); flooded != 0 {
			t.Errorf("%v announcements were flooded to a node with gossipsub", flooded)
		}
		late := s.addGossipers(1, nil, p2p.GlobalTopic)
		s.setPeers(nodes[2].replica, []p2p.Peer{s.peers[6]})
		s.setPeers(late[0].replica, s.peers[2:3])
		wantCounts(t, late, "offense", 1)
	})
}
