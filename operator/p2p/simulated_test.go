package p2p_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/simnet"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// simulated is a set of networks on simulated links, in virtual time.
type simulated struct {
	t     *testing.T
	links *simnet.Network
	hosts []*simnet.Host
	nodes []*replica
	peers []p2p.Peer
	// handlers are registered on the networks that are added.
	handlers map[p2p.Protocol]p2p.Serve
	sizes    p2p.Sizes
}

// simulate runs a test in virtual time. The one-way delays are between 10 and 90 ms.
func simulate(t *testing.T, test func(t *testing.T, s *simulated)) {
	t.Helper()
	simulateWith(t, func(a, b int) time.Duration { return time.Duration(10+20*((a+b)%5)) * time.Millisecond }, test)
}

func simulateWith(t *testing.T, delay func(from, to int) time.Duration, test func(t *testing.T, s *simulated)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		links := simnet.New(delay)
		ctx, stop := context.WithCancel(context.Background())
		go links.Run(ctx)
		t.Cleanup(func() {
			stop()
			time.Sleep(2 * time.Minute) // Some goroutines of libp2p only end at a timeout.
		})
		test(t, &simulated{t: t, links: links})
	})
}

// unchecked signs nothing and admits every peer, because pairings would take most of the CPU time.
type unchecked struct{ self types.Address }

func (unchecked) Sign(types.Statement) (types.Signature, error)               { return types.Signature{}, nil }
func (u unchecked) Self() (types.Epoch, types.Address, bool)                  { return 0, u.self, true }
func (unchecked) Verify(types.Address, types.PeerAuth, types.Signature) error { return nil }

// add starts a network with default limits, whose uplink has the given speed in Mbit/s.
func (s *simulated) add(mbit float64, change func(*p2p.Config)) *replica {
	s.t.Helper()
	self, host := types.Address{0xe5, byte(len(s.nodes) >> 8), byte(len(s.nodes))}, s.links.AddHost(mbit)
	host.SkipTLS()
	r := &replica{reg: prometheus.NewRegistry()}
	cfg := p2p.Config{Listen: []string{host.Addr().String() + ":9470"}, Identity: identity(s.t), Domain: domain,
		Operator: self, Signer: unchecked{self}, Members: unchecked{self}, Simulation: host, Metrics: r.reg,
		Handler: func(context.Context, types.Address, p2p.Class, []byte) error { return nil }}
	if change != nil {
		change(&cfg)
	}
	var err error
	if r.Network, err = p2p.New(cfg); err != nil {
		s.t.Fatal(err)
	}
	for p, serve := range s.handlers {
		r.HandleSized(p, s.sizes, serve)
	}
	r.run(s.t)
	s.hosts, s.nodes = append(s.hosts, host), append(s.nodes, r)
	s.peers = append(s.peers, p2p.Peer{Operator: self, Socket: r.Socket()})
	return r
}

func (s *simulated) setPeers(r *replica, peers []p2p.Peer) {
	s.t.Helper()
	if err := r.SetPeers(peers); err != nil {
		s.t.Fatal(err)
	}
}

// connect gives every network the sockets of all others, and waits for five seconds.
func (s *simulated) connect() {
	s.t.Helper()
	for _, r := range s.nodes {
		s.setPeers(r, s.peers)
	}
	time.Sleep(5 * time.Second)
}

// sum adds up the counters of a metric that have all of the given label values.
func (r *replica) sum(t *testing.T, name string, labels ...string) (total float64) {
	t.Helper()
	families, err := r.reg.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, family := range families {
		for _, m := range family.GetMetric() {
			missing := len(labels)
			for _, pair := range m.GetLabel() {
				for _, want := range labels {
					if pair.GetValue() == want {
						missing--
					}
				}
			}
			if family.GetName() == name && missing == 0 {
				total += m.GetCounter().GetValue() + m.GetGauge().GetValue()
			}
		}
	}
	return total
}

// On links with a long delay, both sides dial before the first handshake has finished.
func TestNetworkKeepsOneConnectionPerPair(t *testing.T) {
	simulate(t, func(t *testing.T, s *simulated) {
		const n = 6
		for range n {
			s.add(50, nil)
		}
		s.connect()
		before, spare := s.nodes[0].Peers(), 0
		for _, host := range s.hosts {
			spare += host.Traffic().Connections - (n - 1)
		}
		if spare == 0 {
			t.Fatal("no pair dialed twice, so there is nothing to test")
		}
		time.Sleep(25 * time.Second)
		for i, host := range s.hosts {
			if open := host.Traffic().Connections; open != n-1 || s.nodes[i].Connected() != n-1 {
				t.Errorf("node %d has %d connections to %d peers", i, open, s.nodes[i].Connected())
			}
		}
		for i, now := range s.nodes[0].Peers() {
			if !now.Since.Equal(before[i].Since) {
				t.Errorf("the link to %s was interrupted", now.Operator)
			}
		}
	})
}

func TestNetworkSendsUnderOneRequestPerSecondForAnOfflinePeer(t *testing.T) {
	simulate(t, func(t *testing.T, s *simulated) {
		const online, seconds = 20, 90
		for range online + 1 {
			s.add(50, nil)
		}
		s.nodes[online].stop()
		for _, r := range s.nodes[1:online] {
			s.setPeers(r, s.peers[:1])
		}
		s.setPeers(s.nodes[0], s.peers[:online])
		time.Sleep(5 * time.Second)
		dials := s.hosts[0].Traffic().Dials
		s.setPeers(s.nodes[0], s.peers)
		time.Sleep(seconds * time.Second)
		dials = s.hosts[0].Traffic().Dials - dials
		requests := int(s.nodes[0].sum(t, "espresso_p2p_requests_total", "asked", "identity"))
		t.Logf("%d dials and %d requests in %d s", dials, requests, seconds)
		if requests == 0 || dials+requests >= seconds {
			t.Error("want at least one request, and under one dial or request per second")
		}
	})
}

// All peers connect at once, and then exchange frames of every class with the node.
func TestNetworkAcceptsALargeCommittee(t *testing.T) {
	if testsize.Raced {
		testsize.Slow(t)
	}
	peers := int(testsize.Of(t, "P2P_PEERS", 1500, 100))
	simulate(t, func(t *testing.T, s *simulated) {
		hub := s.add(1000, nil)
		for range peers {
			s.add(50, func(c *p2p.Config) { c.Uplink = 50e6 / 8 })
		}
		s.setPeers(hub, s.peers)
		for _, r := range s.nodes[1:] {
			s.setPeers(r, s.peers[:1])
		}
		for range 60 {
			if time.Sleep(time.Second); hub.Connected() == peers {
				break
			}
		}
		time.Sleep(2 * time.Second)
		classes := []p2p.Class{p2p.ClassConsensus, p2p.ClassBulk, p2p.ClassPiece, p2p.ClassBatch}
		for _, class := range classes {
			hub.Broadcast(class, []byte("out"))
			for _, r := range s.nodes[1:] {
				r.Broadcast(class, []byte("in"))
			}
			time.Sleep(time.Second)
		}
		for _, direction := range []string{"in", "out"} {
			if got := int(hub.sum(t, "espresso_p2p_frames_total", direction)); got != len(classes)*peers {
				t.Errorf("%d frames %s, want %d", got, direction, len(classes)*peers)
			}
		}
		if hub.Connected() != peers {
			t.Errorf("%d of %d peers are connected", hub.Connected(), peers)
		}
	})
}

func TestNetworkKeepsLinkToPeerWithoutTheNewStreams(t *testing.T) {
	simulate(t, func(t *testing.T, s *simulated) {
		current, old := s.add(50, nil), s.add(50, nil)
		old.ServeOnlyReleasedProtocols()
		s.connect()
		since := current.Peers()[0].Since
		for range 3 {
			for _, class := range []p2p.Class{p2p.ClassPiece, p2p.ClassBatch, p2p.ClassConsensus} {
				current.Broadcast(class, []byte("frame"))
			}
			time.Sleep(time.Second)
		}
		if now := current.Peers()[0]; !now.Connected || !now.Since.Equal(since) {
			t.Errorf("the link was interrupted: %+v", now)
		}
		dropped := current.sum(t, "espresso_p2p_dropped_frames_total", string(p2p.ReasonOldPeer))
		if received := old.sum(t, "espresso_p2p_frames_total", "in"); received != 3 || dropped != 6 {
			t.Errorf("%v frames were received and %v dropped, want 3 and 6", received, dropped)
		}
		if probes := current.sum(t, "espresso_p2p_requests_total", "asked", "probe"); probes != 1 {
			t.Errorf("%v probes were sent, want 1", probes)
		}
	})
}
