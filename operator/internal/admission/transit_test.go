package admission

import (
	"testing"
	"time"

	"github.com/espresso-avs/espresso/operator/internal/twohop"
)

// Among 1,000 operators, a node sends one batch per second, which is final about 1.5 s later. The transactions that are
// under way are not a backlog, so a load of 100 KiB/s must be accepted, also if a failed view stops finality for 4 s.
func TestAdmissionAllowsForTransitTimeOfLargeCommittee(t *testing.T) {
	const steps, size = 4000, 1 // One transaction of 1 KiB every 10 ms.
	acceptedWith := func(transit time.Duration) int {
		a, accepted, decided, finalAt := newAdmissionTest(4<<10), 0, 0, map[int]int{}
		a.link.transit = transit
		for step := range steps {
			decided = max(decided, finalAt[step])
			if a.at, a.finished = time.UnixMilli(int64(10*step)), uint64(decided); !a.refuses(accepted - decided) {
				accepted += size
			}
			if stalled := step > 2500 && step < 2900; step%100 == 0 && !stalled {
				finalAt[step+150] = accepted
			}
		}
		return accepted / size
	}
	if with, without := acceptedWith(twohop.ExtraDelay(1000)), acceptedWith(0); with != steps || without >= with {
		t.Errorf("%d of %d transactions were accepted, and %d without the transit time", with, steps, without)
	}
}
