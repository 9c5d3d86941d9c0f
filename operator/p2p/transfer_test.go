package p2p_test

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
)

func TestRequestOutlastsTimeoutOnlyWhileDataMoves(t *testing.T) {
	simulate(t, func(t *testing.T, s *simulated) {
		echo := p2p.Protocol{Name: "echo", MaxRequest: 4 << 20, MaxResponse: 4 << 20, Timeout: time.Second,
			Concurrent: 4, PerPeer: 4, Rate: 10}
		s.handlers = map[p2p.Protocol]p2p.Serve{echo: func(_ context.Context, _ p2p.Caller, b []byte) ([]byte, error) {
			if len(b) == 0 {
				time.Sleep(3 * echo.Timeout / 2)
			}
			return b, nil
		}}
		for range 2 {
			s.add(2, func(c *p2p.Config) { c.Uplink = 250_000 })
		}
		s.connect()
		for size, succeeds := range map[int]bool{0: false, 500_000: true, 1_500_000: false} {
			_, err := s.nodes[0].Request(t.Context(), s.peers[1].Operator, echo, make([]byte, size))
			if (err == nil) != succeeds {
				t.Errorf("echo of %d bytes: error %v, want success %v", size, err, succeeds)
			}
		}
	})
}

func TestSharesArriveOverASharedSlowUplink(t *testing.T) {
	simulate(t, func(t *testing.T, s *simulated) {
		var arrived atomic.Int32
		for range 7 {
			s.add(4, func(c *p2p.Config) {
				c.Handler = func(context.Context, types.Address, p2p.Class, []byte) error {
					arrived.Add(1)
					return nil
				}
			})
		}
		s.connect()
		s.nodes[0].Broadcast(p2p.ClassBulk, make([]byte, 1<<20))
		if time.Sleep(20 * time.Second); arrived.Load() != 6 {
			t.Errorf("%d of 6 shares arrived", arrived.Load())
		}
	})
}
