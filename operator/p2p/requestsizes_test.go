package p2p_test

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/operator/p2p"
)

func TestHandleSizedLimitsTheBytesOfEachPeer(t *testing.T) {
	p := p2p.Protocol{Name: "large", MaxRequest: 1000, Timeout: time.Minute, Concurrent: 64, PerPeer: 32, Rate: 100}
	for fitting, sizes := range map[int32]p2p.Sizes{
		1: {PerPeer: 500},
		2: {PerPeer: 2500},
		3: {PerPeer: 30_000, Response: func(request []byte) int { return 10 * len(request) }},
	} {
		simulate(t, func(t *testing.T, s *simulated) {
			var served atomic.Int32
			release := make(chan struct{})
			s.sizes, s.handlers = sizes, map[p2p.Protocol]p2p.Serve{
				p: func(context.Context, p2p.Caller, []byte) ([]byte, error) {
					served.Add(1)
					<-release
					return nil, nil
				}}
			for range 3 {
				s.add(50, nil)
			}
			s.connect()
			var requests errgroup.Group
			for i := range 16 {
				requests.Go(func() error {
					_, err := s.nodes[i%2].Request(t.Context(), s.peers[2].Operator, p, make([]byte, 1000))
					return err
				})
			}
			if time.Sleep(time.Second); served.Load() != 2*fitting {
				t.Errorf("two peers have %d requests in memory, want %d each", served.Load(), fitting)
			}
			close(release)
			if err := requests.Wait(); err != nil {
				t.Errorf("a request that had to wait: %v", err)
			}
		})
	}
}
