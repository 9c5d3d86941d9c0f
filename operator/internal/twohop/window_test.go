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

func TestWindowIsSharedByManyAuthorsExceptForReservedData(t *testing.T) {
	w, now := NewWindow(4<<20), time.Now()
	expect := func(when string, free, total int) {
		t.Helper()
		if w.FreeBytes() != free/windowBatches || w.BatchBytes() != total/windowBatches {
			t.Errorf("%s, a batch has %d bytes, of which %d may be free", when, w.BatchBytes(), w.FreeBytes())
		}
	}
	certify := func(took time.Duration) {
		for range 50 {
			size := w.FreeBytes()
			w.Sent(size)
			w.Done(size, now, now.Add(took), time.Second, false)
		}
	}
	w.SetAuthors(64)
	expect("at first", firstWindow/8, minWindow)
	certify(2 * time.Second)
	expect("after late certificates", minWindow/8, minWindow)
	w.SetAuthors(1)
	expect("without other authors", minWindow, minWindow)
	w.SetAuthors(64)
	certify(2 * time.Second)
	certify(0)
	expect("after fast certificates", 4<<20, 4<<20)
}

func TestReservedIntervalAtMostDoublesTheBatchRate(t *testing.T) {
	for authors, ms := range map[int]time.Duration{1: 100, 16: 200, 48: 400, 64: 400, 96: 600} {
		if got := ReservedInterval(100, authors); got != ms*time.Millisecond {
			t.Errorf("with %d authors, the interval is %v, want %d ms", authors, got, ms)
		}
	}
}
