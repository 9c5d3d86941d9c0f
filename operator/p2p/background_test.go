package p2p

import (
	"context"
	"io"
	"testing"
	"testing/synctest"
	"time"
)

// floodBackground starts 50 writers of blobs, which run until the test ends.
func floodBackground(ctx context.Context, n *Network) {
	data := make([]byte, 1<<20)
	for range 50 {
		go func() {
			for ctx.Err() == nil {
				n.requestWriter(ctx, nil, &Protocol{Turn: TurnBlobs}, io.Discard, len(data)).Write(data)
			}
		}()
	}
}

func TestBackgroundWritersShareOneTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := &Network{background: newBackground(), pacer: pacer{rate: 1e6}}
		n.cfg.Uplink = 1e6
		floodBackground(t.Context(), n)
		for _, turn := range []Turn{0, TurnReservedBlobs} {
			began := time.Now()
			n.requestWriter(t.Context(), nil, &Protocol{Turn: turn}, io.Discard, 1e5).Write(make([]byte, 1e5))
			if took := time.Since(began); took > 250*time.Millisecond {
				t.Errorf("turn %d took %v, want about half of the uplink", turn, took)
			}
		}
	})
}

func TestBackgroundRateFollowsQueueingDelay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := &Network{background: newBackground()}
		after := func(delay time.Duration) float64 {
			for range 10 {
				time.Sleep(probeInterval)
				n.background.adapt(delay, 0)
			}
			return n.background.rate / firstBackgroundRate
		}
		idle := after(congestedDelay)
		floodBackground(t.Context(), n)
		if free, congested := after(0), after(congestedDelay); idle != 1 || free < 8 || congested > free/2 {
			t.Errorf("the rate is %.2f while idle, %.2f without a queue and %.2f with one", idle, free, congested)
		}
		if n.background.adapt(time.Second, 1e7); n.background.rate != 5e6 {
			t.Errorf("the rate is %.0f, want half of a congested uplink", n.background.rate)
		}
	})
}
