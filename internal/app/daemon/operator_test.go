package daemon

import (
	"testing"
	"time"
)

func TestL1IntervalIsShorterThanTheL1Delay(t *testing.T) {
	for delay, want := range map[time.Duration]time.Duration{
		30 * time.Second: 4 * time.Second,
		2 * time.Second:  time.Second, // This is the devnet's setting.
		time.Millisecond: 100 * time.Millisecond,
		0:                4 * time.Second,
	} {
		if got := l1Interval(delay); got != want {
			t.Errorf("l1_delay %s: every %s, want %s", delay, got, want)
		}
	}
}
