package twohop

import (
	"testing"
	"time"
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
