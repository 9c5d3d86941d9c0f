package admission

import (
	"testing"
	"time"
)

func TestSoleBacklogLimitsAFloodToTheRateAndAdmitsOtherNamespaces(t *testing.T) {
	const rate, seconds = 100_000, 100
	for size, others := range map[uint64]uint64{2000: 0, 3000: rate / 2, 100_000: 0} {
		var b soleBacklog
		l := link{soleRate: rate}
		for ms := range int64(seconds * 1000) {
			now := time.UnixMilli(ms)
			if l.ordered += others / 1000; b.admit(now, l, 1, int(size)) == nil {
				l.ordered += size
			}
			if ms%1000 == 500 && b.admit(now, l, 2, 100) != nil {
				t.Fatalf("after %d ms, the flood locks out another namespace", ms)
			}
		}
		if want := uint64(rate * seconds); l.ordered < want*95/100 || l.ordered > want*105/100 {
			t.Errorf("with %d bytes per second from other nodes, %d were ordered, want about %d", others, l.ordered,
				want)
		}
	}
}
