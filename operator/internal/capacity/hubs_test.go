package capacity

import (
	"testing"
	"time"
)

func TestHubBudgetSetsAsideItsLeavesAndCopiesPayloadsToAllHubs(t *testing.T) {
	home := forHub(HomeLink(50), 256, 14_000)
	if votes, rate := home.Votes(), home.OrderRate(true); votes < 2e6 || votes > 2.4e6 || rate < 2e6 || rate > 2.4e6 {
		t.Errorf("%.0f B/s are set aside, and %d B/s can be ordered, want about 2.2 MB/s each", votes, rate)
	}
	if total := home.ReservableTotal(1 << 20); total < 1e6 || float64(14_000*home.Reservable(1<<20)) > total {
		t.Errorf("all operators may promise %.0f B/s, and each %d B/s", total, home.Reservable(1<<20))
	}
	for _, b := range []Budget{home, forHub(Link{}, 256, 14_000)} {
		if upload := b.SendTime(255 * b.PayloadBytes(2*time.Second)); upload.Round(time.Millisecond) != copiesBurst {
			t.Errorf("the copies of a payload take %v", upload)
		}
	}
}
