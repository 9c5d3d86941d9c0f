package daemon

import (
	"context"
	"net/http"
	"strings"
	"testing"
)

func TestRunnerRejectsOversizedRequestsWhileStarting(t *testing.T) {
	limited := make(chan struct{})
	address := startService(t, KindOperator, func(_ context.Context, r *Runner) error {
		r.limitBodies(bodyLimits{body: 1000, blob: 2000, transaction: 300})
		close(limited)
		return nil
	})
	<-limited
	for _, c := range []struct {
		route, body string
		want        int
	}{
		{"submit", `"` + strings.Repeat("A", 400) + `"`, http.StatusServiceUnavailable},
		{"submit", `"` + strings.Repeat("A", 404) + `"`, http.StatusRequestEntityTooLarge},
		{"submit", strings.Repeat(" ", 1001), http.StatusRequestEntityTooLarge},
		{"blob/1", strings.Repeat(" ", 2000), http.StatusServiceUnavailable},
		{"blob/1", strings.Repeat(" ", 2001), http.StatusRequestEntityTooLarge},
	} {
		url := "http://" + address + "/v0/submit/" + c.route
		response, err := http.Post(url, "application/json", strings.NewReader(c.body))
		must(t, err)
		if response.Body.Close(); response.StatusCode != c.want {
			t.Errorf("%s with %d bytes: status %d, want %d", c.route, len(c.body), response.StatusCode, c.want)
		}
	}
}
