package operator

import (
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/operator/api"
)

func TestReachServicesReportClockAndSocket(t *testing.T) {
	for _, s := range reachServices(2*time.Second, "") {
		if s.Status != api.Up {
			t.Errorf("%s is %s: %s", s.ID, s.Status, s.Description)
		}
	}
	found := reachServices(-5*time.Minute, "the registered socket is unreachable")
	for i, want := range []string{"5m0s behind", "unreachable"} {
		if s := found[i]; s.Status != api.Down || !strings.Contains(s.Description, want) {
			t.Errorf("%s is %s: %s", s.ID, s.Status, s.Description)
		}
	}
}
