package p2p

import (
	"context"
	"io"
	"math"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/operator/internal/capacity"
)

// flood starts writers of one class, which run until ctx ends.
func flood(ctx context.Context, n *Network, turn Turn, writers int, w io.Writer) {
	data := make([]byte, 1<<20)
	for range writers {
		go func() {
			for ctx.Err() == nil {
				n.requestWriter(ctx, nil, &Protocol{Turn: turn}, w, len(data)).Write(data)
			}
		}()
	}
}

func TestPacerGivesEachClassItsShare(t *testing.T) {
	for _, writers := range [][capacity.Classes]int{{1, 50, 50, 50}, {200, 1, 1, 1}, {3, 50, 0, 0}, {0, 0, 0, 1}} {
		synctest.Test(t, func(t *testing.T) {
			n := &Network{background: newBackground(), pacer: pacer{rate: 1e6}}
			n.cfg.Uplink = 1e6
			var sent [capacity.Classes]atomic.Int64
			var busy float64
			for class := range capacity.Classes {
				busy += class.Share() * float64(min(1, writers[class]))
				flood(t.Context(), n, Turn(class), writers[class], writerFunc(func(b []byte) (int, error) {
					sent[class].Add(int64(wireBytes(len(b))))
					return len(b), nil
				}))
				time.Sleep(time.Second) // A class must not save up the time in which it was idle.
			}
			for class := range capacity.Classes {
				sent[class].Store(0)
			}
			time.Sleep(time.Second)
			for class := range capacity.Classes {
				got, want := float64(sent[class].Load())/1e6, class.Share()*float64(min(1, writers[class]))/busy
				if math.Abs(got-want) > 0.02 {
					t.Errorf("with %v writers, class %d got %.2f of the uplink, want %.2f", writers, class, got, want)
				}
			}
		})
	}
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
		flood(t.Context(), n, TurnBlobs, 50, io.Discard)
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
