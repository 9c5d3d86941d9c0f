package api_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/operator/api"
)

func TestEigenServicesAreAnArrayUnlessTheObjectIsSelected(t *testing.T) {
	server, err := api.New(start(t, limits()).node, prometheus.NewRegistry(), zerolog.Nop(), time.Now, limits())
	if err != nil {
		t.Fatal(err)
	}
	services := func() string {
		w := httptest.NewRecorder()
		server.Handler().ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/eigen/node/services", nil))
		return strings.TrimSpace(w.Body.String())
	}
	array := services()
	if !strings.HasPrefix(array, `[{"id":"api",`) {
		t.Errorf("the default is %s", array)
	}
	server.ServeEigenServicesAsObject()
	if got := services(); got != `{"services":`+array+`}` {
		t.Errorf("the object is %s", got)
	}
}

func TestMetricsAreServedAtEigenLayersPath(t *testing.T) {
	status, _, body := start(t, limits()).call(http.MethodGet, "/metrics", "", "")
	if status != http.StatusOK || !strings.Contains(string(body), "\nespresso_api_streams 0\n") {
		t.Errorf("status %d: %s", status, body)
	}
}
