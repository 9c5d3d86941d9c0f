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
			n := &Network{pacer: pacer{rate: 1e6}}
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

func TestPacerAppliesTheGuessOnlyWhileBlobsWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := &Network{pacer: pacer{rate: 1e7, guess: 1e6}}
		var sent atomic.Int64
		count := writerFunc(func(b []byte) (int, error) { sent.Add(int64(wireBytes(len(b)))); return len(b), nil })
		expect := func(when string, want float64) {
			sent.Store(0)
			if time.Sleep(time.Second); math.Abs(float64(sent.Load())/want-1) > 0.05 {
				t.Errorf("%s: sent %d bytes in a second, want %.0f", when, sent.Load(), want)
			}
		}
		flood(t.Context(), n, 0, 3, count)
		expect("before the blobs", 1e7)
		blobs, stop := context.WithCancel(t.Context())
		flood(blobs, n, TurnBlobs, 3, count)
		expect("with blobs", 1e6)
		stop()
		expect("after the blobs", 1e7)
	})
}

// guessAfter returns the guess in Mbit/s after 20 seconds of blobs on an uplink of that many Mbit/s. Every probe is
// delayed by the queue and the jitter.
func guessAfter(mbit float64, jitter time.Duration, inUse bool) float64 {
	g := speedGuess{pace: capacity.Paced * capacity.AssumedSpeed, previous: sentBefore{at: time.Unix(1, 0)}}
	history, queued := []sentBefore{g.previous}, 0.0
	for range 200 {
		last, sent := history[len(history)-1], g.pace*probeInterval.Seconds()
		history = append(history[max(0, len(history)-40):],
			sentBefore{last.at.Add(probeInterval), last.bytes + int64(sent)})
		queued = max(0, queued+sent*8/1e6/mbit-probeInterval.Seconds())
		g.update(history, time.Duration(queued*1e9)+jitter, inUse, capacity.AssumedSpeed)
	}
	return g.pace / capacity.Paced * 8 / 1e6
}

func TestSpeedGuessFollowsTheUplink(t *testing.T) {
	for _, mbit := range []float64{4, 30, 50, 500} {
		if got := guessAfter(mbit, 0, true); got < 0.8*mbit || got > 1.25*mbit {
			t.Errorf("the guess is %.1f Mbit/s on an uplink of %.0f", got, mbit)
		}
	}
	if got := guessAfter(50, 90*time.Millisecond, true); got < 30 {
		t.Errorf("jitter lowered the guess to %.1f Mbit/s", got)
	}
	if got := guessAfter(4, 0, false); math.Round(got) != 50 {
		t.Errorf("other data changed the guess to %.1f Mbit/s", got)
	}
}

func TestSpeedGuessNeedsTwoLongDelaysToFall(t *testing.T) {
	g, now := speedGuess{pace: capacity.Paced * capacity.AssumedSpeed}, time.Unix(1, 0)
	for _, want := range []float64{dropFraction * capacity.AssumedSpeed, 5e5} {
		now = now.Add(time.Second)
		g.update(burst(now, 50_000), certainDelay, true, capacity.AssumedSpeed)
		g.update(burst(now.Add(probeInterval), 50_000), 0, true, capacity.AssumedSpeed)
		if g.pace != capacity.Paced*want {
			t.Errorf("the pace is %.0f bytes/s, want %.0f", g.pace, capacity.Paced*want)
		}
	}
}
