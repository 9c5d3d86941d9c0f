package p2p_test

import (
	"context"
	"fmt"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/testutil/simnet"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// recoveryTime is how soon frames must flow again. It leaves 2 of the promised 10 seconds for catching up and voting.
const recoveryTime = 8 * time.Second

// chatter records when each network last received a frame from each other one.
type chatter struct {
	*simulated
	mu    sync.Mutex
	heard map[[2]types.Address]time.Time
}

// newChatter starts networks whose uplinks are configured, so that they send no probes. Their sockets have no identity,
// which makes dials slower.
func newChatter(s *simulated, n int) *chatter {
	c := &chatter{simulated: s, heard: map[[2]types.Address]time.Time{}}
	for i := range n {
		s.add(50, func(cfg *p2p.Config) {
			cfg.Uplink = 50e6 / 8
			cfg.Handler = func(_ context.Context, from types.Address, _ p2p.Class, _ []byte) error {
				c.mu.Lock()
				defer c.mu.Unlock()
				c.heard[[2]types.Address{from, cfg.Operator}] = time.Now()
				return nil
			}
		})
		s.peers[i].Socket = s.hosts[i].Addr().String() + ":9470"
	}
	return c
}

// closePort makes dials to a network fail.
func (c *chatter) closePort(i int) { c.peers[i].Socket = c.hosts[i].Addr().String() + ":1" }

// talk makes every network send a frame to all others at an interval, until the test ends.
func (c *chatter) talk(interval time.Duration) {
	ctx := c.t.Context()
	go func() {
		for clock.Sleep(ctx, interval) == nil {
			for _, r := range c.nodes {
				r.Broadcast(p2p.ClassConsensus, make([]byte, 200))
			}
		}
	}()
}

// await fails the test unless network 0 exchanges new frames with all others, in both directions, within limit.
func (c *chatter) await(what string, limit time.Duration) {
	c.t.Helper()
	began, self := time.Now(), c.peers[0].Operator
	missing := func(p p2p.Peer) bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		return !c.heard[[2]types.Address{self, p.Operator}].After(began) ||
			!c.heard[[2]types.Address{p.Operator, self}].After(began)
	}
	for slices.ContainsFunc(c.peers[1:], missing) {
		if time.Sleep(100 * time.Millisecond); time.Since(began) > limit {
			c.t.Fatalf("%s: frames are still missing after %s: %+v", what, limit, c.nodes[0].Peers())
		}
	}
	c.t.Logf("%s: recovered after %s", what, time.Since(began))
}

// replaced returns the number of connections that all networks have closed because they did not respond.
func (s *simulated) replaced() (total float64) {
	for _, r := range s.nodes {
		total += r.sum(s.t, "espresso_p2p_cuts_total", "p2p_silent")
	}
	return total
}

func TestNetworkReplacesSilentlyDeadConnections(t *testing.T) {
	for name, closed := range map[string][]int{"open ports": nil, "own port closed": {0}, "a peer's port closed": {1},
		"circuit": {0, 1}} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(_ *testing.T, s *simulated) {
				c := newChatter(s, 4)
				for _, i := range closed {
					c.closePort(i)
				}
				c.connect()
				c.talk(250 * time.Millisecond)
				limit := recoveryTime + time.Duration(len(closed)/2)*3*time.Second // A circuit needs its carrier first.
				// The second restart hits connections that are only a few seconds old.
				for _, pause := range []time.Duration{15 * time.Second, 2 * time.Second} {
					time.Sleep(pause)
					c.hosts[0].DropConnections(simnet.BothWays)
					c.await("router restart", limit)
				}
			})
		})
	}
}

func TestNetworkReconnectsSoonAfterAnOutage(t *testing.T) {
	lengths := testsize.Choose([]int{3, 4, 5, 6, 7, 8, 9, 11, 14, 18, 22, 30, 41, 55, 70}, []int{5, 9, 70})
	for _, closed := range []bool{false, true} {
		simulate(t, func(t *testing.T, s *simulated) {
			c := newChatter(s, 4)
			if closed {
				c.closePort(0)
			}
			c.connect()
			c.talk(250 * time.Millisecond)
			for _, seconds := range lengths {
				c.hosts[0].DropConnections(simnet.BothWays) // TCP would retransmit too late.
				c.hosts[0].SetZone(1)
				time.Sleep(time.Duration(seconds) * time.Second)
				if connected := c.nodes[0].Connected(); seconds >= 9 && connected > 0 {
					t.Errorf("%d peers still count as connected after %d s", connected, seconds)
				}
				c.hosts[0].SetZone(0)
				c.await(fmt.Sprintf("outage of %d s, port closed: %t", seconds, closed), recoveryTime-2*time.Second)
				time.Sleep(12 * time.Second)
			}
		})
	}
}

func TestNetworkUsesACircuitSoonAfterOnePairIsPartitioned(t *testing.T) {
	simulate(t, func(_ *testing.T, s *simulated) {
		c := newChatter(s, 3)
		c.connect()
		c.talk(250 * time.Millisecond)
		c.hosts[2].SetZone(simnet.AnyZone)
		c.hosts[0].SetZone(1)
		c.await("partition", 15*time.Second)
	})
}

// In a large committee, most pairs of operators exchange nothing for a long time.
func TestNetworkWatchesQuietConnectionsAtAConstantCost(t *testing.T) {
	simulate(t, func(t *testing.T, s *simulated) {
		const peers, seconds = 40, 20
		c := newChatter(s, 1+peers)
		c.closePort(0)
		c.setPeers(c.nodes[0], c.peers)
		for _, r := range c.nodes[1:] {
			r.SendNoPings()
			c.setPeers(r, c.peers[:1])
		}
		time.Sleep(5 * time.Second)
		before := c.hosts[0].Traffic().Sent
		time.Sleep(seconds * time.Second)
		if rate := (c.hosts[0].Traffic().Sent - before) / seconds; rate > 110 {
			t.Errorf("the idle node sends %d bytes per second, want at most one ping", rate)
		}
		c.hosts[0].DropConnections(simnet.BothWays)
		c.talk(250 * time.Millisecond)
		c.await("router restart", recoveryTime)
		c.hosts[0].SetZone(1)
		time.Sleep(10 * time.Second)
		dials := c.hosts[0].Traffic().Dials
		time.Sleep(30 * time.Second)
		if rate := (c.hosts[0].Traffic().Dials - dials) / 30; rate > 8 {
			t.Errorf("%d dials per second during an outage", rate)
		}
		c.hosts[0].SetZone(0)
		c.await("outage", recoveryTime)
	})
}

// The receiver sends nothing, and the ping waits behind 10 seconds of data. New connections work meanwhile.
func TestNetworkKeepsASlowConnection(t *testing.T) {
	simulate(t, func(t *testing.T, s *simulated) {
		c := newChatter(s, 2)
		c.nodes[1].SendNoPings()
		c.connect()
		time.Sleep(10 * time.Second)
		since := c.nodes[0].Peers()[0].Since
		c.hosts[0].SetUplink(0.16)
		c.nodes[0].Broadcast(p2p.ClassBulk, make([]byte, 180<<10))
		time.Sleep(20 * time.Second)
		c.mu.Lock()
		defer c.mu.Unlock()
		if now := c.nodes[0].Peers()[0]; s.replaced() > 0 || !now.Since.Equal(since) || len(c.heard) != 1 {
			t.Errorf("%v connections were replaced, and %d frames arrived: %+v", s.replaced(), len(c.heard), now)
		}
	})
}

// proxied is a host whose connections lead through a proxy, which acknowledges all data at once.
type proxied struct{ *simnet.Host }

type proxiedConn struct{ net.Conn }

func (p proxied) Dial(ctx context.Context, address string) (net.Conn, error) {
	conn, err := p.Host.Dial(ctx, address)
	return proxiedConn{conn}, err
}

func (proxiedConn) Acknowledged() (bytes int64, pending bool) { return 0, false }

func TestNetworkKeepsASlowConnectionThroughAProxyUntilItDies(t *testing.T) {
	simulate(t, func(t *testing.T, s *simulated) {
		node := s.add(50, func(c *p2p.Config) {
			c.Simulation, c.Uplink = proxied{c.Simulation.(*simnet.Host)}, 50e6/8
		})
		peer := s.add(50, func(c *p2p.Config) { c.Uplink = 50e6 / 8 })
		peer.SendNoPings()
		s.setPeers(node, s.peers)
		time.Sleep(15 * time.Second)
		s.hosts[0].SetUplink(0.16)
		node.Broadcast(p2p.ClassBulk, make([]byte, 120<<10))
		time.Sleep(15 * time.Second)
		if frames := peer.sum(t, "espresso_p2p_frames_total", "in"); s.replaced() > 0 || frames != 1 {
			t.Fatalf("%v connections were replaced, and %v frames arrived", s.replaced(), frames)
		}
		s.hosts[0].DropConnections(simnet.BothWays)
		node.Broadcast(p2p.ClassBulk, make([]byte, 120<<10))
		if time.Sleep(12 * time.Second); s.replaced() != 1 {
			t.Errorf("%v dead connections were replaced, want 1", s.replaced())
		}
	})
}

func TestNetworkLosesNoFrameInAShortOutage(t *testing.T) {
	simulate(t, func(t *testing.T, s *simulated) {
		c := newChatter(s, 3)
		c.connect()
		for range 5 {
			c.hosts[0].SetZone(1)
			c.nodes[0].Broadcast(p2p.ClassConsensus, []byte("out"))
			c.nodes[1].Broadcast(p2p.ClassConsensus, []byte("in"))
			c.nodes[2].Broadcast(p2p.ClassConsensus, []byte("in"))
			time.Sleep(3500 * time.Millisecond)
			c.hosts[0].SetZone(0)
			time.Sleep(3 * time.Second)
		}
		if frames := c.nodes[0].sum(t, "espresso_p2p_frames_total", "in"); s.replaced() > 0 || frames != 10 {
			t.Errorf("%v connections were replaced, and %v of 10 frames arrived", s.replaced(), frames)
		}
	})
}

func TestNetworkBacksOffFromAPeerThatClosesEveryConnection(t *testing.T) {
	simulate(t, func(t *testing.T, s *simulated) {
		c := newChatter(s, 2)
		c.closePort(0)
		c.connect()
		dials := c.hosts[0].Traffic().Dials
		for range 600 {
			if time.Sleep(100 * time.Millisecond); c.nodes[0].Connected() == 1 {
				c.hosts[1].SetDown(true)
				c.hosts[1].SetDown(false)
			}
		}
		if dials = c.hosts[0].Traffic().Dials - dials; dials > 30 {
			t.Errorf("%d dials in a minute", dials)
		}
	})
}

// pausable is a host whose process can be paused. Its machine still accepts connections and acknowledges data.
type pausable struct {
	*simnet.Host
	until atomic.Int64 // The end of the pause, in Unix nanoseconds.
}

type pausableListener struct {
	net.Listener
	host *pausable
}

type pausableConn struct {
	net.Conn
	host *pausable
}

func (p *pausable) Listen(address string) (net.Listener, error) {
	l, err := p.Host.Listen(address)
	return pausableListener{l, p}, err
}

func (l pausableListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	return pausableConn{conn, l.host}, err
}

func (c pausableConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	time.Sleep(time.Until(time.Unix(0, c.host.until.Load())))
	return n, err
}

func TestNetworkKeepsTheConnectionToAPausedPeer(t *testing.T) {
	simulate(t, func(t *testing.T, s *simulated) {
		var host pausable
		node := s.add(50, nil)
		s.add(50, func(c *p2p.Config) {
			host.Host, c.Simulation, c.Uplink = c.Simulation.(*simnet.Host), &host, 50e6/8
		}).SendNoPings()
		s.setPeers(node, s.peers)
		time.Sleep(5 * time.Second)
		since, dials := node.Peers()[0].Since, s.hosts[0].Traffic().Dials
		host.until.Store(time.Now().Add(20 * time.Second).UnixNano())
		time.Sleep(25 * time.Second)
		dials = s.hosts[0].Traffic().Dials - dials
		if now := node.Peers()[0]; s.replaced() > 0 || !now.Since.Equal(since) || dials == 0 || dials > 3 {
			t.Errorf("%v connections were replaced after %d dials: %+v", s.replaced(), dials, now)
		}
	})
}

// The peer's end of the dead connection holds half a frame, whose timeout must not close the new connection.
func TestNetworkKeepsTheSuccessorOfAConnectionThatDiedInAFrame(t *testing.T) {
	simulate(t, func(t *testing.T, s *simulated) {
		c := newChatter(s, 2)
		c.nodes[1].SendNoPings()
		c.closePort(0)
		c.connect()
		c.hosts[0].SetUplink(2)
		c.nodes[0].Broadcast(p2p.ClassConsensus, make([]byte, 100<<10))
		time.Sleep(200 * time.Millisecond)
		c.hosts[0].DropConnections(simnet.BothWays)
		c.nodes[0].CloseConnections()
		c.talk(250 * time.Millisecond)
		c.await("new connection", 3*time.Second)
		since := c.nodes[1].Peers()[0].Since
		time.Sleep(15 * time.Second)
		if now := c.nodes[1].Peers()[0]; !now.Since.Equal(since) || c.hosts[1].Traffic().Connections != 1 {
			t.Errorf("%d connections are open, and the link is %+v", c.hosts[1].Traffic().Connections, now)
		}
	})
}

// A minute after a peer has disconnected, libp2p deletes its keys. The node needs its own to relay connections.
func TestNetworkKeepsItsKeyAfterDialingItself(t *testing.T) {
	simulate(t, func(_ *testing.T, s *simulated) {
		c := newChatter(s, 3)
		c.setPeers(c.nodes[2], []p2p.Peer{{Operator: c.peers[0].Operator, Socket: c.peers[2].Socket}})
		time.Sleep(time.Second)
		c.setPeers(c.nodes[2], nil)
		time.Sleep(100 * time.Second)
		c.closePort(0)
		c.closePort(1)
		c.connect()
		c.talk(250 * time.Millisecond)
		c.await("circuit", recoveryTime)
	})
}
