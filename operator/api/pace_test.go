package api_test

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/operator/api"
)

func TestPaceHistoryOnlyAppliesToLargeResponsesAboutOldBlocks(t *testing.T) {
	f := start(t, limits())
	server, err := api.New(f.node, prometheus.NewRegistry(), zerolog.Nop(), f.time.now, limits())
	if err != nil {
		t.Fatal(err)
	}
	var paced bool
	server.PaceHistory(func(_ context.Context, _ netip.Addr, w io.Writer) io.Writer { paced = true; return w })
	for _, old := range []bool{false, true} {
		for path, large := range map[string]bool{"payload/3": true, "block/1/4": true, "header/3": false} {
			paced = false
			response := httptest.NewRecorder()
			server.Handler().ServeHTTP(response, httptest.NewRequest(http.MethodGet, "/v0/availability/"+path, nil))
			if response.Code != http.StatusOK || paced != (old && large) {
				t.Errorf("%s, old %t: got status %d, paced %t", path, old, response.Code, paced)
			}
		}
		f.time.add(time.Minute)
	}
}
