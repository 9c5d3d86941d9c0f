package chain

import (
	"testing"
	"time"

	"github.com/espresso-avs/espresso/avs/ethrpc"
)

// After an outage of the node or of its provider, the next epoch can be finalized at any time. A node that has not seen
// it cannot vote for a block that names it.
func TestFinalityTimerOnlyWaitsAfterPunctualEpochs(t *testing.T) {
	const epoch = slotsPerEpoch * ethrpc.Slot
	type advance struct {
		blocks uint64
		after  time.Duration
	}
	punctual := advance{slotsPerEpoch, epoch}
	for name, c := range map[string]struct {
		advances []advance
		want     time.Duration
	}{
		"punctual":                  {[]advance{punctual, punctual}, epoch * 8 / 10},
		"a short outage":            {[]advance{punctual, {slotsPerEpoch, epoch + 3*time.Minute}}, time.Second},
		"two long outages":          {[]advance{{1500, 5 * time.Hour}, {1500, 5 * time.Hour}}, time.Second},
		"an outage on a fast chain": {[]advance{{1, time.Second}, {44, 88 * time.Second}}, time.Second},
	} {
		var f finalityTimer
		now := time.Unix(1_800_000_000, 0)
		f.observe(slotsPerEpoch, now)
		for _, a := range c.advances {
			now = now.Add(a.after)
			f.observe(f.number+a.blocks, now)
		}
		if got := f.next(time.Second, now); got != c.want {
			t.Errorf("%s: the next poll is after %v, want %v", name, got, c.want)
		}
	}
}
