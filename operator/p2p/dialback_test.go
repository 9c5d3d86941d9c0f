package p2p_test

import (
	"context"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/operator/p2p"
)

// gate lets a host's dials fail with an error number, unless that is 0. It counts the dials to its address.
type gate struct {
	address string
	errno   atomic.Uintptr
	dials   atomic.Int64
	dialers sync.Map // The keys are the hosts that have dialed.
}

type gatedHost struct {
	p2p.Simulation
	gate *gate
}

func (h gatedHost) Dial(ctx context.Context, address string) (net.Conn, error) {
	if address == h.gate.address {
		h.gate.dials.Add(1)
		h.gate.dialers.Store(h.Simulation, true)
		if errno := h.gate.errno.Load(); errno != 0 {
			return nil, syscall.Errno(errno)
		}
	}
	return h.Simulation.Dial(ctx, address)
}

// addGated adds a node, and peers that dial it through the returned gate. The peers are not connected to each other.
func addGated(s *simulated, peers int, errno syscall.Errno) (*replica, *gate) {
	node := s.add(50, nil)
	g := &gate{address: s.hosts[0].Addr().String() + ":9470"}
	g.errno.Store(uintptr(errno))
	for range peers {
		s.setPeers(s.add(50, func(c *p2p.Config) { c.Simulation = gatedHost{c.Simulation, g} }), s.peers[:1])
	}
	return node, g
}

// expectReachable checks the gauge and both methods after a minute, and that they then stay the same for a while.
func expectReachable(t *testing.T, node *replica, want float64) {
	t.Helper()
	time.Sleep(time.Minute)
	for range 10 {
		got, problem := node.sum(t, "espresso_p2p_reachable"), node.SocketProblem()
		if got != want || node.SocketConfirmed() != (want == 1) ||
			strings.Contains(problem, "forward it") != (want == 0) {
			t.Fatalf("reachable is %v with the problem %q, want %v", got, problem, want)
		}
		time.Sleep(7 * time.Second)
	}
}

func TestSocketFollowsThePortDespiteFaultyPeers(t *testing.T) {
	for name, c := range map[string]struct{ peers, liars int }{"one of 3": {3, 1}, "three of 9": {9, 3}} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(t *testing.T, s *simulated) {
				node, port := addGated(s, c.peers, syscall.ECONNREFUSED)
				s.setPeers(node, s.peers)
				for _, open := range []float64{0, 1, 0} {
					lie, errno := node.ID(), syscall.ECONNREFUSED
					if open == 1 {
						lie, errno = "", 0
					}
					for _, liar := range s.nodes[1 : 1+c.liars] {
						liar.AnswerReachWith(lie)
					}
					port.errno.Store(uintptr(errno))
					time.Sleep(3 * time.Second) // The second check starts within a minute, and its dials take time.
					expectReachable(t, node, open)
				}
			})
		})
	}
}

// If a pair were asked twice in a row, two faulty peers could hide a change for more than a minute.
func TestSuccessiveSocketChecksAskDifferentPeers(t *testing.T) {
	simulate(t, func(t *testing.T, s *simulated) {
		node, port := addGated(s, 5, 0)
		s.setPeers(node, s.peers)
		time.Sleep(time.Minute)
		for range 8 {
			port.dialers.Clear()
			time.Sleep(65 * time.Second)
			peers := 0
			for range port.dialers.Range {
				peers++
			}
			if peers < 4 {
				t.Fatalf("two checks asked %d peers, want at least 4", peers)
			}
		}
	})
}

func TestSocketIsUnknownWithoutAMajorityThatCanTestIt(t *testing.T) {
	for name, arrange := range map[string]func(*simulated, *gate){
		"the peers cannot open sockets": func(_ *simulated, g *gate) { g.errno.Store(uintptr(syscall.EMFILE)) },
		"only a faulty peer is online": func(s *simulated, _ *gate) {
			s.nodes[1].AnswerReachWith("")
			s.nodes[2].stop()
			s.nodes[3].stop()
		},
		"old peers lack the IP version": func(s *simulated, _ *gate) {
			s.peers[0].Socket = "/dns6/node.example/tcp/9470"
			for _, old := range s.nodes[1:] {
				old.AnswerReachWith("")
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(t *testing.T, s *simulated) {
				node, port := addGated(s, 3, 0)
				arrange(s, port)
				s.setPeers(node, s.peers)
				time.Sleep(time.Minute)
				problem := node.SocketProblem()
				if node.SocketConfirmed() || strings.Contains(problem, "cannot connect") {
					t.Errorf("confirmed: %v, problem: %q", node.SocketConfirmed(), problem)
				}
			})
		})
	}
}

func TestSocketIsNotBlamedForAnOutage(t *testing.T) {
	simulate(t, func(t *testing.T, s *simulated) {
		node, _ := addGated(s, 3, 0)
		s.setPeers(node, s.peers)
		expectReachable(t, node, 1)
		s.hosts[0].SetZone(1)
		time.Sleep(time.Minute)
		expectReachable(t, node, -1)
		s.hosts[0].SetZone(0)
		expectReachable(t, node, 1)
	})
}

func TestSocketCheckCostsFourDialsAMinuteInAnyCommittee(t *testing.T) {
	simulate(t, func(t *testing.T, s *simulated) {
		node, port := addGated(s, 20, 0)
		s.setPeers(node, s.peers)
		time.Sleep(time.Minute)
		port.dials.Store(0)
		time.Sleep(2 * time.Minute)
		if dials := port.dials.Load(); dials == 0 || dials > 8 {
			t.Errorf("%d dials in 2 minutes", dials)
		}
	})
}

func TestReachOnlyDialsAnOperatorsOwnSocket(t *testing.T) {
	simulate(t, func(t *testing.T, s *simulated) {
		for range 3 {
			s.add(50, nil)
		}
		s.connect()
		for i, want := range []bool{true, false, false} {
			if got := s.nodes[0].AskToDial(t.Context(), s.peers[1].Operator, s.peers[i].Socket); got != want {
				t.Errorf("the socket of node %d was dialed: %v", i, got)
			}
		}
	})
}

// The handshake is long past, so only later readings can show the drift.
func TestClockOffsetFollowsThePeersOnLastingConnections(t *testing.T) {
	simulate(t, func(t *testing.T, s *simulated) {
		var drift atomic.Int64
		node := s.add(50, nil)
		for range 2 {
			s.add(50, func(c *p2p.Config) {
				c.Now = func() time.Time { return time.Now().Add(time.Duration(drift.Load())) }
			})
		}
		s.connect()
		drift.Store(int64(8 * time.Second))
		time.Sleep(time.Minute)
		if off := node.ClockOffset(); (off + 8*time.Second).Abs() > time.Second {
			t.Errorf("the offset is %s, want -8s", off)
		}
	})
}
