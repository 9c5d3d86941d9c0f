package api_test

import (
	"encoding/json"
	"testing"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

// /healthz, for alerts, reports every service. /readyz, for load balancers, only reports those that rollups need.
func TestHealthChecksNameTheirReasons(t *testing.T) {
	w := start(t, limits())
	for _, c := range []struct {
		down             string
		healthy, readies int
	}{
		{"", 200, 200}, {"membership", 503, 200}, {"signing", 503, 200}, {"ethereum", 503, 503}, {"network", 503, 503},
	} {
		w.node.Do(func(*apitest.Chain) {
			w.node.State.Services = []api.Service{{ID: "era", Status: api.Up}}
			if c.down != "" {
				w.node.State.Services = append(w.node.State.Services,
					api.Service{ID: c.down, Status: api.Down, Reason: "because"})
			}
		})
		for path, want := range map[string]int{"/healthz": c.healthy, "/readyz": c.readies} {
			status, _, b := w.call("GET", path, "", "")
			var got schema.Checks
			if err := json.Unmarshal(b, &got); err != nil || status != want ||
				(got.Status == "ok") != (want == 200) || (len(got.Reasons) == 0) != (want == 200) {
				t.Fatalf("%s without %q: %d %s, %v", path, c.down, status, b, err)
			}
			if want != 200 && got.Reasons[0] != (schema.CheckReason{Reason: c.down, Detail: "because"}) {
				t.Errorf("%s without %q: %+v", path, c.down, got.Reasons)
			}
		}
	}
}
