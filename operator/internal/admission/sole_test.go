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

func TestSoleBacklogEndsSoonAfterTheLoadOfOtherNodes(t *testing.T) {
	const rate, loadEnd = 100_000, 100
	var b soleBacklog
	l := link{soleRate: rate}
	for second := range int64(loadEnd + 30) {
		if second < loadEnd {
			l.ordered += 3 * rate
		}
		err := b.admit(time.Unix(second, 0), l, 1, 10_000)
		if second == loadEnd && err == nil || second > loadEnd+maxDebtSeconds && err != nil {
			t.Fatalf("%d s after the end of the load, the result is %v", second-loadEnd, err)
		}
	}
}

func TestSoleBacklogCountsAllOfItsOwnBurst(t *testing.T) {
	var b soleBacklog
	l := link{soleRate: 25_000}
	for _, size := range []int{1e6, 1e6, 100} {
		if err := b.admit(time.Unix(0, 0), l, 1, size); err != nil {
			t.Fatal(err)
		}
		b.noteAccepted(size)
	}
	l.ordered = 2e6
	for second := range int64(70) {
		if b.admit(time.Unix(second, 0), l, 1, 10_000) == nil {
			t.Fatalf("a burst that takes 80 s no longer counts after %d s", second)
		}
	}
}
