package twohop

import (
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
)

// Each faulty author offers five times what the uplink carries. The honest author uses a tenth of the uplink.
func TestQueueSharesLeaveRoomForAnHonestAuthor(t *testing.T) {
	const step, cost = 10 * time.Millisecond, 50 * time.Millisecond
	for faulty, longest := range map[int]time.Duration{1: 450 * time.Millisecond, 5: 850 * time.Millisecond} {
		var shares QueueShares
		var queued, busy time.Duration
		now := time.Unix(1, 0)
		offer := func(author int) bool {
			address := types.Address{byte(author)}
			if !shares.HasRoom(address, queued, now) {
				return false
			}
			shares.Add(address, cost, queued, now)
			queued += cost
			return true
		}
		for i := range 1000 {
			for author := range faulty {
				offer(1 + author)
			}
			if i%50 == 49 && (queued > longest || !offer(0)) {
				t.Fatalf("with %d faulty authors, an honest piece was skipped or had to wait %v", faulty, queued)
			}
			busy += min(step, queued)
			now, queued = now.Add(step), max(0, queued-step)
		}
		if busy != 1000*step {
			t.Errorf("with %d faulty authors, the uplink was only used for %v", faulty, busy)
		}
	}
}

func TestFreeBytesOnlyShrinksWithManyAuthorsAndAQueue(t *testing.T) {
	for _, c := range []struct{ authors, queuedMs, want int }{
		{8, 1000, 64_000}, {64, 0, 64_000}, {64, 100, 32_000}, {16, 1000, 16_000}, {64, 1000, 4000},
	} {
		if got := FreeBytes(64_000, c.authors, time.Duration(c.queuedMs)*time.Millisecond); got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}
