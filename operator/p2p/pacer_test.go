package p2p_test

import (
	"context"
	"encoding/binary"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// flood is a sender that always has pieces queued for six peers, and that sends them a vote every 20 ms.
type flood struct {
	*simulated
	mu     sync.Mutex // Guards the fields below.
	pieces int
	waits  []time.Duration // How much longer than the first vote to the same peer each vote took.
}

func newFlood(s *simulated, mbit float64, change func(*p2p.Config)) *flood {
	f := &flood{simulated: s}
	s.add(mbit, change)
	for range 6 {
		var idle time.Duration
		s.add(50, func(c *p2p.Config) {
			c.Handler = func(_ context.Context, _ types.Address, class p2p.Class, body []byte) error {
				f.mu.Lock()
				defer f.mu.Unlock()
				if class == p2p.ClassPiece {
					f.pieces += len(body)
					return nil
				}
				took := time.Since(time.Unix(0, int64(binary.BigEndian.Uint64(body))))
				if idle == 0 {
					idle = took
				}
				f.waits = append(f.waits, took-idle)
				return nil
			}
		})
	}
	s.connect()
	f.run(0, time.Second)
	return f
}

// run offers pieces at the given rate. It returns the rate at which they arrived, and the wait that 90% of the votes
// stayed below. Rates are in Mbit/s.
func (f *flood) run(mbit float64, duration time.Duration) (arrived float64, wait time.Duration) {
	const step = 20 * time.Millisecond
	f.mu.Lock()
	f.pieces, f.waits = 0, nil
	f.mu.Unlock()
	sender, piece := f.nodes[0], make([]byte, int(mbit*1e6/8*step.Seconds()/6))
	for range duration / step {
		if len(piece) > 0 {
			sender.Broadcast(p2p.ClassPiece, piece)
		}
		time.Sleep(step)
		sender.Broadcast(p2p.ClassConsensus, binary.BigEndian.AppendUint64(nil, uint64(time.Now().UnixNano())))
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.waits) == 0 {
		f.waits = append(f.waits, duration) // No vote arrived.
	}
	slices.Sort(f.waits)
	arrived, wait = float64(f.pieces)*8/1e6/duration.Seconds(), f.waits[len(f.waits)*9/10]
	f.t.Logf("offered %.0f Mbit/s, %.1f arrived, votes waited %v, estimate %.1f Mbit/s", mbit, arrived, wait,
		float64(sender.Uplink())*8/1e6)
	return arrived, wait
}

func TestQueuedIsLimitedIfMostPeersDoNotRead(t *testing.T) {
	simulate(t, func(t *testing.T, s *simulated) {
		s.add(50, func(c *p2p.Config) { c.Uplink = 10e6 / 8 })
		for range 3 {
			s.add(50, func(c *p2p.Config) {
				c.Handler = func(ctx context.Context, _ types.Address, _ p2p.Class, _ []byte) error {
					<-ctx.Done()
					return nil
				}
			})
		}
		s.connect()
		piece := make([]byte, 100_000)
		for range 80 {
			s.nodes[0].Broadcast(p2p.ClassPiece, piece)
		}
		time.Sleep(time.Second)
		if queued := s.nodes[0].Queued(); queued < time.Second || queued > 4*time.Second {
			t.Errorf("the queue is %v, want 1 to 4 s", queued)
		}
	})
}

func TestPacerSendsVotesAheadOfPiecesOnAConfiguredUplink(t *testing.T) {
	simulate(t, func(t *testing.T, s *simulated) {
		f := newFlood(s, 20, func(c *p2p.Config) { c.Uplink = 20e6 / 8 })
		f.run(30, time.Second)
		if arrived, wait := f.run(30, 3*time.Second); arrived < 17 || wait > 10*time.Millisecond {
			t.Error("want 17 Mbit/s of pieces, and votes within 10 ms")
		}
		if queued := s.nodes[0].Queued(); queued < 2*time.Second || queued > 3*time.Second {
			t.Errorf("%v of pieces are queued after 4 s in which two thirds could be sent", queued)
		}
		if got := s.nodes[0].sum(t, "espresso_p2p_uplink_bytes_per_second"); got != 20e6/8 {
			t.Errorf("the metric shows %v", got)
		}
	})
}

// The uplink first becomes faster, so that the estimate is far too low, and then slower. Without
// pacing, votes would wait for several seconds.
func TestUplinkEstimateFollowsTheLink(t *testing.T) {
	simulate(t, func(t *testing.T, s *simulated) {
		f := newFlood(s, 10, nil)
		for _, mbit := range []float64{10, 40, 20} {
			s.hosts[0].SetUplink(mbit)
			f.run(1.5*mbit, 14*time.Second)
			arrived, wait := f.run(1.5*mbit, 6*time.Second)
			estimate := float64(s.nodes[0].Uplink()) * 8 / 1e6
			if arrived < 0.75*mbit || wait > 250*time.Millisecond || estimate < 0.6*mbit || estimate > 1.6*mbit {
				t.Errorf("the node does not use its uplink of %v Mbit/s well", mbit)
			}
		}
	})
}

func TestPacerDoesNotLimitALinkThatIsFastEnough(t *testing.T) {
	simulate(t, func(t *testing.T, s *simulated) {
		f := newFlood(s, 1000, nil)
		f.run(200, time.Second)
		if arrived, _ := f.run(200, 2*time.Second); arrived < 195 || s.nodes[0].Uplink() != 0 {
			t.Error("the node limits its upload")
		}
		if got := s.nodes[0].RoundTrip(); got < 100*time.Millisecond || got > 105*time.Millisecond {
			t.Errorf("the median round trip is %v, want 100 ms", got)
		}
	})
}

// The uplink suddenly drops to a fifth. The data that was sent before the node noticed takes about 2 s to leave.
func TestUplinkEstimateRecoversFromASuddenDrop(t *testing.T) {
	simulate(t, func(t *testing.T, s *simulated) {
		f := newFlood(s, 50, nil)
		f.run(60, 8*time.Second)
		s.hosts[0].SetUplink(10)
		f.run(60, 7*time.Second)
		if arrived, wait := f.run(60, 3*time.Second); arrived < 6 || wait > time.Second {
			t.Error("want 6 Mbit/s of pieces, and votes within 1 s")
		}
	})
}

// A short outage looks like a slower uplink, but must not limit the node for long.
func TestUplinkEstimateRecoversFromAnOutage(t *testing.T) {
	simulate(t, func(t *testing.T, s *simulated) {
		f := newFlood(s, 20, nil)
		f.run(30, 8*time.Second)
		s.hosts[0].SetUplink(1)
		f.run(30, time.Second)
		s.hosts[0].SetUplink(20)
		f.run(30, 10*time.Second)
		if arrived, _ := f.run(30, 3*time.Second); arrived < 12 {
			t.Error("want 12 Mbit/s of pieces")
		}
	})
}

// Unpaced, the burst would delay votes by six seconds.
func TestPacerLimitsTheFirstBurstOnAnUnknownUplink(t *testing.T) {
	simulate(t, func(t *testing.T, s *simulated) {
		f := newFlood(s, 4, nil)
		s.nodes[0].Broadcast(p2p.ClassPiece, make([]byte, 500_000))
		if arrived, wait := f.run(0, 10*time.Second); arrived < 2.3 || wait > 1500*time.Millisecond {
			t.Error("want all pieces, and votes within 1.5 s")
		}
	})
}

func TestPacerWindowDoesNotWaitForSilentPeers(t *testing.T) {
	simulate(t, func(t *testing.T, s *simulated) {
		f := newFlood(s, 1000, nil)
		for _, host := range s.hosts[1:4] {
			host.SetZone(1)
		}
		if arrived, _ := f.run(20, 3*time.Second); arrived < 8 || s.nodes[0].Uplink() != 0 {
			t.Error("want the other half of the pieces to arrive, without an estimate of the speed")
		}
	})
}
