package apiview

import (
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/operator/api"
)

func TestReachServicesReportClockAndSocket(t *testing.T) {
	for _, s := range reachServices(2*time.Second, true, "") {
		if s.Status != api.Up {
			t.Errorf("%s is %s: %s", s.ID, s.Status, s.Description)
		}
	}
	found := reachServices(-5*time.Minute, false, "the registered socket is unreachable")
	for i, want := range []string{"5m0s behind", "unreachable"} {
		if s := found[i]; s.Status != api.Down || !strings.Contains(s.Description, want) {
			t.Errorf("%s is %s: %s", s.ID, s.Status, s.Description)
		}
	}
}

func TestReachServicesDoNotClaimAnUnconfirmedSocket(t *testing.T) {
	if s := reachServices(0, false, "")[1]; s.Status == api.Down || strings.Contains(s.Description, "is reachable") {
		t.Errorf("%s is %s: %s", s.ID, s.Status, s.Description)
	}
}

// A node does not vote for a block that is 12 seconds ahead of its clock, and a reading can be half a second off.
func TestReachServicesReportClocksThatCanCostVotes(t *testing.T) {
	const least = 12*time.Second/2 - time.Second/2
	for _, offset := range []time.Duration{least, -least, 8 * time.Second} {
		if s := reachServices(offset, true, "")[0]; s.Status != api.Down {
			t.Errorf("a clock that is off by %s is %s", offset, s.Status)
		}
	}
}
