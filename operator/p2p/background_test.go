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
		// after returns the rate in Mbit/s after that many rounds of probes.
		after := func(rounds int, delay time.Duration) float64 {
			for range rounds {
				time.Sleep(probeInterval)
				n.background.adapt(delay, 0)
			}
			return n.background.rate * 8 / 1e6
		}
		if idle := after(10, congestedDelay); idle != 4 {
			t.Errorf("the rate is %.1f Mbit/s while idle, want 4", idle)
		}
		floodBackground(t.Context(), n)
		// The fast start must end below what the chain's own traffic leaves of a 50 Mbit/s uplink.
		if start := after(5, 0); start != 28 {
			t.Errorf("the rate is %.1f Mbit/s after the fast start, want 28", start)
		}
		free := after(8, 0)
		if free < 40 || free > 42 {
			t.Errorf("the rate is %.1f Mbit/s after 13 rounds without a queue, want 40 to 42", free)
		}
		if congested := after(10, congestedDelay); congested > 0.35*free {
			t.Errorf("the rate is %.1f Mbit/s with a queue, want at most 35%% of %.1f", congested, free)
		}
		if n.background.adapt(time.Second, 1e7); n.background.rate != 5e6 {
			t.Errorf("the rate is %.0f, want half of a congested uplink", n.background.rate)
		}
	})
}
