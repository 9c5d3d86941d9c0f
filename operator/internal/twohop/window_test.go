package twohop

import (
	"testing"
	"time"

	"github.com/espresso-avs/espresso/operator/internal/capacity"
)

func TestWindowLimitsTheNumberOfSmallBatches(t *testing.T) {
	w, sent := NewWindow(1<<20), 0
	for ; w.BatchBytes() > 0; sent++ {
		w.Sent(200)
	}
	if sent != maxInFlight {
		t.Errorf("sent %d batches without a certificate, want %d", sent, maxInFlight)
	}
	if w.Done(200, time.Time{}, time.Time{}, time.Second, false); w.BatchBytes() == 0 {
		t.Error("the window is still full after a batch was certified")
	}
}

func TestReservedIntervalAtMostDoublesTheBatchRate(t *testing.T) {
	for authors, ms := range map[int]time.Duration{1: 100, 16: 200, 48: 400, 64: 400, 96: 600} {
		if got := ReservedInterval(100, authors); got != ms*time.Millisecond {
			t.Errorf("with %d authors, the interval is %v, want %d ms", authors, got, ms)
		}
	}
}

// Forwarders skip pieces once their queue is longer than MaxQueued, so overloaded authors must be able to stay below.
func TestSmallestWindowsFitSlowUplink(t *testing.T) {
	for _, uplink := range []int{250_000, 500_000, 1_250_000, 6_250_000} {
		w, start := NewWindow(64<<20), time.Unix(1, 0)
		budget := capacity.For(capacity.Link{Speed: uplink}, 16)
		w.Fit(budget)
		for range 100 {
			size := w.BatchBytes()
			w.Sent(size)
			w.Done(size, start, start.Add(2*time.Second), time.Second, false)
		}
		if queue := budget.TwoHopTime(busyAuthors*w.size) / 2; queue >= MaxQueued || w.BatchBytes() == 0 {
			t.Errorf("at %d bytes per second, windows of %d bytes cause a queue of %v", uplink, w.size, queue)
		}
	}
}
