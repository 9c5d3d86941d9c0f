package admission

import (
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/internal/twohop"
)

// Among 1,000 operators, a node sends one batch per second, which is final about 1.5 s later. The transactions that are
// under way are not a backlog, so a load of 100 kB/s must be accepted, also if a failed view stops finality for 4 s.
func TestAdmissionAllowsForTransitTimeOfLargeCommittee(t *testing.T) {
	const steps, size = 4000, 1000 // One transaction every 10 ms.
	acceptedWith := func(transit time.Duration) int {
		step, accepted, decided, finalAt := 0, 0, 0, map[int]int{}
		a := &backlog{block: 4 << 20,
			waiting: func() int { return accepted - decided },
			ahead:   func(types.NamespaceID, int) int { return accepted - decided },
			decided: func() uint64 { return uint64(decided) },
			now:     func() time.Time { return time.UnixMilli(int64(10 * step)) },
			transit: func() time.Duration { return transit },
		}
		for ; step < steps; step++ {
			if decided = max(decided, finalAt[step]); a.admit(payload.Transaction{Data: make([]byte, size)}) == nil {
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
