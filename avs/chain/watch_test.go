package chain

import (
	"testing"
	"time"

	"github.com/espresso-avs/espresso/avs/ethrpc"
)

func TestStalledFinalityIsNotWaitedForAgain(t *testing.T) {
	var r rhythm
	now := time.Unix(1_800_000_000, 0)
	r.beat(slots, now.Add(-5*time.Hour))
	r.beat(2*slots, now)
	if wait := r.next(time.Second, now); wait >= slots*ethrpc.Slot {
		t.Errorf("the next look comes after %v, later than the next epoch", wait)
	}
}
