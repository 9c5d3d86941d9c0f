package daemon

import "testing"

func TestAllocationRateBecomesBusyImmediatelyAndIdleAfterADelay(t *testing.T) {
	var r allocationRate
	second := func(bytes uint64, want int) {
		t.Helper()
		if got := r.gcPercent(r.total + bytes); got != want {
			t.Fatalf("%d percent after %d quiet seconds, want %d", got, r.quiet, want)
		}
	}
	for range 2 {
		second(busyBytes, busyGCPercent)
		for range idleSeconds - 1 {
			second(busyBytes-1, busyGCPercent)
		}
		second(busyBytes-1, idleGCPercent)
	}
}
