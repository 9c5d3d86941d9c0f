package chain

import (
	"testing"
	"time"

	"github.com/espresso-avs/espresso/avs/ethrpc"
)

func TestFinalityTimerIgnoresStalls(t *testing.T) {
	var r finalityTimer
	now := time.Unix(1_800_000_000, 0)
	r.observe(slotsPerEpoch, now.Add(-5*time.Hour))
	r.observe(2*slotsPerEpoch, now)
	if wait := r.next(time.Second, now); wait >= slotsPerEpoch*ethrpc.Slot {
		t.Errorf("the next look comes after %v, later than the next epoch", wait)
	}
}
