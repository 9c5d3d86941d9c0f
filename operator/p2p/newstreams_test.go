package p2p_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/operator/p2p"
)

var protoEmpty = p2p.Protocol{Name: "empty", Timeout: 5 * time.Second, Concurrent: 1000, PerPeer: 1000, Rate: 1000}

// connectPair connects two networks, and returns a function that sends a request from the first to the second.
func connectPair(s *simulated) func(timeout time.Duration) error {
	s.handlers = map[p2p.Protocol]p2p.Serve{
		protoEmpty: func(context.Context, p2p.Caller, []byte) ([]byte, error) { return nil, nil },
	}
	s.add(50, func(c *p2p.Config) { c.Uplink = 50e6 / 8 })
	s.add(50, nil)
	s.connect()
	return func(timeout time.Duration) error {
		ctx, cancel := context.WithTimeout(s.t.Context(), timeout)
		defer cancel()
		_, err := s.nodes[0].Request(ctx, s.peers[1].Operator, protoEmpty, nil)
		return err
	}
}

func TestRequestStopsOpeningStreamsOnAStalledLink(t *testing.T) {
	simulate(t, func(t *testing.T, s *simulated) {
		request := connectPair(s)
		s.hosts[1].SetZone(1)
		before := s.hosts[0].Traffic().Sent
		for range 500 {
			if request(10*time.Millisecond) == nil {
				t.Fatal("a request succeeded during the partition")
			}
		}
		s.hosts[1].SetZone(0)
		if err := request(5 * time.Second); err != nil {
			t.Error("after the partition:", err)
		}
		if sent := s.hosts[0].Traffic().Sent - before; sent > 50_000 {
			t.Errorf("sent %d bytes, want those of about 64 requests", sent)
		}
	})
}

func TestRequestBurstBeyondTheStreamLimitSucceeds(t *testing.T) {
	for _, servesProbes := range []bool{true, false} {
		simulate(t, func(t *testing.T, s *simulated) {
			request := connectPair(s)
			if !servesProbes {
				s.nodes[1].ServeOnlyReleasedProtocols()
			}
			var all sync.WaitGroup
			for range 600 {
				all.Go(func() {
					if err := request(5 * time.Second); err != nil && !t.Failed() {
						t.Error(err)
					}
				})
			}
			all.Wait()
		})
	}
}
